package io.unibus.client.internal.run;

import io.unibus.client.internal.run.RunEvent.Kind;
import io.unibus.client.internal.run.RunEvent.Role;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The steps and events of a job's earlier runs, and which of the events have happened again. Guarded by its {@link RunOrder}. */
final class RunPast {
    /** The index of a step that is not stored. */
    private static final int NOT_STORED = Integer.MAX_VALUE;

    /** An event that has not happened again. */
    record Missed(PastOperation operation, int place) {
        RunEvent event() {
            return operation.eventAt(place);
        }
    }

    private final Map<String, Integer> steps = new HashMap<>();
    private final PastNotes notes = new PastNotes();

    /** The ids of the operations directly inside each step. */
    private final Map<String, List<String>> inner = new HashMap<>();

    /** The ids that this run has used. */
    private final Set<String> used = new HashSet<>();

    /** The ids whose events do not count. */
    private final Set<String> voided = new HashSet<>();

    /** The first tries that began after the handler had given up another operation in the same step, or outside of all. */
    private final Set<String> fallbacks = new HashSet<>();

    /** The beginnings and closings that have not happened again, by their places. */
    private final NavigableMap<Integer, PastOperation> awaited = new TreeMap<>();

    /** The steps and spawns that must begin again before anything new starts. */
    private final NavigableMap<Integer, PastOperation> binding = new TreeMap<>();

    /** Such operations of other threads, or of old workers. They only keep errors final. */
    private final NavigableMap<Integer, PastOperation> loose = new TreeMap<>();

    /** Those of the loose ones that a timer may have caused. New operations wait for them too. */
    private final NavigableMap<Integer, PastOperation> late = new TreeMap<>();

    /** The ids of the operations whose holds have ended in vain. */
    private final Set<String> released = new HashSet<>();

    void load(List<String> stored, List<RunEvent> events) {
        addSteps(0, stored);
        notes.read(events, name -> indexOf(name) != NOT_STORED);
        all().filter(operation -> !operation.beginning.outer().isEmpty())
                .forEach(operation -> inner.computeIfAbsent(operation.beginning.outer(), first -> new ArrayList<>())
                        .add(operation.id));
        findFallbacks(events);
        if (all().anyMatch(step -> step.hasFailedAttempt) && all().anyMatch(step -> isOvertaken(step, events))) {
            all().forEach(step -> step.hasFailedAttempt = false); // that timer may have led to them
        }
        voided.addAll(voidIds());
        all().filter(operation -> !voided.contains(operation.id)).forEach(this::await);
    }

    private Stream<PastOperation> all() {
        return notes.operations.values().stream();
    }

    private void findFallbacks(List<RunEvent> events) {
        Set<String> names = new HashSet<>();
        Map<String, Integer> givenUp = new HashMap<>();
        for (PastOperation operation : notes.operations.values()) {
            String outer = operation.beginning.outer();
            if (names.add(operation.name())
                    && operation.role == Role.BINDS
                    && (givenUp.getOrDefault(outer, PastOperation.NONE) < operation.from
                            || followsTimeOut(operation.beginning, events.get(Math.max(operation.from - 1, 0))))) {
                fallbacks.add(operation.id);
            }
            if (operation.isGivenUp() && notes.nextTryOf(operation).isEmpty()) {
                givenUp.merge(outer, operation.to, Math::min);
            }
        }
    }

    private static boolean isOvertaken(PastOperation step, List<RunEvent> events) {
        return step.role == Role.BINDS
                && events.subList(step.from + 1, Math.min(step.to, events.size())).stream()
                        .anyMatch(event -> event.kind() == Kind.BEGIN
                                && !event.isPrompt()
                                && event.outer().equals(step.beginning.outer())
                                && Math.abs(event.age() - step.beginning.age()) >= RunEvents.LATE_MILLIS);
    }

    /** Returns whether a timer that cancels nothing may have caused a beginning, after the step that began just before it. */
    private static boolean followsTimeOut(RunEvent beginning, RunEvent before) {
        return before.role() == Role.BINDS
                && before.outer().equals(beginning.outer())
                && !beginning.isPrompt()
                && beginning.age() - before.age() >= RunEvents.LATE_MILLIS;
    }

    /** Returns the ids inside the steps that do no work, and the tries without an error whose step a later one has stored. */
    private Set<String> voidIds() {
        Set<String> ids = new HashSet<>();
        for (String step : inner.keySet()) {
            if (!ids.contains(step) && (isStored(step) || is(step, PastOperation::isUnfinished))) {
                ids.addAll(idsInside(step));
            }
        }
        all().filter(step -> step.isClosedBy(Kind.FAIL) && step.failure().isEmpty())
                .filter(step -> isStored(step.id) && notes.nextTryOf(step).isPresent())
                .forEach(step -> ids.add(step.id));
        return ids;
    }

    private Set<String> idsInside(String step) {
        if (!inner.containsKey(step)) {
            return Set.of();
        }
        Set<String> found = new HashSet<>();
        Deque<String> left = new ArrayDeque<>(List.of(step));
        while (!left.isEmpty()) {
            inner.getOrDefault(left.pop(), List.of()).stream()
                    .filter(found::add)
                    .forEach(left::push);
        }
        return found;
    }

    private Stream<PastOperation> inside(String step) {
        return idsInside(step).stream().flatMap(id -> find(id).stream());
    }

    private void await(PastOperation operation) {
        boolean isLoose = operation.beginning.isLoose();
        if (!isLoose || operation.isLate) {
            awaited.put(operation.from, operation);
        }
        if (!isLoose && operation.closing.isPresent()) {
            awaited.put(operation.to, operation);
        }
        if (operation.role != Role.FREE
                && (mayHaveActed(operation) || inside(operation.id).anyMatch(this::mayHaveActed))) {
            boolean isOld = isOld(operation.id);
            (isLoose || isOld ? loose : binding).put(operation.from, operation);
            if (operation.isLate && !isOld) {
                late.put(operation.from, operation);
            }
        }
    }

    private boolean mayHaveActed(PastOperation operation) {
        return operation.role != Role.FREE
                && (fallbacks.contains(operation.id) || !hasFailed(operation))
                && !listens(operation);
    }

    /** Returns false for a step that has failed an attempt if a timer may have caused it. */
    private boolean hasFailed(PastOperation step) {
        return step.closing.isPresent()
                ? step.isClosedBy(Kind.FAIL)
                : step.hasFailedAttempt && step.beginning.isPrompt() && !isStored(step.id);
    }

    /** Returns whether an operation is a question or a wait for a signal, by which a job does not act. */
    private boolean listens(PastOperation operation) {
        String name = operation.name();
        return operation.role != Role.BINDS
                && StepNames.isOfQuestionOrSignal(name)
                && (indexOf(name) == NOT_STORED
                        || steps.keySet().stream().anyMatch(step -> StepNames.storesQuestion(step, name)));
    }

    // The stored steps

    int stepCount() {
        return steps.size();
    }

    void addSteps(int from, List<String> names) {
        for (int i = 0; i < names.size(); i++) {
            steps.put(names.get(i), from + i);
        }
    }

    /** Returns the index of a step's value or kept failure in the ledger. */
    int indexOf(String stored) {
        Integer value = steps.get(stored);
        return value != null ? value : steps.getOrDefault(StepNames.ofFailure(stored), NOT_STORED);
    }

    boolean isStored(RunOperation operation) {
        return operation.kind == RunOperation.Kind.STEP && indexOf(operation.stored) != NOT_STORED;
    }

    private boolean isStored(String id) {
        return indexOf(RunEvent.nameIn(id)) != NOT_STORED;
    }

    // The marks

    boolean isMarked(Kind mark) {
        return notes.marks.contains(mark);
    }

    boolean isPaced() {
        return isMarked(Kind.PACE);
    }

    /** Returns whether this run withholds errors. A paced one does not, since that may be what has made a probe diverge. */
    boolean probes() {
        return isMarked(Kind.PROBE) && !isPaced();
    }

    boolean followsFailedAttempt() {
        return isMarked(Kind.RETRY) || isMarked(Kind.PROBE);
    }

    /** Returns the ids of the new steps at which replays have diverged. */
    Set<String> stuckAt() {
        return notes.stuckAt;
    }

    // The noted operations

    int beginningCount() {
        return notes.operations.size();
    }

    String nextId(String stored) {
        int number = 1;
        while (used.contains(number + " " + stored) || voided.contains(number + " " + stored)) {
            number++;
        }
        return number + " " + stored;
    }

    Optional<PastOperation> find(String id) {
        return notes.find(id);
    }

    /** Returns whether an operation is noted, and meets a condition. */
    boolean is(String id, Predicate<PastOperation> condition) {
        return find(id).filter(condition).isPresent();
    }

    boolean hasBegun(String id) {
        return find(id).isPresent();
    }

    Optional<RunEvent> closingOf(String id) {
        return find(id).flatMap(operation -> operation.closing);
    }

    int placeOfClosing(String id) {
        return find(id).map(operation -> operation.to).orElse(PastOperation.NONE);
    }

    boolean isClosedBy(String id, Kind kind) {
        return is(id, operation -> operation.isClosedBy(kind));
    }

    Optional<RunEvent> failureOf(String id) {
        return find(id).flatMap(PastOperation::failure);
    }

    long durationOf(String id) {
        return find(id).map(notes::durationOf).orElse(0L);
    }

    /** Returns a stored step of the handler's thread during which another thread has begun and closed an operation. */
    Optional<PastOperation> stepDuring(String id) {
        return find(id).filter(other ->
                        other.beginning.isLoose() && other.beginning.outer().isEmpty())
                .flatMap(other -> all().filter(step -> !step.beginning.isLoose() && step.role == Role.BINDS)
                        .filter(step -> step.from < other.from && other.to < step.to && isStored(step.id))
                        .findFirst());
    }

    boolean wasNotedAnew(String id) {
        return notes.skipped.contains(id);
    }

    boolean hasUnfinished() {
        return all().anyMatch(PastOperation::isUnfinished);
    }

    Stream<String> cancelledInside(String id) {
        return inside(id).filter(operation -> operation.isClosedBy(Kind.CANCEL)).map(operation -> operation.id);
    }

    /** Returns whether an operation may start at once, since it only repeats the past. */
    boolean repeats(RunOperation operation) {
        return !is(operation.id, PastOperation::isUnfinished)
                && (isStored(operation)
                        || closingOf(operation.id).isPresent()
                        || inside(operation.id).findAny().isPresent());
    }

    /** Returns whether anything that may have acted began after an operation did, and not inside it. */
    boolean hasActionAfter(PastOperation operation) {
        Set<String> own = idsInside(operation.id);
        return all().anyMatch(other -> other.from > operation.from
                && !voided.contains(other.id)
                && !own.contains(other.id)
                && mayHaveActed(other));
    }

    /**
     * Returns the id of a wait and those of all later events, if nothing rests on its noted outcome. That is so if only questions and
     * waits for signals have followed, and none was cancelled. Otherwise returns nothing.
     */
    List<String> idsToForget(String id) {
        int place = placeOfClosing(id);
        List<PastOperation> later = all().filter(other -> !voided.contains(other.id))
                .filter(other -> other.from > place || (other.to > place && other.closing.isPresent()))
                .toList();
        return later.stream()
                        .allMatch(other -> listens(other) && (other.closing.isEmpty() || other.isClosedBy(Kind.END)))
                ? Stream.concat(Stream.of(id), later.stream().map(other -> other.id))
                        .toList()
                : List.of();
    }

    // What has not happened again

    Optional<PastOperation> firstBinding() {
        return binding.values().stream().findFirst();
    }

    Optional<PastOperation> firstLate() {
        return late.values().stream().findFirst();
    }

    /** Returns whether a late step is missing that no step around it can explain. */
    boolean lacksLateForSure() {
        return late.values().stream().anyMatch(step -> !step.beginning.isPrompt());
    }

    List<String> bindingIds() {
        return binding.values().stream().map(operation -> operation.id).toList();
    }

    /** Stops waiting for the late beginnings, and returns their ids. Their steps still keep errors final. */
    List<String> excuseLate() {
        List<PastOperation> excused =
                awaited.values().stream().filter(operation -> operation.isLate).toList();
        excused.forEach(operation -> awaited.remove(operation.from));
        late.clear();
        return excused.stream().map(operation -> operation.id).toList();
    }

    /** Returns whether new operations must wait. */
    boolean binds() {
        return !binding.isEmpty() || !late.isEmpty();
    }

    /** Returns whether an operation waits until the past no longer binds. */
    boolean gates(RunOperation operation) {
        return (!binding.isEmpty() || (!late.isEmpty() && !wasNotedAnew(operation.id)))
                && operation.state == RunOperation.State.NEW
                && !operation.isIndependent
                && !hasBegun(operation.id)
                && !repeats(operation);
    }

    boolean isBinding(String id) {
        return is(id, operation -> binding.containsKey(operation.from));
    }

    /** Returns whether a binding operation inside a step has yet to begin again. */
    boolean bindsInside(String id) {
        return inside(id).anyMatch(operation -> binding.containsKey(operation.from));
    }

    boolean keepsErrorsFinal(String id) {
        return is(id, operation -> binding.containsKey(operation.from) || loose.containsKey(operation.from));
    }

    boolean awaitsLoose() {
        return !loose.isEmpty();
    }

    /**
     * Returns whether a loose step that has followed an operation has not begun again, or a new path has freed such a follower. The
     * steps of an old worker do not count for an error after which that worker would have tried again.
     */
    boolean hasLooseFollower(PastOperation operation) {
        int place = operation.closing.isPresent() ? operation.to : operation.from;
        return place < notes.finalBefore
                || loose.ceilingKey(operation.hasFailedAgain ? Math.max(place, notes.bindsFrom) : place) != null;
    }

    /** Returns whether a loose step has not begun again that had closed before an operation began. */
    boolean lacksLooseBefore(String id) {
        return is(id, own -> loose.headMap(own.from).values().stream().anyMatch(other -> other.to < own.from));
    }

    /** Returns whether an old worker has run the job since an operation began. */
    boolean isOld(String id) {
        return is(id, operation -> operation.from < notes.bindsFrom);
    }

    boolean awaitsEvents() {
        return !awaited.isEmpty();
    }

    private Stream<PastOperation> unrepeatedIn(Map<Integer, PastOperation> events) {
        return events.entrySet().stream()
                .filter(event -> event.getKey() == event.getValue().from && !late.containsKey(event.getKey()))
                .map(Map.Entry::getValue);
    }

    /** Returns the ids of the awaited beginnings, apart from the late steps, and from the failures on which loose steps may rest. */
    List<String> unrepeated() {
        return unrepeatedIn(awaited)
                .filter(operation -> !(operation.isGivenUp() && hasLooseFollower(operation)))
                .map(operation -> operation.id)
                .toList();
    }

    /** Returns those of them that had closed before an operation began. */
    List<String> leftOutBefore(PastOperation operation) {
        return unrepeatedIn(awaited.headMap(operation.from))
                .filter(other -> other.to < operation.from)
                .map(other -> other.id)
                .toList();
    }

    /** Returns the first event in the span of an open operation that has not happened again. */
    Optional<Missed> firstMissedBy(String id) {
        return find(id).flatMap(own -> firstMissedDuring(own)
                .or(() -> own.isClosedBy(Kind.CANCEL) ? Optional.of(new Missed(own, own.to)) : Optional.empty()));
    }

    private Optional<Missed> firstMissedDuring(PastOperation own) {
        Map<Integer, PastOperation> span = awaited.subMap(own.from, false, own.to, false);
        if (released.contains(own.id) || span.isEmpty()) {
            return Optional.empty();
        }
        Set<String> inside = idsInside(own.id);
        return span.entrySet().stream()
                .filter(event -> !inside.contains(event.getValue().id))
                .map(event -> new Missed(event.getValue(), event.getKey()))
                .findFirst();
    }

    /** Returns whether all that the handler did before the closing of an operation has happened again. */
    boolean isNext(String id) {
        return is(id, own -> awaited.headMap(own.to).values().stream().allMatch(own::equals));
    }

    boolean hasReleased() {
        return !released.isEmpty();
    }

    // What this run does

    void begin(String id) {
        used.add(id);
        find(id).ifPresent(this::stopAwaitingBeginning);
    }

    /** Stops waiting for an operation and for those inside it. */
    void close(String id) {
        find(id).ifPresent(this::giveUp);
        inside(id).forEach(this::giveUp);
    }

    /** Closes an operation that has got its value. If it had failed before, its later tries will not come. */
    void end(String id) {
        close(id);
        for (Optional<PastOperation> next = retryOf(id); next.isPresent(); next = retryOf(next.get().id)) {
            close(next.get().id);
        }
    }

    private Optional<PastOperation> retryOf(String id) {
        return find(id).filter(operation -> operation.isClosedBy(Kind.FAIL)).flatMap(notes::nextTryOf);
    }

    /** Stops waiting for a step that a new path leaves out, and keeps the errors before it final. */
    void accept(String id) {
        find(id).ifPresent(step -> notes.finalBefore = Math.max(notes.finalBefore, step.from));
        close(id);
    }

    /** Ends the hold of an operation, which then misses nothing. */
    void release(String id) {
        released.add(id);
    }

    /** Takes a skip. If the work of that operation was left out, the events inside it count again. */
    void forget(String id) {
        boolean hadVoidedOthers = inner.containsKey(id) && is(id, PastOperation::isUnfinished);
        find(id).ifPresent(this::giveUp);
        notes.operations.remove(id);
        notes.skipped.add(id);
        if (hadVoidedOthers) {
            Set<String> revived = new HashSet<>(voided);
            revived.removeAll(voidIds());
            voided.removeAll(revived);
            all().filter(operation -> revived.contains(operation.id)).forEach(this::await);
        }
    }

    private void giveUp(PastOperation operation) {
        stopAwaitingBeginning(operation);
        awaited.remove(operation.to);
    }

    private void stopAwaitingBeginning(PastOperation operation) {
        awaited.remove(operation.from);
        binding.remove(operation.from);
        loose.remove(operation.from);
        late.remove(operation.from);
    }
}
