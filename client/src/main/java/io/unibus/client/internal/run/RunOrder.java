package io.unibus.client.internal.run;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.CallException;
import io.unibus.client.ClientException;
import io.unibus.client.internal.run.RunOperation.Kind;
import io.unibus.client.internal.run.RunOperation.State;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobSleepException;
import io.unibus.client.job.StepOption;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The lock and the entrance of one run's order, which {@code docs/internals/job-runs.md} specifies. Each operation works on the thread
 * that has begun it, and waits here for its turns. {@link RunTurns} gives those. Thread-safe.
 */
final class RunOrder {
    private final IncomingJob job;
    private final RunHost host;
    private final Supplier<List<RunEvent>> past;
    private final RunThreads threads;
    private final RefusalLimit refusals;
    private final Thread handler = Thread.currentThread();
    private final CompletableFuture<Boolean> finished = new CompletableFuture<>();
    private final RunParts run;
    private final RunTurns turns;
    private final RunEnding ending;
    private volatile boolean isLoaded;

    @GuardedBy("this")
    private boolean mixesWaits;

    RunOrder(IncomingJob job, RunHost host, Supplier<List<RunEvent>> past) {
        this.past = past;
        this.job = job;
        this.host = host;
        this.threads = host.threads();
        this.refusals = new RefusalLimit(job);
        this.run = RunParts.create(job, host, this::apply, error -> fail(error, List.of()));
        this.turns = new RunTurns(job, run);
        this.ending = new RunEnding(job, run, turns);
    }

    /** Reads the past, unless that is done. */
    private void load() {
        if (!isLoaded) {
            List<String> steps = host.steps(0);
            List<RunEvent> noted = past.get();
            synchronized (this) {
                if (!isLoaded) {
                    run.past().load(steps, noted);
                    isLoaded = true;
                }
            }
        }
    }

    RunOperation begin(String name, Kind kind, List<RunOperation> outer, StepOption option) {
        return begin(name, kind, outer, option, Optional.empty());
    }

    private RunOperation begin(
            String name, Kind kind, List<RunOperation> outer, StepOption option, Optional<FailedTry> after) {
        host.checkBeginning(name);
        try {
            load();
            return add(name, kind, outer, option, after).orElseThrow(() -> refuseLate(name, kind));
        } catch (RuntimeException e) {
            if (isOverInside(outer)) {
                refusals.count(e, () -> abandonHandler(e));
            }
            throw e;
        }
    }

    /** Begins the pause after a try of a step. */
    RunOperation beginPause(RunOperation step) {
        return begin(step.name, Kind.PAUSE, step.outer, step.option, step.failedTry);
    }

    /** Returns empty if the job has parked. */
    private synchronized Optional<RunOperation> add(
            String name, Kind kind, List<RunOperation> outer, StepOption option, Optional<FailedTry> after) {
        if (run.requests().isParking()) {
            run.requests().noteLate(name);
            return Optional.empty();
        }
        Optional<RuntimeException> refusal = ending.refusalInside(outer);
        if (refusal.isPresent()) {
            advance();
            throw refusal.get();
        }
        boolean isLoose = outer.isEmpty() ? !Thread.currentThread().equals(handler) : outer.get(0).isLoose;
        RunOperation operation = run.open().add(job.service(), name, kind, outer, option, isLoose);
        operation.id = run.past().nextId(operation.stored);
        operation.failedTry = after;
        mixesWaits |= kind.isWait() && run.open().all().anyMatch(other -> other.kind.isWait() && other.kind != kind);
        run.pace().begin(operation);
        run.net().checkBeginning(operation, turns.heldHead());
        run.replay().begin(operation);
        run.errors().begin(operation);
        run.events().begin(operation).ifPresent(step -> run.errors().timeOut(step, operation));
        changed();
        return Optional.of(operation);
    }

    private RuntimeException refuseLate(String name, Kind kind) {
        run.requests().awaitParked();
        return kind.isWait() || !job.isCancelled()
                ? RunRequests.asleep(name)
                : job.cancellation().orElseThrow();
    }

    private synchronized boolean isOverInside(List<RunOperation> outer) {
        return ending.isOverInside(outer);
    }

    private synchronized boolean hasStopped() {
        return ending.hasStopped();
    }

    private void abandonHandler(RuntimeException refusal) {
        if (hasStopped()) {
            host.abandon(refusal);
        }
    }

    /** Blocks until this step or wait may start, poll again or return. An interrupt cancels it. */
    void awaitTurn(RunOperation operation) {
        try {
            if (!operation.turn.isDone()) {
                threads.await(operation.turn, BoundedWaits.FOR_EVER);
                if (Thread.currentThread().isInterrupted()) { // its fallback may have brought that turn
                    interrupt(operation);
                }
            }
        } catch (ClientException e) {
            cancel(
                    operation,
                    job.cancellation().map(ClientException.class::cast).orElse(e));
        }
        if (operation.refusal.orElse(null) instanceof JobSleepException) {
            run.requests().awaitParked();
        }
        if (operation.refusal.isPresent()) {
            throw operation.refusal.get();
        }
    }

    synchronized void pending(RunOperation operation) {
        if (operation.isWithdrawn) { // during the poll that has stored it
            run.requests().withdraw(operation.stored);
            changed();
        }
        pause(operation, State.PENDING);
    }

    /** Takes the value of an operation, with the time at which a wait has ended. */
    synchronized void done(RunOperation operation, long time) {
        operation.time = time;
        pause(operation, State.DONE);
    }

    /** @param error the stored form of the error, if a replay is to throw it again */
    synchronized void failed(RunOperation operation, Throwable failure, String error) {
        operation.failure = Optional.of(failure);
        operation.error = error;
        if (failure instanceof JobSleepException && !run.requests().isParking()) {
            run.requests().noteParked();
        }
        pause(operation, State.DONE);
    }

    synchronized void failedTry(RunOperation step, FailedTry failed) {
        step.failedTry = Optional.of(failed);
        step.error = failed.text();
        pause(step, State.DONE);
    }

    /** Makes the job stuck, since a step cannot throw its stored error again. That step gets no outcome. */
    synchronized void stick(RunOperation step, String reason) {
        run.net().stick(reason);
        pause(step, State.DONE);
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
    @CanIgnoreReturnValue
    synchronized boolean cancel(RunOperation operation, RuntimeException error) {
        boolean wasOpen = ending.cancel(operation, error);
        changed();
        return wasOpen;
    }

    void interrupt(RunOperation operation) {
        cancel(
                operation,
                job.cancellation()
                        .orElseGet(() -> new CallException(
                                CallException.CANCELLED, "'" + operation.name + "' was interrupted")));
    }

    /** Cancels the operations inside a step whose work has ended, and refuses further ones. */
    synchronized void seal(RunOperation step, boolean hasSucceeded, Optional<Throwable> error) {
        ending.seal(step, hasSucceeded, error);
        changed();
    }

    @GuardedBy("this")
    private void changed() {
        run.requests().resume();
        advance();
    }

    private synchronized void apply(Runnable change) {
        change.run();
        advance();
    }

    /** Applies the rules until the run must wait. */
    @GuardedBy("this")
    private void advance() {
        boolean wasHolding = turns.isHolding();
        if (ending.isOver()) {
            ending.windDown();
        } else {
            turns.advance();
        }
        if (turns.isHolding() != wasHolding) {
            host.setHeld(turns.isHolding());
        }
        if (ending.hasFinished()) {
            finished.complete(true);
        }
    }

    /** Takes a change of the branches of a race. */
    void changePace(Consumer<RunPace> change) {
        apply(() -> change.accept(run.pace()));
    }

    /** Reads or changes the state of the run in a way that gives no operation its turn. */
    synchronized <T> T query(Function<RunParts, T> query) {
        return query.apply(run);
    }

    /** Takes no beginning for the effect of a timer. */
    synchronized void ignoreLateness() {
        run.events().ignoreLateness();
    }

    synchronized void skipInner(RunOperation step, String note) {
        run.open().skipInner(step, note);
    }

    /** Returns whether a question and a wait of another kind have been open together. */
    synchronized boolean mixesWaits() {
        return mixesWaits;
    }

    /** Gives the new events to the host, which stores them with the next step. */
    synchronized void send() {
        run.events().send();
    }

    /** Takes note that a step was stored. */
    void stored() {
        int known = query(parts -> parts.past().stepCount());
        List<String> names = host.steps(known);
        synchronized (this) {
            run.past().addSteps(known, names);
        }
    }

    /** Has the host withdraw a cancelled question. */
    void withdraw(RunOperation question) {
        synchronized (this) {
            run.requests().leaveWithdrawal(question.stored);
            run.events().send();
        }
        host.save(List.of(question.stored));
    }

    /** Returns the open question of a name. If an earlier run has withdrawn it or left it open, its thread gets the time to begin it. */
    Optional<RunOperation> questionNamed(String name) {
        load();
        for (long waited = 0;
                waited < RunNet.MARGIN_MILLIS && isExpected(name);
                waited += threads.turn().toMillis()) {
            threads.await(new CompletableFuture<>(), threads.turn());
        }
        return query(parts -> parts.open().named(name)).filter(operation -> operation.kind == Kind.QUESTION);
    }

    /** Returns the first of some names whose next use an earlier run has begun, or else the first of all. */
    String notedAmong(List<String> names) {
        load();
        return query(parts -> names.stream()
                .filter(name ->
                        parts.open().named(name).isEmpty() && parts.past().hasBegun(nextIdOf(name)))
                .findFirst()
                .orElse(names.get(0)));
    }

    private synchronized String nextIdOf(String name) {
        return run.past().nextId(StepNames.stored(name, run.open().countOf(name) + 1));
    }

    private synchronized boolean isExpected(String name) {
        RunPast past = run.past();
        String id = nextIdOf(name);
        boolean wasWithdrawn = past.isClosedBy(id, RunEvent.Kind.CANCEL) && past.isNext(id);
        boolean isStillOpen = past.hasBegun(id)
                && past.closingOf(id).isEmpty()
                && run.events().isBeyondPast(Thread.currentThread());
        return run.open().named(name).isEmpty() && (wasWithdrawn || isStillOpen);
    }

    /** Fails the run with an error that is thrown inside these steps, and returns the first error that has failed it. */
    @CanIgnoreReturnValue
    synchronized RuntimeException fail(RuntimeException error, List<RunOperation> around) {
        RuntimeException first = ending.fail(error, around);
        advance();
        return first;
    }

    /** Returns the error that fails the whole run. */
    synchronized Optional<RuntimeException> failure() {
        return ending.fatal();
    }

    synchronized void requireSound() {
        if (ending.fatal().isPresent()) {
            throw ending.fatal().get();
        }
    }

    /** Checks that a replay may end as its handler has, with an error or without one. */
    synchronized void checkEnd(Optional<Throwable> thrown) {
        ending.checkEnd(thrown);
    }

    /** @param around the steps within which the caller runs, for which it must not wait */
    void finish(List<RunOperation> around, boolean hasSucceeded) {
        boolean hasParked;
        synchronized (this) {
            around.forEach(step -> step.endsRun = true);
            hasParked = run.requests().isParking();
            ending.endHandler();
            advance();
        }
        if (!hasParked && !job.isCancelled() && !awaitSteps(hasSucceeded) && finished.complete(false)) {
            StepLog.unfinished(job, RunTurns.FINISH_TIME.toSeconds());
        }
        if (parksAtEnd()) {
            run.requests().awaitParked();
        }
    }

    /** Returns false if steps have not finished in their time, and the run may end without them. */
    private boolean awaitSteps(boolean hasSucceeded) {
        for (boolean isFirst = true; !run.requests().awaitQuietly(finished, RunTurns.FINISH_TIME); isFirst = false) {
            Optional<RunOperation> wanted = wantedStep(hasSucceeded);
            if (wanted.isEmpty()) {
                return false;
            }
            if (isFirst) {
                StepLog.awaited(job, wanted.get().stored);
            }
        }
        return true;
    }

    private synchronized Optional<RunOperation> wantedStep(boolean hasSucceeded) {
        return ending.wantedStep(hasSucceeded);
    }

    private synchronized boolean parksAtEnd() {
        return ending.parksAtEnd();
    }

    /** Stores what the next attempt needs after the handler has failed, and returns the advice on that failure. */
    Optional<RunAdvice> prepareRetry(Throwable thrown) {
        RunErrors.Sequel sequel;
        synchronized (this) {
            if (!isLoaded || job.isCancelled() || run.requests().isParking()) {
                return Optional.empty();
            }
            sequel = run.errors().prepareRetry(thrown, ending.fatal().isPresent());
        }
        try {
            if (sequel.mustSave()) {
                host.save(List.of());
            }
            if (sequel.restarts()) {
                host.restart();
            }
        } catch (ClientException e) { // without its mark, the next attempt only repeats the errors of this one
            ClientLog.debug("job {0} could not note the failure of its attempt: {1}", JobLabel.of(job), e.getMessage());
        }
        return sequel.advice();
    }
}
