package io.unibus.client.internal.run;

import io.unibus.client.CallException;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.StepOption;
import java.util.List;
import java.util.concurrent.Callable;

/** Tells the host of the steps with undos in a run that goes forward. {@link UndoRun} finds and runs those undos. Thread-safe. */
public final class RunUndos {
    static final String INVALID = "invalid-undo";

    private final IncomingJob job;
    private final RunHost host;
    private final RunOrder order;

    RunUndos(IncomingJob job, RunHost host, RunOrder order) {
        this.job = job;
        this.host = host;
        this.order = order;
    }

    /** Returns the error for a stored step whose undo a worker cannot find. Another worker, or a deployment, may have it. */
    static CallException missing(String step, String why) {
        return new CallException(
                "undo-missing",
                "the step '" + step + "' had an undo, but " + why
                        + ": deploy a handler that reaches this step with its undo, or cancel the job with --force");
    }

    /** Fails the attempt at a job that is undoing, for a handler that knows no undos, and would take it forward. */
    public static void requireForward(IncomingJob job) {
        if (job instanceof RunHost.Provider provider && provider.host().isUndoing()) {
            throw missing(provider.host().dueUndos().get(0), "the program of this worker runs no undos");
        }
    }

    /** Refuses a step with an undo that a replay might not find. */
    static void requireFindable(String name, StepOption option, List<RunOperation> outer) {
        if (option.undoOfStored().isPresent() && option.isIndependent()) {
            throw JobFailureException.permanent(
                    INVALID,
                    "the step '" + name + "' has an undo, so no replay may leave it out: do not make it independent");
        }
        if (option.undoOfStored().isPresent() && !outer.isEmpty()) {
            throw JobFailureException.permanent(
                    INVALID,
                    "the step '" + name + "' has an undo, and is inside the step '" + outer.get(0).name
                            + "': give the undo to the outer step");
        }
    }

    /** Refuses a wait inside a step with an undo, since a cancel during that wait would leave its effect behind. */
    static void requireOutsideUndoable(String wait, List<RunOperation> outer) {
        if (outer.stream().anyMatch(step -> step.option.undoOfStored().isPresent())) {
            throw JobFailureException.permanent(
                    INVALID, "'" + wait + "' waits inside a step with an undo: wait after that step");
        }
    }

    /** Runs the code that finds or stores the outcome of one try. */
    <T> T around(RunOperation step, Callable<T> code) throws Exception {
        if (step.option.undoOfStored().isEmpty()) {
            return code.call();
        }
        pastEveryCatch(() -> host.oweUndo(step.stored));
        try {
            return code.call();
        } finally {
            pastEveryCatch(() -> host.settleUndo(step.stored));
        }
    }

    private void pastEveryCatch(Runnable request) {
        try {
            request.run();
        } catch (RuntimeException e) {
            throw job.isCancelled() || StepFailures.isInterrupt(e) ? e : order.fail(e, List.of());
        }
    }
}
