package io.unibus.client.internal.run;

import io.unibus.client.internal.run.RunEvent.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The steps and events of a job's earlier runs, and which of the events have happened again. Guarded by its {@link RunOrder}. */
final class RunPast {
    /** The place of a closing that is not noted, and the index of a step that is not stored. */
    static final int NONE = Integer.MAX_VALUE;

    /** The quiet after which a beginning may be the effect of a timer. */
    static final long TIMER_MILLIS = 50;

    /** The length of a hold that only its time-out ends. */
    static final long ENDLESS = Integer.MAX_VALUE;

    /** The longest hold for prompt events in a replay that has left its order. */
    private static final long SHORT_HOLD_MILLIS = 1_000;

    /** A hold for older events is left to its time-out. It would become the step's duration, and so delay each later replay. */
    private static final long YOUNG_MILLIS = 5_000;

    /** The events of one id. */
    private static final class Span {
        final RunEvent beginning;
        final int from;
        final Set<String> outer = new HashSet<>();
        int to = NONE;
        Optional<RunEvent> closing = Optional.empty();
        Optional<RunEvent> keep = Optional.empty();

        /** The milliseconds between the event before it and its beginning. */
        long quiet;

        /** The places of its second beginning, and of the first event that has overtaken it. */
        int again = NONE;

        int overtakenFrom = NONE;

        /** True if it began after a quiet, also one at the start of a later run. */
        boolean isLate;

        /** True once its hold has ended, so that it misses nothing. */
        boolean isReleased;

        Span(RunEvent beginning, int from) {
            this.beginning = beginning;
            this.from = from;
        }
    }

    private final Map<String, Integer> steps = new HashMap<>();

    /** The events by their ids, in the order of their beginnings. */
    private final Map<String, Span> spans = new LinkedHashMap<>();

    /** The steps with noted operations inside. */
    private final Set<String> outers = new HashSet<>();

    /** The operations with a noted cancel, also the void ones. */
    private final List<Span> cancelled = new ArrayList<>();

    /** The ids that are void, or that this run has used. */
    private final Set<String> taken = new HashSet<>();

    /** The beginnings and closings that have not happened again, by their places. */
    private final NavigableMap<Integer, Span> awaited = new TreeMap<>();

    /** The operations that began before this place overlap with one whose hold has ended, so they have left their order too. */
    private int batchEnd = -1;

    /** The steps that began before this place keep their holds while the replay is in order, since a timer may be running around them. */
    private int batchStart;

    private long[] times = {};

    void load(List<String> stored, List<RunEvent> events) {
        times = timesOf(events);
        addSteps(0, stored);
        for (int place = 0; place < events.size(); place++) {
            add(events.get(place), place);
        }
        for (Span span : spans.values()) {
            span.quiet = span.from == 0
                    ? 0
                    : span.beginning.age() - events.get(span.from - 1).age();
            span.isLate = span.from > 0
                    && span.beginning.counts().isEmpty()
                    && times[span.from] - times[span.from - 1] >= TIMER_MILLIS;
            String outer = span.beginning.outer();
            while (!outer.isEmpty() && span.outer.add(outer)) {
                outer = spanOf(outer).map(next -> next.beginning.outer()).orElse("");
            }
        }
        spans.forEach((id, span) -> {
            if (isClosedBy(id, Kind.CANCEL)) {
                cancelled.add(span);
            }
            if (isReplaced(id) || span.outer.stream().anyMatch(this::skipsWork)) {
                taken.add(id);
            }
        });
        spans.keySet().removeAll(taken);
        for (Span span : spans.values()) {
            outers.addAll(span.outer);
            if (!span.beginning.isLoose()) {
                awaited.put(span.from, span);
                span.closing.ifPresent(closing -> awaited.put(span.to, span));
            }
        }
    }

    /** Returns the times of events on one clock. An age that falls belongs to the next run. */
    private static long[] timesOf(List<RunEvent> events) {
        long[] times = new long[events.size()];
        for (int place = 1; place < times.length; place++) {
            long before = events.get(place - 1).age();
            long age = events.get(place).age();
            times[place] = times[place - 1] + (age < before ? age : age - before);
        }
        return times;
    }

    private void add(RunEvent event, int place) {
        switch (event.kind()) {
            case BEGIN -> {
                Span first = spans.putIfAbsent(event.operation(), new Span(event, place));
                if (first != null && first.again == NONE) {
                    first.again = place;
                    first.overtakenFrom =
                            spanOf(event.counts()).map(span -> span.from).orElse(place);
                }
            }
            case SKIP -> spans.remove(event.operation());
            case RETRY, PROBE, PACE -> {}
            case KEEP -> spanOf(event.operation()).ifPresent(span -> span.keep = Optional.of(event));
            case END, FAIL, CANCEL ->
                spanOf(event.operation()).filter(span -> span.to == NONE).ifPresent(span -> {
                    span.to = place;
                    span.closing = Optional.of(event);
                });
        }
    }

    private boolean skipsWork(String id) {
        return indexOf(RunEvent.nameIn(id)) != NONE
                || isClosedBy(id, Kind.CANCEL)
                || keepOf(id).isPresent();
    }

    /** Returns whether a later try has stored the step that this one has failed to. */
    private boolean isReplaced(String id) {
        return isClosedBy(id, Kind.FAIL)
                && keepOf(id).isEmpty()
                && indexOf(RunEvent.nameIn(id)) != NONE
                && spans.containsKey(nextTry(id));
    }

    private static String nextTry(String id) {
        return (Integer.parseInt(id.substring(0, id.indexOf(' '))) + 1) + " " + RunEvent.nameIn(id);
    }

    /** Returns the last try after a failed one, if its run was cut off before it closed. */
    Optional<String> unclosedRetryOf(String id) {
        String last = id;
        while (isClosedBy(last, Kind.FAIL) && spans.containsKey(nextTry(last))) {
            last = nextTry(last);
        }
        return Optional.of(last)
                .filter(retry -> !retry.equals(id) && closingOf(retry).isEmpty());
    }

    private Optional<Span> spanOf(String id) {
        return Optional.ofNullable(spans.get(id));
    }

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
        return value != null ? value : steps.getOrDefault(StepNames.ofFailure(stored), NONE);
    }

    String takeId(String stored) {
        String id = nextId(stored);
        taken.add(id);
        return id;
    }

    String nextId(String stored) {
        int number = 1;
        while (taken.contains(number + " " + stored)) {
            number++;
        }
        return number + " " + stored;
    }

    /** Takes an event of this run, and returns whether it is new. */
    boolean happen(RunEvent event) {
        Span span = spans.get(event.operation());
        if (span == null) {
            return true;
        }
        return switch (event.kind()) {
            case BEGIN -> {
                awaited.remove(span.from);
                yield false;
            }
            case SKIP -> {
                awaited.remove(span.from);
                awaited.remove(span.to);
                spans.remove(event.operation());
                yield true;
            }
            case KEEP -> span.keep.isEmpty();
            case RETRY, PROBE, PACE -> true;
            case END, FAIL, CANCEL -> {
                awaited.remove(span.to);
                giveUpInner(event);
                yield span.to == NONE;
            }
        };
    }

    /** Stops waiting for the operations inside a step that closes, and for the later tries of one that has succeeded at last. */
    private void giveUpInner(RunEvent closing) {
        String id = closing.operation();
        if (closing.kind() == Kind.END && isClosedBy(id, Kind.FAIL)) {
            release(id);
            batchStart = 0; // what the failure has caused will not happen
            awaited.values()
                    .removeIf(span -> Stream.concat(Stream.of(span.beginning.operation()), span.outer.stream())
                            .anyMatch(other -> RunEvent.nameIn(other).equals(RunEvent.nameIn(id))));
        } else if (outers.contains(id)) {
            awaited.values().removeIf(span -> span.outer.contains(id));
        }
    }

    boolean hasBegun(String id) {
        return spans.containsKey(id);
    }

    /** Returns whether an operation has a noted beginning, but neither a closing nor a second beginning. */
    boolean mayBeginAgain(String id) {
        return spanOf(id).filter(span -> span.to == NONE && span.again == NONE).isPresent();
    }

    /** Returns the place from which an operation counts as open. That is its second beginning, once only overtaking events lie before that. */
    private int startOf(Span span) {
        Integer next = awaited.higherKey(span.from);
        return span.again < span.to && (next == null || next >= span.overtakenFrom) ? span.again : span.from;
    }

    Optional<RunEvent> closingOf(String id) {
        return spanOf(id).flatMap(span -> span.closing);
    }

    boolean isClosedBy(String id, Kind kind) {
        return closingOf(id).filter(closing -> closing.kind() == kind).isPresent();
    }

    Stream<String> cancelledInside(String id) {
        return cancelled.stream().filter(span -> span.outer.contains(id)).map(span -> span.beginning.operation());
    }

    Optional<RunEvent> keepOf(String id) {
        return spanOf(id).flatMap(span -> span.keep);
    }

    /** Returns whether an operation may start at once, since it only repeats the past. */
    boolean repeats(RunOperation operation) {
        return !isClosedBy(operation.id, Kind.CANCEL)
                && (isStored(operation)
                        || outers.contains(operation.id)
                        || closingOf(operation.id).isPresent());
    }

    boolean isStored(RunOperation operation) {
        return operation.kind == RunOperation.Kind.STEP && indexOf(operation.stored) != NONE;
    }

    /** Returns the operation behind which all others are held. */
    Optional<RunOperation> headOf(OpenOperations open) {
        return open.all()
                .filter(operation -> closingOf(operation.id).isPresent())
                .min(Comparator.comparingInt(operation -> spanOf(operation.id).orElseThrow().to))
                .or(() -> open.all()
                        .filter(operation -> !missedBy(operation).isEmpty())
                        .findFirst());
    }

    /** Returns what happened while an operation was open, and has not happened again. */
    List<RunEvent> missedBy(RunOperation operation) {
        List<RunEvent> missed = new ArrayList<>();
        spanOf(operation.id).filter(own -> !own.isReleased).ifPresent(own -> {
            awaited.subMap(startOf(own), own.to).forEach((place, span) -> {
                if (!span.outer.contains(operation.id)) {
                    missed.add(place == span.from ? span.beginning : span.closing.orElseThrow());
                }
            });
            own.closing.filter(closing -> closing.kind() == Kind.CANCEL).ifPresent(missed::add);
        });
        return missed;
    }

    /** Returns for how many milliseconds from its beginning the head is held, by the table of rule 4a. */
    long holdOf(RunOperation head, List<RunEvent> missed, OpenOperations open) {
        if (isClosedBy(head.id, Kind.CANCEL)) {
            return ENDLESS;
        }
        Span own = spanOf(head.id).orElseThrow();
        boolean isStep = head.kind == RunOperation.Kind.STEP;
        boolean isInOrder = haveAllBegunBefore(missed.get(0), open);
        long timeOpen = own.to == NONE ? ENDLESS : Math.max(1, times[own.to] - times[startOf(own)]); // 0 means no hold
        long duration = !isStep ? ENDLESS : own.to == NONE && !isStored(head) ? SHORT_HOLD_MILLIS : timeOpen;
        if (missed.stream()
                .anyMatch(event ->
                        event.kind() == Kind.BEGIN && spanOf(event.operation()).orElseThrow().isLate)) {
            if (isInOrder) {
                return ENDLESS;
            }
            long age = missed.stream().mapToLong(RunEvent::age).max().orElseThrow();
            if (own.to == NONE && isStored(head) && age < YOUNG_MILLIS) {
                return age + SHORT_HOLD_MILLIS;
            }
            return isStep ? duration : Math.max(timeOpen, SHORT_HOLD_MILLIS);
        }
        if (own.from < batchEnd && (!isInOrder || (isStep && own.from >= batchStart))) {
            return 0;
        }
        if (isInOrder && mayEndDeadline(missed.get(0), own)) {
            return Math.max(duration, missed.get(0).age() + SHORT_HOLD_MILLIS);
        }
        return isInOrder ? duration : Math.min(duration, SHORT_HOLD_MILLIS);
    }

    /** Returns whether a beginning has come next after that of the head, but not at once. A timer around several steps can fire so soon. */
    private boolean mayEndDeadline(RunEvent event, Span head) {
        int start = startOf(head);
        return event.kind() == Kind.BEGIN
                && spanOf(event.operation()).orElseThrow().from == start + 1
                && times[start + 1] != times[start];
    }

    private boolean haveAllBegunBefore(RunEvent event, OpenOperations open) {
        Span span = spanOf(event.operation()).orElseThrow();
        int place = event.kind() == Kind.BEGIN ? span.from : span.to;
        return open.all()
                .allMatch(operation ->
                        spanOf(operation.id).filter(own -> startOf(own) < place).isPresent());
    }

    /** Ends the hold of an operation, and extends the batch by all that overlap with it. Nothing is skipped, so outcomes keep their order. */
    void release(String id) {
        Span own = spanOf(id).orElseThrow();
        own.isReleased = true;
        batchStart = own.from < batchEnd ? Math.min(batchStart, own.from) : own.from;
        if (own.to > batchEnd) {
            batchEnd = own.to;
            for (Span span : spans.values()) {
                if (span.from < batchEnd && span.to != NONE) {
                    batchEnd = Math.max(batchEnd, span.to);
                }
            }
        }
    }

    /**
     * Returns the id of a wait and those of all later events, if nothing rests on its noted outcome. That is so if only questions and
     * waits for signals have followed, and none was cancelled. Otherwise returns nothing.
     */
    List<String> idsToReopen(String id) {
        int place = spanOf(id).orElseThrow().to;
        List<String> later = spans.values().stream()
                .filter(span -> span.from > place || (span.to > place && span.to != NONE))
                .map(span -> span.beginning.operation())
                .toList();
        return later.stream().allMatch(this::onlyWaits)
                ? Stream.concat(Stream.of(id), later.stream()).toList()
                : List.of();
    }

    private boolean onlyWaits(String id) {
        String name = RunEvent.nameIn(id);
        boolean isNoStep =
                indexOf(name) == NONE || steps.keySet().stream().anyMatch(step -> StepNames.storesQuestion(step, name));
        return StepNames.isOfQuestionOrSignal(name)
                && isNoStep
                && (closingOf(id).isEmpty() || isClosedBy(id, Kind.END));
    }

    boolean mayFollowTimer(RunEvent event) {
        return event.kind() == Kind.CANCEL
                || spanOf(event.operation())
                        .filter(span -> span.quiet >= TIMER_MILLIS)
                        .isPresent();
    }

    /** Returns a stored step that this run has not used, unless a failure explains another path. */
    Optional<String> unusedStep() {
        return spans.keySet().stream().anyMatch(id -> isClosedBy(id, Kind.FAIL))
                ? Optional.empty()
                : awaited.values().stream()
                        .map(span -> span.beginning.operation())
                        .filter(id -> !taken.contains(id))
                        .map(RunEvent::nameIn)
                        .filter(steps::containsKey)
                        .findFirst();
    }

    /** Returns whether all that the handler did before the closing of an operation has happened again. */
    boolean isNext(String id) {
        return spanOf(id).filter(span -> awaited.headMap(span.to).isEmpty()).isPresent();
    }
}
