package io.unibus.client.internal.queue.worker;

import io.unibus.client.CallException;
import io.unibus.client.ProblemException;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.JobFailureException;
import io.unibus.protocol.internal.file.FileReservation;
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

    /** Returns the reference to a new file. It throws {@code too-large} for a value that can never fit, and otherwise the node's code. */
    QueueContent upload(String step, JobContent value) {
        String subject = "the step '" + step + "' has " + value.size() + " bytes";
        if (value.size() > QueueLimits.MAX_STEP_BYTES) {
            throw new CallException(
                    CallException.TOO_LARGE,
                    subject + ", more than " + QueueLimits.MAX_STEP_BYTES + ": store it as a file, and use its id");
        }
        try {
            return transfer(() -> space.storeStep(attempt, value, waits::pause), log.files()::discard);
        } catch (ProblemException e) {
            String text = subject + ", and its file is refused. " + e.detail();
            throw FileReservation.isRefusedForGood(e.detail())
                    ? new CallException(CallException.TOO_LARGE, text)
                    : new CallException(
                            e.code(), text + " Keep the steps of open jobs, which cannot go on without them.");
        }
    }

    /** Returns the value of a step. A file that is gone fails the job for good, since the work must not run again. */
    byte[] download(String step, QueueContent reference) {
        String subject = "the file of the step '" + step + "'";
        try {
            return transfer(log.files().contentOf(reference, BoundedWaits.FOR_EVER)::bytes, bytes -> {});
        } catch (ProblemException e) {
            if (!e.hasCode("file-not-found")) {
                throw new CallException(e.code(), subject + " cannot be read. " + e.detail());
            }
            throw waits.query(
                    held -> JobFailureException.permanent( // the files of a job that has ended meanwhile are gone too
                            QueueAttempt.CONTENT_MISSING,
                            subject
                                    + " was deleted or lost, so this job cannot go on: submit a new one, which repeats all steps"));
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
