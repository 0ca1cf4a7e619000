package io.unibus.client.internal.queue.worker;

import io.unibus.client.CallException;
import io.unibus.client.ProblemException;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.job.JobContent;
import io.unibus.protocol.message.JobLimits;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Uploads and downloads the values of steps that no record can hold. A transfer ends with its attempt. Thread-safe. */
final class StepFiles {
    private final QueueLog log;
    private final QueueAttempt attempt;
    private final AttemptWaits waits;
    private final ResultSpace space;

    StepFiles(QueueLog log, QueueAttempt attempt, AttemptWaits waits, ResultSpace space) {
        this.log = log;
        this.attempt = attempt;
        this.waits = waits;
        this.space = space;
    }

    static boolean needsFile(long size) {
        return size > JobLimits.MAX_CONTENT_BYTES;
    }

    /** Returns the reference to a new file, or throws {@code too-large}. */
    QueueContent upload(JobContent value) {
        if (value.size() > QueueLimits.MAX_STEP_BYTES) {
            throw tooLarge(value, QueueLimits.MAX_STEP_BYTES + ": store it as a file, and use its id");
        }
        try {
            return transfer(() -> space.storeStep(attempt, value), log.files()::discard);
        } catch (ProblemException e) {
            throw tooLarge(
                    value, JobLimits.MAX_CONTENT_BYTES + ", and its file is refused (" + e.code() + "). " + e.detail());
        }
    }

    private static CallException tooLarge(JobContent value, String limit) {
        return new CallException(
                CallException.TOO_LARGE, "the step has " + value.size() + " bytes, more than " + limit);
    }

    byte[] download(QueueContent reference) {
        try {
            return transfer(log.files().contentOf(reference, BoundedWaits.FOR_EVER)::bytes, bytes -> {});
        } catch (ProblemException e) {
            throw e.hasCode("file-not-found") ? waits.notShown("the file of a step") : e;
        }
    }

    /** Runs a transfer on another thread, since the end of an attempt interrupts only that of its handler. */
    private <T> T transfer(Supplier<T> work, Consumer<T> onUnwanted) {
        CompletableFuture<T> outcome = new CompletableFuture<>();
        FutureTask<Boolean> task = new FutureTask<>(() -> {
            try {
                T value = work.get();
                if (!outcome.complete(value)) {
                    onUnwanted.accept(value);
                }
            } catch (RuntimeException | Error e) {
                outcome.completeExceptionally(e);
            }
            return true;
        });
        waits.start(task);
        try {
            return waits.await(outcome);
        } finally {
            task.cancel(outcome.isCancelled());
        }
    }
}
