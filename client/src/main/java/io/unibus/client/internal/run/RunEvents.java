package io.unibus.client.internal.run;

import io.unibus.client.internal.run.RunEvent.Kind;
import io.unibus.client.internal.run.RunEvent.Role;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;

/** Notes what one run does and sees, and knows when that must be saved. Guarded by its {@link RunOrder}. */
final class RunEvents {
    /** The quiet after which a beginning may be the effect of a timer. Threads of a pool begin their steps sooner. */
    static final long LATE_MILLIS = 50;

    /** Each mark takes one of the job's steps. */
    private static final int MAX_STUCK_STEPS = 5;

    /** A save may take one of the job's steps, and a batch with a jitter needs one for each beginning. */
    private static final int GUARDED_BEGINNINGS = 50;

    private record Happening(Kind kind, RunOperation operation, long age) {}

    private final RunHost host;
    private final RunPast past;
    private final OpenOperations open;
    private final Thread handler = Thread.currentThread();
    private final long begunAt;
    private final List<RunEvent> unsent = new ArrayList<>();

    /** The ids whose events hold on any path, and that of marks. */
    private final Set<String> certain = new HashSet<>(Set.of(""));

    /** The ids of the failed tries that another follows. */
    private final Set<String> tries = new HashSet<>();

    /** The steps whose errors are not saved, by their stored names, until the same step is tried again. */
    private final Map<String, RunOperation> unsavedErrors = new HashMap<>();

    /** The events by which a worker of 0.7.0 repeats errors with a delay, by the stored names. They wait for another step to begin. */
    private final Map<String, RunEvent> keeps = new HashMap<>();

    /** The threads that have got the outcome of a wait that no earlier run has closed. */
    private final Set<Thread> beyondPast = Collections.newSetFromMap(new WeakHashMap<>());

    /** The age of each thread's last event. */
    private final Map<Thread, Long> lastAges = new WeakHashMap<>();

    /** The age at which the handler's own thread has got a new error, unless it has begun an operation since. */
    private Optional<Long> handlerErrorAge = Optional.empty();

    private Optional<Happening> last = Optional.empty();
    private Optional<Thread> firstLooseThread = Optional.empty();
    private boolean hasSeveralLooseThreads;
    private boolean notesLateness = true;
    private int newBeginnings;
    private boolean hasDecided;
    private boolean mustSaveNow;
    private boolean mustSaveBeforeParking;

    /** True if the host has got an event that a next attempt may have to take back. */
    private boolean hasUnfinished;

    private boolean hasSentBeginning;
    private boolean hasFreed;
    private boolean isStopped;

    RunEvents(RunHost host, RunPast past, OpenOperations open) {
        this.host = host;
        this.past = past;
        this.open = open;
        this.begunAt = host.threads().nanoTime();
    }

    /** Returns the age of the run in milliseconds. */
    long age() {
        return TimeUnit.NANOSECONDS.toMillis(host.threads().nanoTime() - begunAt);
    }

    long ageOfLastEvent() {
        return last.map(Happening::age).orElse(0L);
    }

    boolean follows(Kind kind) {
        return last.filter(event -> event.kind() == kind).isPresent();
    }

    /** Returns whether all noted events came before what a thread does now. */
    boolean isBeyondPast(Thread thread) {
        return beyondPast.contains(thread);
    }

    /** Takes no beginning for late, since each operation of a script comes from a new process. */
    void ignoreLateness() {
        notesLateness = false;
    }

    /** Returns the lone step around which a native time-out may have caused this beginning. */
    Optional<RunOperation> begin(RunOperation operation) {
        operation.begunAt = age();
        List<RunOperation> rivals = open.rivalsOf(operation);
        boolean followsQuiet = last.isPresent() && operation.begunAt - ageOfLastEvent() >= LATE_MILLIS;
        boolean mayFollowTimer = followsQuiet && rivals.size() == 1 && hasRunAlone(rivals.get(0), operation);
        hasUnfinished |= mayFollowTimer;
        // A timer needs another thread, or else an operation that it interrupts.
        operation.isPrompt = !operation.isLoose
                && rivals.isEmpty()
                && last.map(event -> event.operation().thread.equals(operation.thread))
                        .orElse(true);
        if (operation.isLoose) {
            noteLooseThread(operation);
        }
        if (!past.hasBegun(operation.id)) {
            unsavedErrors.remove(operation.stored);
        }
        if (operation.isIndependent) {
            certain.add(operation.id);
        }
        keeps.remove(operation.stored);
        handlerErrorAge = handlerErrorAge.filter(age -> operation.isLoose);
        if (!isStopped && !past.hasBegun(operation.id)) {
            if (operation.binds()) {
                keeps.values()
                        .forEach(keep -> unsent.add(
                                RunEvent.closing(Kind.KEEP, keep.operation(), age(), keep.counts(), keep.error())));
                keeps.clear();
            }
            noteBeginning(operation);
            newBeginnings++;
            hasDecided |= mayFollowTimer
                    || (past.beginningCount() + newBeginnings <= GUARDED_BEGINNINGS && mayOvertake(operation));
        } else if (!isStopped && operation.isIndependent && past.keepsErrorsFinal(operation.id)) {
            free(operation.id);
        }
        operation.failedTry.filter(FailedTry::needsSave).ifPresent(before -> {
            mustSaveNow |= before.hasLongPause();
            mustSaveBeforeParking = true;
        });
        past.begin(operation.id);
        happen(Kind.BEGIN, operation);
        return mayFollowTimer ? Optional.of(rivals.get(0)) : Optional.empty();
    }

    /** Returns whether the thread of an operation that begins now has been quiet for so long that a timer may have woken it. */
    boolean followsOwnQuiet(RunOperation operation) {
        long lastOfThread = lastAges.getOrDefault(operation.thread, lastAges.getOrDefault(handler, 0L));
        return notesLateness && age() - lastOfThread >= LATE_MILLIS;
    }

    /** Returns whether a native time-out around any of the open operations may have caused a binding one. */
    private boolean mayOvertake(RunOperation operation) {
        return (operation.isLoose ? !operation.lateAfter.isEmpty() : followsOwnQuiet(operation))
                && operation.binds()
                && open.all().anyMatch(other -> !other.equals(operation) && other.outer.containsAll(operation.outer));
    }

    /** Returns whether a native time-out that cancels nothing may have hit a lone step. */
    private boolean hasRunAlone(RunOperation step, RunOperation next) {
        return step.kind == RunOperation.Kind.STEP
                && (step.isLoose || (!next.isLoose && step.outer.equals(next.outer)))
                && last.filter(event ->
                                event.kind() == Kind.BEGIN && event.operation().equals(step))
                        .isPresent();
    }

    /**
     * Finds out whether the thread of an operation may have timed another thread. It has not if it has just had an outcome, or has just
     * been started by the handler, or if it may do a part of a step of the handler.
     */
    private void noteLooseThread(RunOperation operation) {
        firstLooseThread = firstLooseThread.or(() -> Optional.of(operation.thread));
        hasSeveralLooseThreads |= !firstLooseThread.equals(Optional.of(operation.thread));
        boolean isLate = followsOwnQuiet(operation)
                && hasSeveralLooseThreads
                && open.in(RunOperation.State.STARTED)
                        .noneMatch(step -> step.kind == RunOperation.Kind.STEP && !step.isLoose);
        // A race on another thread may have it inside. As a prompt beginning, it then neither holds that race nor makes
        // the job stuck.
        operation.isPrompt = isLate && open.all().anyMatch(step -> step.hasThreads);
        operation.lateAfter = isLate ? last.orElseThrow().operation().id : "";
    }

    private void noteBeginning(RunOperation operation) {
        unsent.add(new RunEvent(
                Kind.BEGIN,
                operation.id,
                age(),
                operation.outer.isEmpty() ? "" : operation.outer.get(0).id,
                operation.isLoose,
                operation.binds() ? Role.BINDS : Role.FREE,
                operation.isPrompt,
                operation.lateAfter,
                ""));
    }

    void handOver(RunOperation operation) {
        boolean isNew = past.closingOf(operation.id).isEmpty();
        if (operation.kind.isWait() && isNew) {
            beyondPast.add(operation.thread);
        }
        if (!operation.hasFailed()) {
            close(Kind.END, operation, "", operation.kind.isWait() && operation.kind != RunOperation.Kind.PAUSE);
            past.end(operation.id);
        } else if (operation.error.isEmpty() || past.isStored(operation)) {
            close(Kind.FAIL, operation, "", /* decidesRace= */ true);
        } else {
            failStep(operation, isNew);
        }
    }

    private void failStep(RunOperation step, boolean isNew) {
        boolean lacksError =
                past.isClosedBy(step.id, Kind.FAIL) && past.failureOf(step.id).isEmpty();
        if (isNew || lacksError) {
            unsavedErrors.values().removeIf(inner -> inner.outer.contains(step));
            if (step.failedTry.isPresent()) {
                tries.add(step.id);
                certain.add(step.id);
            } else {
                unsavedErrors.put(step.stored, step);
            }
            if (!isStopped) {
                unsent.add(RunEvent.closing(Kind.FAIL, step.id, age(), open.innerCounts(step), step.error));
            }
        }
        step.failure
                .filter(error -> step.option.keepsFailure() && step.failedTry.isEmpty())
                .flatMap(StepFailures::keptText)
                .ifPresent(text ->
                        keeps.put(step.stored, RunEvent.closing(Kind.KEEP, step.id, 0, open.innerCounts(step), text)));
        if (isNew && !step.isLoose && step.outer.isEmpty() && step.failedTry.isEmpty()) {
            handlerErrorAge = Optional.of(age());
        }
        past.close(step.id);
        happen(Kind.FAIL, step);
    }

    void cancel(RunOperation operation) {
        hasDecided |= !isStopped && past.closingOf(operation.id).isEmpty();
        close(Kind.CANCEL, operation, open.innerCounts(operation), /* decidesRace= */ false);
    }

    private void close(Kind kind, RunOperation operation, String counts, boolean decidesRace) {
        if (!isStopped && past.closingOf(operation.id).isEmpty()) {
            unsent.add(RunEvent.closing(kind, operation.id, age(), counts, ""));
            hasDecided |= decidesRace && !open.rivalsOf(operation).isEmpty();
        }
        past.close(operation.id);
        happen(kind, operation);
    }

    private void happen(Kind kind, RunOperation operation) {
        last = Optional.of(new Happening(kind, operation, age()));
        lastAges.put(operation.thread, ageOfLastEvent());
    }

    /** Forgets the noted events of an id. An open operation with that id begins anew. */
    void skip(String id) {
        certain.add(id);
        unsent.add(RunEvent.of(Kind.SKIP, id, age()));
        past.forget(id);
        open.all().filter(operation -> operation.id.equals(id)).forEach(operation -> {
            operation.isDeferred = false;
            noteBeginning(operation);
            happen(Kind.BEGIN, operation);
        });
    }

    /** Notes that a step binds no later run. */
    void free(String id) {
        free(id, "");
    }

    private void free(String id, String reason) {
        certain.add(id);
        unsent.add(new RunEvent(Kind.BEGIN, id, age(), "", false, Role.FREE, false, reason, ""));
        hasFreed = true;
    }

    /** Frees the steps that still bind, since a manager has accepted a new path. */
    void acceptNewPath() {
        for (String id : past.bindingIds()) {
            free(id, RunEvent.ACCEPTED);
            past.accept(id);
        }
    }

    /** Notes that neither this run nor a later one waits for the late beginnings that have not happened again. */
    void excuseLate() {
        for (String id : past.excuseLate()) {
            certain.add(id);
            unsent.add(new RunEvent(Kind.BEGIN, id, age(), "", true, Role.BINDS, false, "", ""));
        }
    }

    boolean hasFreed() {
        return hasFreed;
    }

    /** Lets the next attempt do the work of a step that has failed, whatever binds. */
    void takeBack(RunOperation step) {
        hasUnfinished = true;
        skip(step.id);
        noteBeginning(step);
    }

    /**
     * Tells the next run that this attempt has failed, if that changes anything. Returns whether the run must save for that.
     *
     * @param throwers the ids of the steps whose new errors have failed it
     */
    boolean markAttempt(Kind mark, List<String> throwers) {
        boolean hasUnsent = unsent.stream().anyMatch(event -> event.kind() == Kind.FAIL || event.kind() == Kind.CANCEL);
        if (!(hasUnfinished || hasUnsent || past.hasUnfinished())) {
            return false; // the beginning of the step that has failed the attempt would bind
        }
        send();
        return (!past.isMarked(mark) || hasSentBeginning) && mark(mark, String.join("\n", throwers));
    }

    /**
     * Has later runs paced, and returns whether the run must save for that.
     *
     * @param gated the id of the new step at which this run has diverged, if there is one
     */
    boolean markPace(String gated) {
        send();
        boolean isNew = !gated.isEmpty()
                && !past.stuckAt().contains(gated)
                && past.stuckAt().size() < MAX_STUCK_STEPS;
        return (isNew || hasSentBeginning || !past.isPaced()) && mark(Kind.PACE, gated);
    }

    private boolean mark(Kind mark, String counts) {
        unsent.add(RunEvent.closing(mark, "", age(), counts, ""));
        send();
        return true;
    }

    /** Returns whether the run must save before it starts a new step or spawn. */
    boolean hasDecided() {
        return (hasDecided || !unsavedErrors.isEmpty()) && !past.binds();
    }

    Optional<Long> handlerErrorAge() {
        return handlerErrorAge;
    }

    boolean hasUnsavedError() {
        return !unsavedErrors.isEmpty() && !past.binds();
    }

    /** Returns whether an unsaved error may have caused an operation. One inside a step cannot stem from an error outside that. */
    boolean mayRestOnUnsavedError(RunOperation operation) {
        return unsavedErrors.values().stream()
                .anyMatch(step -> operation.outer.isEmpty() || !Collections.disjoint(step.outer, operation.outer));
    }

    void saveSoon() {
        mustSaveNow = true;
    }

    boolean mustSaveNow() {
        return mustSaveNow;
    }

    boolean mustSaveBeforeParking() {
        return mustSaveBeforeParking || hasUnsavedError();
    }

    /** Gives the new events to the host. While the past binds, it holds most of them back, since they may be those of another path. */
    void send() {
        boolean isBound = past.binds();
        List<RunEvent> events = unsent.stream()
                .filter(event -> !isBound || certain.contains(event.operation()))
                .toList();
        if (!events.isEmpty()) {
            unsent.removeIf(event -> !isBound || certain.contains(event.operation()));
            for (RunEvent event : events) {
                hasUnfinished |= event.kind() == Kind.FAIL || event.kind() == Kind.CANCEL;
                hasSentBeginning |= event.kind() == Kind.BEGIN;
            }
            host.note(events);
        }
    }

    /** Sends the events for a save, before whose end nothing starts. */
    void sendToSave() {
        mustSaveNow = false;
        mustSaveBeforeParking = false;
        if (!past.binds()) {
            hasDecided = false;
            unsavedErrors.clear();
        }
        send();
    }

    boolean isStopped() {
        return isStopped;
    }

    /** Notes nothing further, and drops the errors and cancels on which the handler has not acted. */
    void stop() {
        if (isStopped) {
            return;
        }
        isStopped = true;
        int first = 0;
        while (first < unsent.size() && !isError(unsent.get(first))) {
            first++;
        }
        unsent.subList(first, unsent.size())
                .removeIf(event -> !(certain.contains(event.operation())
                        && (event.kind() == Kind.SKIP || event.kind() == Kind.BEGIN)));
        while (!unsent.isEmpty() && unsent.get(unsent.size() - 1).kind() == Kind.CANCEL) {
            unsent.remove(unsent.size() - 1);
        }
    }

    private boolean isError(RunEvent event) {
        return event.kind() == Kind.FAIL && !tries.contains(event.operation());
    }

    /** Stops, and drops the events of a path on which the job must not go on. */
    void discard() {
        unsent.removeIf(event -> !certain.contains(event.operation()));
        stop();
    }
}
