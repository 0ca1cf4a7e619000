package io.unibus.client.internal.run;

import io.unibus.client.CallException;
import io.unibus.client.internal.run.RunOperation.Kind;
import io.unibus.client.internal.run.RunOperation.State;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import java.util.List;
import java.util.Optional;

/** Ends operations before their turns: after a cancel, with the step around them, or with their run. Guarded by its {@link RunOrder}. */
final class RunEnding {
    /** The causes of a cancel. One that is a part of a failure binds no later run. */
    private enum Cause {
        CHOICE,
        FAILURE,
        /** It counts as a failure if it directly follows one. */
        UNKNOWN
    }

    private final IncomingJob job;
    private final RunParts run;
    private final RunTurns turns;

    /** The error that fails the whole run, whoever catches it. */
    private Optional<RuntimeException> fatal = Optional.empty();

    private boolean hasHandlerEnded;
    private boolean hasHandlerFailed;

    RunEnding(IncomingJob job, RunParts run, RunTurns turns) {
        this.job = job;
        this.run = run;
        this.turns = turns;
    }

    Optional<RuntimeException> fatal() {
        return fatal;
    }

    /** Returns whether the run follows no rules any more, and only lets its steps finish. */
    boolean isOver() {
        return hasHandlerEnded || fatal.isPresent() || job.isCancelled();
    }

    /** Returns whether the run is over although its handler goes on. */
    boolean hasStopped() {
        return run.requests().isParking() || fatal.isPresent() || job.isCancelled();
    }

    /** Returns whether nothing can ever begin again inside these steps. */
    boolean isOverInside(List<RunOperation> outer) {
        return hasHandlerEnded || hasStopped() || outer.stream().anyMatch(step -> step.isSealed);
    }

    /** Returns the error for an operation that must not begin inside these steps. */
    Optional<RuntimeException> refusalInside(List<RunOperation> outer) {
        if (fatal.isPresent()) {
            return Optional.of(fail(fatal.get(), outer));
        }
        if (job.isCancelled() || (hasHandlerEnded && outer.isEmpty())) {
            return Optional.of(ended());
        }
        return outer.stream().anyMatch(step -> step.isSealed) ? Optional.of(lost()) : Optional.empty();
    }

    /** Fails the run, and returns the first error that has done so. The work of the steps around it may catch that, so they store nothing. */
    RuntimeException fail(RuntimeException error, List<RunOperation> around) {
        RuntimeException first = fatal.orElse(error);
        fatal = Optional.of(first);
        around.forEach(step -> run.open().refuse(step, first));
        return first;
    }

    /** Closes an operation, and those inside it, with an error for its thread. Returns false if it is closed already. */
    boolean cancel(RunOperation operation, RuntimeException error) {
        Cause cause = error instanceof JobFailureException ? Cause.CHOICE : Cause.UNKNOWN;
        if (operation.state != State.CLOSED && cause == Cause.UNKNOWN && isChosen(operation, cause) && !isOver()) {
            run.net().checkCancel(operation, turns.heldHead());
        }
        return drop(operation, error, cause);
    }

    /**
     * Cancels the operations inside a step, and refuses further ones. After its success, that is never a part of a failure. After the
     * error of an operation, it is, even if another thread has begun an operation in between.
     */
    void seal(RunOperation step, boolean hasSucceeded, Optional<Throwable> error) {
        Cause ofError = error.filter(run.errors()::isFailingWith).isPresent() ? Cause.FAILURE : Cause.UNKNOWN;
        dropInner(step, hasSucceeded ? Cause.CHOICE : ofError);
    }

    private void dropInner(RunOperation step, Cause cause) {
        step.isSealed = true;
        for (RunOperation inner : run.open().inside(step)) {
            drop(inner, lost(), cause);
        }
    }

    private boolean drop(RunOperation operation, RuntimeException error, Cause cause) {
        if (operation.state == State.CLOSED) {
            return false;
        }
        dropInner(operation, cause);
        boolean isChosen = isChosen(operation, cause);
        if (isChosen) {
            run.past()
                    .closingOf(operation.id)
                    .filter(closing -> closing.kind() == RunEvent.Kind.CANCEL)
                    .ifPresent(cancel -> run.open().skipInner(operation, cancel.counts()));
            run.events().cancel(operation);
            run.errors().cancel(operation);
            if (operation.kind == Kind.QUESTION && !run.events().isStopped()) {
                operation.isWithdrawn = true;
                run.requests().withdraw(operation.stored);
            }
        } else {
            run.past().close(operation.id);
        }
        run.open().refuse(operation, error, isChosen && operation.kind.isWait());
        return true;
    }

    private boolean isChosen(RunOperation operation, Cause cause) {
        return !job.isCancelled()
                && !hasHandlerEnded
                && (cause == Cause.CHOICE
                        || run.past().isClosedBy(operation.id, RunEvent.Kind.CANCEL)
                        || (cause == Cause.UNKNOWN && !run.events().follows(RunEvent.Kind.FAIL)));
    }

    /** Takes the end of the handler, with the error that it has thrown. */
    void checkEnd(Optional<Throwable> thrown) {
        hasHandlerFailed = thrown.isPresent();
        if (!isOver() && !run.requests().isParking()) {
            thrown.ifPresentOrElse(run.errors()::checkEnd, run.net()::checkReturn);
            run.net().checkUnprompted("ended", turns.heldHead());
        }
    }

    /** Lets no further operation begin outside steps. */
    void endHandler() {
        hasHandlerEnded = true;
    }

    /** Lets the steps of a run that is over finish in any order, and drops its waits together with the steps around them. */
    void windDown() {
        turns.stopHolding();
        run.events().stop();
        for (RunOperation operation : run.open().all().toList()) {
            boolean hasDiverged = run.net().divergence().isPresent();
            if (operation.state == State.DONE && !hasDiverged) {
                turns.handOver(operation);
            } else if (operation.state == State.NEW && !hasDiverged && mayStart(operation)) {
                if (!run.requests().isSaving()) {
                    operation.release(State.STARTED);
                }
            } else if (operation.state != State.STARTED && operation.state != State.CLOSED) {
                RuntimeException error = fatal.orElseGet(this::ended);
                operation.outer.forEach(step -> run.open().refuse(step, error));
                run.open().refuse(operation, error);
            }
        }
        run.requests().stopWatching();
    }

    /** Returns whether a new operation still starts. The fallback for an unsaved error does not, since the next attempt does that work. */
    private boolean mayStart(RunOperation operation) {
        return fatal.isEmpty()
                && !run.past().gates(operation)
                && !(hasHandlerFailed && operation.binds() && run.events().mayRestOnUnsavedError(operation))
                && !run.past().isClosedBy(operation.id, RunEvent.Kind.CANCEL)
                && (!operation.kind.isWait() || !operation.outer.isEmpty());
    }

    /** Returns a working step that the run must not end without: it has an undo, or the job would be done without its effect. */
    Optional<RunOperation> wantedStep(boolean hasSucceeded) {
        boolean endsJob =
                hasSucceeded && !hasStopped() && run.net().divergence().isEmpty();
        return run.open()
                .working()
                .filter(step -> step.option.undoOfStored().isPresent() || (endsJob && !step.thread.isInterrupted()))
                .findFirst();
    }

    boolean hasFinished() {
        return hasHandlerEnded && !run.open().hasWork() && !run.requests().isSaving();
    }

    /** Parks the job of a handler that has diverged and ended. Returns whether the job parks, for whatever reason. */
    boolean parksAtEnd() {
        if (!hasStopped()) {
            run.net().divergence().ifPresent(run.requests()::leave);
        }
        return run.requests().isParking();
    }

    CallException ended() {
        return job.cancellation()
                .orElseGet(() -> new CallException(CallException.ENDED, "the handler of the job has returned"));
    }

    private static CallException lost() {
        return new CallException(CallException.CANCELLED, "the step around this one has ended without it");
    }
}
