package io.unibus.client.internal.run;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.CallException;
import io.unibus.client.ClientException;
import io.unibus.client.internal.run.RunOperation.Kind;
import io.unibus.client.internal.run.RunOperation.State;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobSleepException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Decides when the operations of one run start, and when the handler gets their outcomes. Each works on the thread that has begun it, and
 * waits here for its turns. The rules have the numbers of {@code docs/internals/job-runs.md}. Thread-safe.
 */
final class RunOrder {
    private static final Duration FINISH_TIME = Duration.ofSeconds(60);

    private record Watch(List<String> waits, RunHost.State state, CompletableFuture<RunHost.Wake> wake) {}

    /** The causes of a cancel. One that is a part of a failure binds no later run. */
    private enum Cause {
        CHOICE,
        FAILURE,
        /** It counts as a failure if it directly follows one. */
        UNKNOWN
    }

    private final IncomingJob job;
    private final RunHost host;
    private final RunThreads threads;
    private final RefusalLimit refusals;
    private final Thread handler = Thread.currentThread();
    private final CompletableFuture<Boolean> parked = new CompletableFuture<>();
    private final CompletableFuture<Boolean> finished = new CompletableFuture<>();
    private volatile boolean isLoaded;

    @GuardedBy("this")
    private final OpenOperations open = new OpenOperations();

    @GuardedBy("this")
    private final RunPast past = new RunPast();

    @GuardedBy("this")
    private final RunRecorder events;

    /** The cancelled questions that the host has not withdrawn yet. */
    @GuardedBy("this")
    private final List<String> withdrawn = new ArrayList<>();

    /** The threads that know that the job has parked. What they begin now is their reaction to that, such as an undo. */
    @GuardedBy("this")
    private final Set<Thread> sleepers = new HashSet<>();

    @GuardedBy("this")
    private final RunPace pace;

    @GuardedBy("this")
    private final RunHolds holds;

    @GuardedBy("this")
    private Optional<Watch> watch = Optional.empty();

    /** The error that fails the whole run, whoever catches it. */
    @GuardedBy("this")
    private Optional<RuntimeException> fatal = Optional.empty();

    @GuardedBy("this")
    private boolean mixesWaits;

    @GuardedBy("this")
    private boolean isSaving;

    @GuardedBy("this")
    private boolean isParking;

    @GuardedBy("this")
    private boolean isEnded;

    /** True while rule 4a holds the head. */
    @GuardedBy("this")
    private boolean isHeld;

    @GuardedBy("this")
    private boolean hasWarnedOfChangedWait;

    RunOrder(IncomingJob job, RunHost host) {
        this.job = job;
        this.host = host;
        this.threads = host.threads();
        this.events = new RunRecorder(host, past, open);
        this.pace = new RunPace(threads, events, this::advance);
        this.holds = new RunHolds(past, open, events, pace);
        this.refusals = new RefusalLimit(job);
    }

    /** Reads the past, unless that is done. */
    private void load() {
        if (!isLoaded) {
            List<String> steps = host.steps(0);
            List<RunEvent> noted = host.past();
            synchronized (this) {
                if (!isLoaded) {
                    past.load(steps, noted);
                    isLoaded = true;
                }
            }
        }
    }

    RunOperation begin(String name, Kind kind, List<RunOperation> outer) {
        try {
            return add(name, kind, outer);
        } catch (RuntimeException e) {
            if (isOver(outer)) {
                refusals.count(e, () -> abandonHandler(e));
            }
            throw e;
        }
    }

    /** Returns whether nothing can ever begin again inside these steps. */
    private synchronized boolean isOver(List<RunOperation> outer) {
        return isEnded || hasStopped() || outer.stream().anyMatch(step -> step.isSealed);
    }

    private synchronized boolean hasStopped() {
        return isParking || fatal.isPresent() || job.isCancelled();
    }

    private void abandonHandler(RuntimeException refusal) {
        if (hasStopped()) {
            host.abandon(refusal);
        }
    }

    private RunOperation add(String name, Kind kind, List<RunOperation> outer) {
        load();
        synchronized (this) {
            if (!isParking) {
                requireRunning(outer);
                RunOperation operation = open.add(job.service(), name, kind, outer);
                operation.id = past.takeId(operation.stored);
                pace.begin(operation);
                mixesWaits |= kind.isWait() && open.all().anyMatch(other -> other.kind.isWait() && other.kind != kind);
                events.begin(operation, handler);
                changed();
                return operation;
            }
            if (sleepers.add(Thread.currentThread())) {
                StepLog.late(job, name);
            }
        }
        awaitParked();
        throw kind.isWait() || !job.isCancelled()
                ? asleep(name)
                : job.cancellation().orElseThrow();
    }

    @GuardedBy("this")
    private void requireRunning(List<RunOperation> outer) {
        if (fatal.isPresent()) {
            throw fail(fatal.get(), outer);
        }
        if (job.isCancelled() || (isEnded && outer.isEmpty())) {
            throw ended();
        }
        if (outer.stream().anyMatch(step -> step.isSealed)) {
            throw lost();
        }
    }

    /** Blocks until this step or wait may start, poll again or return. An interrupt cancels it. */
    void awaitTurn(RunOperation operation) {
        try {
            if (!operation.turn.isDone()) {
                threads.await(operation.turn, BoundedWaits.FOR_EVER);
            }
        } catch (ClientException e) {
            cancel(operation, job.isCancelled() ? ended() : e);
        }
        if (operation.refusal.orElse(null) instanceof JobSleepException) {
            awaitParked();
        }
        if (operation.refusal.isPresent()) {
            throw operation.refusal.get();
        }
    }

    synchronized void pending(RunOperation operation) {
        if (operation.isWithdrawn) { // during the poll that has stored it
            withdrawn.add(operation.stored);
            changed();
        }
        pause(operation, State.PENDING);
    }

    synchronized void done(RunOperation operation, long time, Optional<Throwable> failure) {
        operation.time = time;
        operation.failure = failure;
        if (failure.orElse(null) instanceof JobSleepException && !isParking) { // the job itself has ended the attempt
            parked.complete(true);
            fallAsleep();
        }
        pause(operation, State.DONE);
    }

    @GuardedBy("this")
    private void pause(RunOperation operation, State state) {
        if (operation.state != State.CLOSED) {
            operation.state = state;
            operation.turn = new CompletableFuture<>();
            changed();
        }
    }

    /** Closes an operation, and those inside it, with an error for its thread. Returns false if it is closed already. */
    synchronized boolean cancel(RunOperation operation, RuntimeException error) {
        boolean wasOpen = drop(operation, error, error instanceof JobFailureException ? Cause.CHOICE : Cause.UNKNOWN);
        changed();
        return wasOpen;
    }

    /**
     * Cancels the operations inside a step, and refuses further ones. After its success, that is never a part of a failure. After the
     * error of an operation, it is, even if another thread has begun an operation in between.
     */
    synchronized void seal(RunOperation step, boolean hasSucceeded, Optional<Throwable> error) {
        Cause ofError = error.filter(events::isFailingWith).isPresent() ? Cause.FAILURE : Cause.UNKNOWN;
        dropInner(step, hasSucceeded ? Cause.CHOICE : ofError);
        changed();
    }

    @GuardedBy("this")
    private void dropInner(RunOperation step, Cause cause) {
        step.isSealed = true;
        for (RunOperation inner : open.inside(step)) {
            drop(inner, lost(), cause);
        }
    }

    @GuardedBy("this")
    private boolean drop(RunOperation operation, RuntimeException error, Cause cause) {
        if (operation.state == State.CLOSED) {
            return false;
        }
        dropInner(operation, cause);
        boolean isChosen = !job.isCancelled()
                && !isEnded
                && (cause == Cause.CHOICE || (cause == Cause.UNKNOWN && !events.follows(RunEvent.Kind.FAIL)));
        if (isChosen) {
            if (operation.thread.equals(handler) && past.isClosedBy(operation.id, RunEvent.Kind.END)) {
                fatal = Optional.of(
                        fatal.orElse(
                                new CallException(
                                        "replay-diverged",
                                        "'" + operation.name
                                                + "' was cancelled, although an earlier run got its outcome: let a sleep of the job decide races")));
            }
            open.skipInner(
                    operation,
                    past.closingOf(operation.id).map(RunEvent::counts).orElse(""));
            events.cancel(operation);
            if (operation.kind == Kind.QUESTION) {
                operation.isWithdrawn = true;
                withdrawn.add(operation.stored);
            }
        }
        refuse(operation, error, isChosen && operation.kind.isWait());
        return true;
    }

    @GuardedBy("this")
    private void refuse(RunOperation operation, RuntimeException error, boolean isCounted) {
        if (operation.state != State.CLOSED) {
            open.remove(operation, isCounted);
            operation.refusal = Optional.of(error);
            operation.release(State.CLOSED);
        }
    }

    @GuardedBy("this")
    private void changed() {
        if (isWatched(RunHost.State.IDLE) && !isParking) { // rule 1
            watch(RunHost.State.RESUMING);
        }
        advance();
    }

    /** Applies the rules until the run must wait. */
    private synchronized void advance() {
        boolean wasHeld = isHeld;
        isHeld = false;
        if (isEnded || fatal.isPresent() || job.isCancelled()) {
            windDown();
        } else {
            boolean goesOn = true;
            while (goesOn && !isSaving && !isParking && (watch.isEmpty() || isWatched(RunHost.State.BUSY))) {
                goesOn = applyRule();
            }
        }
        if (isHeld != wasHeld) {
            host.setHeld(isHeld);
        }
    }

    /** Applies the first of the rules 2 to 9 that fits, and returns whether another may follow at once. */
    @GuardedBy("this")
    private boolean applyRule() {
        // Rule 2. Right after an interrupt, the handler may be about to fail, which withdraws nothing.
        if (!withdrawn.isEmpty()
                && (!events.follows(RunEvent.Kind.CANCEL) || open.all().anyMatch(step -> step.isSealed))) {
            save();
            return false;
        }
        RunPast known = past;
        open.in(State.NEW).filter(known::repeats).forEach(operation -> operation.release(State.STARTED)); // rule 3
        if (pace.awaitsBranch(open)) {
            return false;
        }
        Optional<RunOperation> head = past.headOf(open);
        if (head.isPresent()) { // rule 4
            return followHead(head.get());
        }
        Optional<RunOperation> stored = open.all()
                .filter(known::isStored)
                .min(Comparator.comparingInt(operation -> known.indexOf(operation.stored)));
        if (stored.isPresent()) { // rule 5
            return stored.get().state == State.DONE && handOver(stored.get());
        }
        if (!start(operation -> operation.kind != Kind.STEP)
                || open.all().anyMatch(RunOperation::isPolling)) { // rule 6
            return false;
        }
        Optional<RunOperation> first = open.in(State.DONE).min(Comparator.comparingLong(operation -> operation.time));
        if (first.isPresent()) { // rule 7
            return handOver(first.get());
        }
        if (start(operation -> operation.kind == Kind.STEP)) { // rule 8
            rest(); // rule 9
        }
        return false;
    }

    @GuardedBy("this")
    private boolean followHead(RunOperation head) {
        List<RunEvent> missed = past.missedBy(head);
        if (!missed.isEmpty()) { // rule 4a
            return hold(head, missed);
        }
        if (head.state == State.DONE) { // rule 4b
            return handOver(head);
        }
        if (head.kind == Kind.STEP // rule 4c
                && !past.isStored(head)
                && (!open.inside(head).isEmpty()
                        || holds.hasTimedOut(past.closingOf(head.id).orElseThrow()))) {
            skip(head.id);
            return true;
        }
        return head.state == State.PENDING && waitAgain(head); // rule 4d
    }

    @GuardedBy("this")
    private boolean hold(RunOperation head, List<RunEvent> missed) {
        RunHolds.Verdict verdict = holds.judge(head, missed);
        if (verdict == RunHolds.Verdict.TIMED_OUT) {
            StepLog.changed(job, RunEvent.nameIn(missed.get(0).operation()));
            missed.stream().map(RunEvent::operation).distinct().forEach(this::skip);
        }
        isHeld = verdict == RunHolds.Verdict.HOLD;
        return !isHeld;
    }

    /** Reopens the races of a wait that is pending again, unless the job may have acted on its outcome. Its rivals then only poll. */
    @GuardedBy("this")
    private boolean waitAgain(RunOperation head) {
        RunPast known = past;
        if (head.kind.isWait() && !open.rivalsOf(head).isEmpty()) {
            List<String> reopened = past.idsToReopen(head.id);
            if (!reopened.isEmpty()) {
                reopened.forEach(this::skip);
                return true;
            }
            start(operation -> operation.kind.isWait() && !known.isClosedBy(operation.id, RunEvent.Kind.CANCEL));
            Optional<RunOperation> held = open.in(State.DONE)
                    .filter(operation -> operation.kind.isWait()
                            && known.closingOf(operation.id).isEmpty())
                    .findFirst();
            if (held.isPresent() && !hasWarnedOfChangedWait) {
                hasWarnedOfChangedWait = true;
                StepLog.heldByChangedWait(job, held.get().name, head.name);
            }
        }
        rest();
        return false;
    }

    private synchronized void skip(String id) {
        events.skip(id);
        for (RunOperation operation :
                open.all().filter(one -> one.id.equals(id)).toList()) {
            events.begin(operation, handler);
        }
    }

    /** Starts new operations, and returns false if a decision must be saved first. */
    @GuardedBy("this")
    private boolean start(Predicate<RunOperation> chosen) {
        for (RunOperation operation : open.in(State.NEW).filter(chosen).toList()) {
            if (!operation.kind.isWait() && events.hasUnsavedDecision()) {
                save();
                return false;
            }
            if (operation.kind != Kind.QUESTION
                    || open.in(State.STARTED).noneMatch(other -> other.kind == Kind.QUESTION)) {
                operation.release(State.STARTED);
            }
        }
        return true;
    }

    @GuardedBy("this")
    @CanIgnoreReturnValue
    private boolean handOver(RunOperation operation) {
        events.handOver(operation);
        open.remove(operation, operation.failure.isEmpty());
        operation.release(State.CLOSED);
        return true;
    }

    @GuardedBy("this")
    private void rest() {
        List<String> waits = pendingNames();
        boolean isIdle = !waits.isEmpty() && !open.hasWork() && pace.mayIdle();
        if (isIdle || !waits.equals(watch.map(Watch::waits).orElse(List.of()))) {
            watch(isIdle ? RunHost.State.IDLE : RunHost.State.BUSY);
        }
    }

    @GuardedBy("this")
    private List<String> pendingNames() {
        return open.in(State.PENDING).map(operation -> operation.stored).toList();
    }

    @GuardedBy("this")
    private boolean isWatched(RunHost.State state) {
        return watch.filter(last -> last.state() == state).isPresent();
    }

    @GuardedBy("this")
    private void watch(RunHost.State state) {
        if (state == RunHost.State.IDLE) {
            events.send(); // the host replays no run in which a step has failed
        }
        List<String> waits = pendingNames();
        Watch next = new Watch(waits, state, host.watch(waits, state));
        watch = Optional.of(next);
        var unused = next.wake().thenAccept(wake -> inBackground(() -> wake(next, wake)));
    }

    private void wake(Watch answered, RunHost.Wake wake) {
        List<String> questions;
        synchronized (this) {
            if (!watch.equals(Optional.of(answered))) {
                return;
            }
            watch = Optional.empty();
            if (!wake.asksToPark() || isEnded) {
                open.in(State.PENDING)
                        .filter(operation -> wake.ready().contains(operation.stored))
                        .forEach(operation -> operation.release(State.STARTED));
                advance();
                return;
            }
            events.send();
            questions = List.copyOf(withdrawn);
            fallAsleep();
        }
        try {
            if (!questions.isEmpty()) {
                save(questions);
            }
            host.park(answered.waits());
        } finally {
            parked.complete(true);
        }
    }

    @GuardedBy("this")
    private void fallAsleep() {
        isParking = true;
        for (RunOperation operation : open.all().toList()) {
            sleepers.add(operation.thread);
            refuse(operation, asleep(operation.name), false);
        }
    }

    /** Holds a thread until the attempt has ended, so that its end counts neither as a result nor as a failure. */
    private void awaitParked() {
        awaitQuietly(parked, BoundedWaits.FOR_EVER);
    }

    /** Returns false if the limit passes before an event, an interrupt and the end of the attempt. */
    private boolean awaitQuietly(CompletableFuture<?> event, Duration limit) {
        try {
            return event.isDone() || threads.await(event, limit);
        } catch (ClientException e) {
            return true;
        }
    }

    @GuardedBy("this")
    private void save() {
        List<String> questions = List.copyOf(withdrawn);
        withdrawn.clear();
        isSaving = true;
        inBackground(() -> {
            save(questions);
            synchronized (this) {
                isSaving = false;
                advance();
            }
        });
    }

    void save(List<String> questions) {
        synchronized (this) {
            withdrawn.removeAll(questions);
        }
        int receipt = send();
        host.save(questions);
        stored(receipt);
    }

    private void inBackground(Runnable task) {
        threads.start(() -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                fail(e);
            }
        });
    }

    /** Takes a change of the branches of a race. */
    synchronized void changePace(Consumer<RunPace> change) {
        change.accept(pace);
        advance();
    }

    /** Gives the new events to the host, and returns a receipt for {@link #stored}. */
    synchronized int send() {
        return events.send();
    }

    /** Takes note that a step was stored, and with it the events up to a receipt. */
    void stored(int receipt) {
        int known;
        synchronized (this) {
            events.saved(receipt);
            known = past.stepCount();
        }
        List<String> names = host.steps(known);
        synchronized (this) {
            past.addSteps(known, names);
        }
    }

    /** Returns the kept error with a delay that a step gets in place of its work. */
    synchronized Optional<JobFailureException> keptRetryOf(RunOperation step) {
        Optional<RunEvent> keep = past.keepOf(step.id);
        open.skipInner(step, keep.map(RunEvent::counts).orElse(""));
        return keep.map(event -> StepFailures.retryOf(event.error()));
    }

    /** Returns the open question of a name. If an earlier run has withdrawn it or left it open, its thread gets the time to begin it. */
    Optional<RunOperation> questionNamed(String name) {
        load();
        for (long waited = 0;
                waited < RunHolds.TIMEOUT_MILLIS && isExpected(name);
                waited += threads.turn().toMillis()) {
            threads.await(new CompletableFuture<>(), threads.turn());
        }
        return query(operations -> operations.named(name)).filter(operation -> operation.kind == Kind.QUESTION);
    }

    private synchronized boolean isExpected(String name) {
        String id = past.nextId(StepNames.stored(name, open.countOf(name) + 1));
        boolean wasWithdrawn = past.isClosedBy(id, RunEvent.Kind.CANCEL) && past.isNext(id);
        boolean isStillOpen =
                past.hasBegun(id) && past.closingOf(id).isEmpty() && events.isBeyondPast(Thread.currentThread());
        return open.named(name).isEmpty() && (wasWithdrawn || isStillOpen);
    }

    synchronized void warnOfUnusedStep() {
        if (!events.isEmpty() && !job.isCancelled()) {
            past.unusedStep().ifPresent(name -> StepLog.unused(job.service(), name));
        }
    }

    synchronized <T> T query(Function<OpenOperations, T> query) {
        return query.apply(open);
    }

    synchronized void skipInner(RunOperation step, String note) {
        open.skipInner(step, note);
    }

    /** Returns whether a question and a wait of another kind have been open together. */
    synchronized boolean mixesWaits() {
        return mixesWaits;
    }

    synchronized boolean skipCausesOf(Throwable thrown) {
        return events.skipCausesOf(thrown);
    }

    /** Refuses all further operations, and returns the first error that has caused this. */
    synchronized RuntimeException fail(RuntimeException error) {
        fatal = Optional.of(fatal.orElse(error));
        advance();
        return fatal.orElseThrow();
    }

    /** Fails the run with an error that is thrown inside these steps. Their work may catch it, so they store nothing. */
    synchronized RuntimeException fail(RuntimeException error, List<RunOperation> around) {
        RuntimeException first = fatal.orElse(error);
        for (RunOperation step : around) {
            refuse(step, first, false);
        }
        return fail(first);
    }

    /** Returns the error that fails the whole run. */
    synchronized Optional<RuntimeException> failure() {
        return fatal;
    }

    synchronized void requireSound() {
        if (fatal.isPresent()) {
            throw fatal.get();
        }
    }

    /** @param around the steps within which the caller runs, for which it must not wait */
    void finish(List<RunOperation> around) {
        boolean hasParked;
        synchronized (this) {
            around.forEach(step -> step.endsRun = true);
            isEnded = true;
            hasParked = isParking;
            events.stop();
            advance();
        }
        if (hasParked) {
            awaitParked();
        } else if (!job.isCancelled() && !awaitQuietly(finished, FINISH_TIME)) {
            StepLog.unfinished(job, FINISH_TIME.toSeconds());
        }
    }

    /** Lets the steps of a run that is over finish in any order, and drops its waits together with the steps around them. */
    @GuardedBy("this")
    private void windDown() {
        for (RunOperation operation : open.all().toList()) {
            boolean mayStart = fatal.isEmpty()
                    && !past.isClosedBy(operation.id, RunEvent.Kind.CANCEL)
                    && (!operation.kind.isWait() || !operation.outer.isEmpty());
            if (operation.state == State.DONE) {
                handOver(operation);
            } else if (operation.state == State.NEW && mayStart) {
                operation.release(State.STARTED);
            } else if (operation.state == State.NEW || operation.state == State.PENDING) {
                RuntimeException error = fatal.orElseGet(this::ended);
                for (RunOperation step : operation.outer) {
                    refuse(step, error, false);
                }
                refuse(operation, error, false);
            }
        }
        if (watch.isPresent()) {
            watch = Optional.empty();
            var unused = host.watch(List.of(), RunHost.State.BUSY);
        }
        if (isEnded && !open.hasWork()) {
            finished.complete(true);
        }
    }

    private CallException ended() {
        return job.cancellation()
                .orElseGet(() -> new CallException(CallException.ENDED, "the handler of the job has returned"));
    }

    private static CallException lost() {
        return new CallException(CallException.CANCELLED, "the step around this one has ended without it");
    }

    private static JobSleepException asleep(String name) {
        return new JobSleepException("'" + name + "'");
    }
}
