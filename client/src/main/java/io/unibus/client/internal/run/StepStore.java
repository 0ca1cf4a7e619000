package io.unibus.client.internal.run;

import io.unibus.client.CallException;
import io.unibus.client.ClientClosedException;
import io.unibus.client.call.CallPart;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.MessageType;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Finds and stores the outcomes of the steps of one run. Each error in that fails the run, since a handler would take it for a failure
 * of the work. Thread-safe.
 */
final class StepStore {
    private static final Set<String> NEVER_STORED =
            Set.of(CallException.TOO_LARGE, "too-many-steps", QueueLimits.QUEUE_FULL);

    private final IncomingJob job;
    private final UnaryOperator<RuntimeException> failRun;

    /** @param failRun fails the run whoever catches the error, and returns the error to throw */
    StepStore(IncomingJob job, UnaryOperator<RuntimeException> failRun) {
        this.job = job;
        this.failRun = failRun;
    }

    /** Returns what is stored under a name. */
    Optional<CallPart> find(String stored) {
        QueueLimits.requireName("step", stored);
        return pastEveryCatch(stored, () -> job.findStep(stored));
    }

    /** Returns the value of a step. One that the codec refuses fails only the attempt, since a worker with other code may read it. */
    <T> T read(String step, StepValue<T> form, CallPart stored) {
        try {
            return form.read(stored);
        } catch (MalformedException e) {
            String text = "the stored value of the step '" + step + "' does not fit: " + e.getMessage();
            throw lose(step, JsonValues.causedBy(e, new CallException(JsonValues.INVALID_VALUE, text)));
        }
    }

    /** Writes and stores the value of finished work, and returns the value that counts. */
    CallPart store(RunOperation step, Supplier<CallPart> value, String innerCounts) {
        return pastEveryCatch(step.stored, () -> store(step.stored, written(step.name, value), innerCounts));
    }

    /** Stores the failure of a step as its outcome. */
    void keep(RunOperation step, CallPart failure, String innerCounts) {
        pastEveryCatch(step.stored, () -> store(StepNames.ofFailure(step.stored), failure, innerCounts));
    }

    private static CallPart written(String step, Supplier<CallPart> value) {
        try {
            return value.get();
        } catch (MalformedException e) {
            String text = "the value of the step '" + step + "' does not fit: " + e.getMessage();
            throw JsonValues.causedBy(e, JobFailureException.permanent(JsonValues.INVALID_VALUE, text));
        }
    }

    /** Stores an outcome after the counts of its inner steps, so that no replay finds it without them. */
    private CallPart store(String name, CallPart outcome, String innerCounts) {
        if (!innerCounts.isEmpty()) {
            job.storeStep(
                    StepNames.ofInnerCounts(name), MessageType.TEXT, innerCounts.getBytes(StandardCharsets.UTF_8));
        }
        return job.storeStep(name, outcome.type(), outcome.bytes());
    }

    private <T> T pastEveryCatch(String step, Supplier<T> access) {
        try {
            return access.get();
        } catch (RuntimeException | Error e) {
            if (job.isCancelled() || (e instanceof ClientClosedException && StepFailures.isInterrupt(e))) {
                throw e;
            }
            throw lose(step, forJob(step, e));
        }
    }

    private RuntimeException lose(String step, RuntimeException error) {
        StepLog.lost(job, step, error);
        return failRun.apply(error);
    }

    /** Returns an error that is permanent if another attempt would only repeat the work. */
    private static RuntimeException forJob(String step, Throwable thrown) {
        if (thrown instanceof CallException refusal && NEVER_STORED.contains(refusal.code())) {
            return JobFailureException.permanent(refusal.code(), String.valueOf(refusal.getMessage()));
        }
        return thrown instanceof RuntimeException error
                ? error
                : new CallException("the outcome of the step '" + step + "' cannot be stored or read: "
                        + thrown.getClass().getName());
    }
}
