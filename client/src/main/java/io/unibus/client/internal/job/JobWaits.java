package io.unibus.client.internal.job;

import io.unibus.client.CallException;
import io.unibus.client.UnreachableException;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobResult;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;

/** The bounded waits of a program for its submissions and results. */
public final class JobWaits {
    /** The time for which a method waits for a node. */
    public static final Duration PATIENCE = Duration.ofSeconds(30);

    /** A limit that stands for none, and whose nanoseconds can be added. */
    public static final Duration FOR_EVER = Duration.ofDays(36_500);

    /** The lowest rate that a write waits for. Its records travel to the node, and back as their receipt. */
    private static final int MIN_BYTES_PER_SECOND = 8_000;

    private JobWaits() {}

    /** Returns the value of a completed future, or throws its failure. */
    public static <T> T valueOf(CompletableFuture<T> completed) {
        try {
            return completed.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }

    /** Waits for a write, and longer for a large one while the link lives. Returns whether it is decided. */
    public static boolean awaitWrite(
            ClientRuntime runtime, CompletableFuture<?> write, long bytes, BooleanSupplier isLinked) {
        boolean isDecided = runtime.await(write, PATIENCE);
        for (long left = bytes / MIN_BYTES_PER_SECOND; !isDecided && left > 0 && isLinked.getAsBoolean(); left--) {
            isDecided = runtime.await(write, Duration.ofSeconds(1));
        }
        return isDecided;
    }

    /** Waits for something that is being fetched, for as long as a download goes on. Cancels it otherwise. */
    public static <T> T awaitRead(
            ClientRuntime runtime, CompletableFuture<T> read, String what, BooleanSupplier isReading) {
        try {
            while (!runtime.await(read, PATIENCE)) {
                if (!isReading.getAsBoolean()) {
                    throw new UnreachableException("cannot read " + what + ": no node answers");
                }
            }
            return valueOf(read);
        } finally {
            read.cancel(false);
        }
    }

    /** Implements {@link JobHandle#await}. The limit is for the job's end, and not for the download of its result. */
    public static JobResult awaitResult(
            ClientRuntime runtime, JobHandle job, Duration limit, BooleanSupplier isReading) {
        CompletableFuture<JobResult> result = job.result();
        try {
            if (!runtime.await(result, limit.compareTo(FOR_EVER) < 0 ? limit : FOR_EVER)) {
                requireOver(job.info());
            }
            return awaitRead(runtime, result, "the result of job " + job.id(), isReading);
        } finally {
            result.cancel(false);
        }
    }

    private static void requireOver(JobInfo job) {
        if (job.state() == JobInfo.State.WAITING || job.state() == JobInfo.State.RUNNING) {
            String attempt = job.state() == JobInfo.State.RUNNING
                    ? "it is in attempt " + job.attempts()
                    : "it waits for attempt " + (job.attempts() + 1);
            throw new CallException(
                    CallException.DEADLINE,
                    "job " + job.id() + " has no result yet, and stays in the queue: "
                            + (job.worker().isEmpty() ? "no worker of " + job.service() + " has taken it" : attempt));
        }
    }
}
