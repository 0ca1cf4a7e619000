package io.unibus.client.internal.run;

import io.unibus.client.CallException;
import io.unibus.client.call.CallPart;
import io.unibus.client.internal.run.RunOperation.Kind;
import io.unibus.client.internal.run.error.StoredErrors;
import io.unibus.client.internal.run.error.UnrestorableException;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.StepOption;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/** Takes a step through its tries. Each repeats an outcome of the past, or does the work and stores its value. Thread-safe. */
final class StepWork {
    /** Leaves the work of a step that has passed its own time-out. */
    static final class TimeOutException extends Exception {
        private static final long serialVersionUID = 1L;
    }

    /** The ends of a try, apart from a new error of its work. */
    private sealed interface Outcome {}

    private record Value(CallPart value) implements Outcome {}

    private record KeptFailure(RuntimeException error) implements Outcome {}

    private record ReplayedError(Throwable error, String text) implements Outcome {}

    private record NextTry(FailedTry failed) implements Outcome {}

    private record LostError(String reason) implements Outcome {}

    private final IncomingJob job;
    private final RunHost host;
    private final RunOrder order;
    private final StepBranches branches;
    private final StepFailures failures;
    private final StepStore store;
    private final RunWaits waits;
    private final RunUndos undos;
    private final Optional<UndoRun> undoing;

    StepWork(
            IncomingJob job,
            RunHost host,
            RunOrder order,
            StepBranches branches,
            StepFailures failures,
            StepStore store,
            RunWaits waits,
            Optional<UndoRun> undoing) {
        this.job = job;
        this.host = host;
        this.order = order;
        this.branches = branches;
        this.failures = failures;
        this.store = store;
        this.waits = waits;
        this.undos = new RunUndos(job, host, order);
        this.undoing = undoing;
    }

    /** @param work returns the writer of its value */
    CallPart run(String name, StepOption option, Callable<Supplier<CallPart>> work) throws Exception {
        RunUndos.requireFindable(name, option, branches.enclosingSteps());
        StepTries tries = new StepTries(option);
        Optional<FailedTry> last = Optional.empty();
        while (true) {
            RunOperation step = order.begin(name, Kind.STEP, branches.enclosingSteps(), option);
            undoing.ifPresent(run -> run.meet(step, order));
            order.awaitTurn(step);
            undoing.ifPresent(run -> run.holdBack(step, order));
            Optional<FailedTry> before = last;
            Outcome outcome;
            try {
                outcome = undos.around(step, () -> {
                    Optional<Outcome> repeated = pastOutcomeOf(step);
                    return repeated.isPresent() ? repeated.get() : perform(step, tries, before, work);
                });
            } catch (Exception | Error e) {
                failures.noteThrower(e, step.stored);
                waits.awaitTurnToThrow(step, e, StoredErrors.freeze(e));
                throw e;
            }
            report(step, outcome);
            order.awaitTurn(step);
            if (!(outcome instanceof NextTry next)) {
                return valueOf(outcome);
            }
            last = Optional.of(next.failed());
            waits.pauseAfter(step, next.failed());
        }
    }

    private void report(RunOperation step, Outcome outcome) {
        if (outcome instanceof NextTry next) {
            order.failedTry(step, next.failed());
        } else if (outcome instanceof ReplayedError replayed) {
            failures.noteThrower(replayed.error(), step.stored);
            order.failed(step, replayed.error(), replayed.text());
        } else if (outcome instanceof LostError lost) {
            order.stick(step, "the stored error of '" + step.stored + "' cannot be thrown again: " + lost.reason());
        } else {
            order.done(step, 0);
        }
    }

    private static CallPart valueOf(Outcome outcome) throws Exception {
        if (outcome instanceof KeptFailure kept) {
            throw kept.error();
        }
        if (outcome instanceof ReplayedError replayed) {
            if (replayed.error() instanceof Error error) {
                throw error;
            }
            throw (Exception) replayed.error();
        }
        return ((Value) outcome).value();
    }

    private Optional<Outcome> pastOutcomeOf(RunOperation step) {
        Optional<RunEvent> failure = order.query(run -> run.past().failureOf(step.id));
        if (failure.isPresent()) {
            order.skipInner(step, failure.get().counts());
            String text = failure.get().error();
            return Optional.of(FailedTry.read(text).<Outcome>map(NextTry::new).orElseGet(() -> thaw(step, text)));
        }
        Optional<RunOperation> repeated = repeatedBeside(step);
        return find(step, step.stored, repeated)
                .<Outcome>map(Value::new)
                .or(() -> find(step, StepNames.ofFailure(step.stored), repeated).map(kept -> keptFailure(step, kept)));
    }

    private static Outcome thaw(RunOperation step, String text) {
        ClassLoader loader = Objects.requireNonNullElse(
                Thread.currentThread().getContextClassLoader(), ClassLoader.getSystemClassLoader());
        try {
            StoredErrors.Restored restored = StoredErrors.thaw(text, loader);
            step.missingFields = restored.missingFields();
            return restored.error() instanceof Exception || restored.error() instanceof Error
                    ? new ReplayedError(restored.error(), text)
                    : new LostError("no step can throw its class");
        } catch (UnrestorableException e) {
            return new LostError(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns a step of the handler's thread that is not the first of its name. A step of another thread may be inside it, and may
     * have been inside the earlier ones, which a replay has skipped without counting it.
     */
    private Optional<RunOperation> repeatedBeside(RunOperation operation) {
        List<RunOperation> beside = operation.outer.isEmpty() ? branches.stepsOfHandler() : List.of();
        if (!beside.isEmpty()) {
            StepLog.otherThread(job.service(), operation.name, beside.get(0).name);
        }
        return beside.stream()
                .filter(step -> order.query(run -> run.open().countOf(step.name) > 0))
                .findFirst();
    }

    /** Returns what is stored under a name, and then counts the operations inside that step. */
    private Optional<CallPart> find(RunOperation step, String stored, Optional<RunOperation> repeated) {
        Optional<CallPart> found = store.find(stored);
        if (found.isPresent() && repeated.isPresent()) {
            throw JobFailureException.permanent(
                    "step-overlap",
                    "the step '" + step.name + "' runs on another thread during the repeated step '"
                            + repeated.get().name
                            + "', so its stored value may be that of an earlier use: give each use of both its own name");
        }
        if (found.isPresent()) {
            store.find(StepNames.ofInnerCounts(stored)).ifPresent(note -> order.skipInner(step, note.text()));
        }
        return found;
    }

    private Outcome perform(
            RunOperation step, StepTries tries, Optional<FailedTry> last, Callable<Supplier<CallPart>> work)
            throws Exception {
        if (last.isPresent()) {
            tries.countAfter(
                    last.get(), host.millis(), order.query(run -> run.past().followsFailedAttempt()));
        }
        Supplier<CallPart> value;
        try {
            value = branches.inside(step, work);
        } catch (TimeOutException e) {
            return hasNextTry(step, tries)
                    ? nextTry(tries, Optional.empty())
                    : keep(
                            step,
                            JobFailureException.permanent(
                                    "step-timeout", "the step '" + step.name + "' has not ended within its time-out"));
        } catch (Exception e) {
            if (hasNextTry(step, tries) && failures.mayRetry(e)) {
                return nextTry(tries, StepFailures.delayIn(e));
            }
            if (!step.option.keepsFailure() || !failures.mayKeep(e) || step.refusal.isPresent()) {
                throw e;
            }
            return keep(step, e);
        }
        if (step.refusal.isPresent()) { // its work may have caught the error of an operation inside it
            throw step.refusal.get();
        }
        order.send();
        CallPart stored = store.store(step, value, innerCounts(step));
        order.stored();
        return new Value(stored);
    }

    private boolean hasNextTry(RunOperation step, StepTries tries) {
        return tries.hasNext()
                && step.refusal.isEmpty()
                && !order.query(run -> run.errors().hasFinalErrorInside(step));
    }

    private Outcome nextTry(StepTries tries, Optional<Duration> pause) {
        return new NextTry(tries.fail(pause, host.millis()));
    }

    private Outcome keep(RunOperation step, Exception thrown) {
        order.requireSound();
        CallPart failure = StepFailures.kept(thrown);
        order.send();
        store.keep(step, failure, innerCounts(step));
        order.stored();
        return keptFailure(step, failure);
    }

    /** Returns a kept failure, which is thrown as the class that the step documents for it. */
    private Outcome keptFailure(RunOperation step, CallPart stored) {
        CallException kept = failures.errorOf(stored);
        return new KeptFailure(
                !step.option.keepsFailure() && kept.code().equals(JsonValues.INVALID_VALUE)
                        ? JobFailureException.permanent(JsonValues.INVALID_VALUE, String.valueOf(kept.getMessage()))
                        : kept);
    }

    private String innerCounts(RunOperation step) {
        return order.query(run -> run.open().innerCounts(step));
    }
}
