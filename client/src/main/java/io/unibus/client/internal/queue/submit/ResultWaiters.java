package io.unibus.client.internal.queue.submit;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.CallException;
import io.unibus.client.ClientException;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The futures of those who wait for results, by job. Thread-safe; it completes none under its lock. */
final class ResultWaiters {
    @GuardedBy("this")
    private final Map<BinaryId, List<CompletableFuture<JobResult>>> byJob = new LinkedHashMap<>();

    /** All futures, also those whose result is being fetched, with their jobs. */
    @GuardedBy("this")
    private final Map<CompletableFuture<JobResult>, BinaryId> incomplete = new LinkedHashMap<>();

    @GuardedBy("this")
    private Optional<ClientException> closed = Optional.empty();

    /** Returns a new future for a job. It is forgotten when it completes or is cancelled. */
    synchronized CompletableFuture<JobResult> add(BinaryId job) {
        if (closed.isPresent()) {
            return CompletableFuture.failedFuture(closed.get());
        }
        CompletableFuture<JobResult> result = new CompletableFuture<>();
        put(job, result);
        var unused = result.whenComplete((value, failure) -> forget(result));
        return result;
    }

    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    private synchronized void put(BinaryId job, CompletableFuture<JobResult> result) {
        incomplete.put(result, job);
        byJob.computeIfAbsent(job, first -> new ArrayList<>(1)).add(result);
    }

    /** Lets those who wait for a job wait for another. */
    synchronized void move(BinaryId job, BinaryId successor) {
        take(job).forEach(result -> put(successor, result));
    }

    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    private synchronized void forget(CompletableFuture<JobResult> result) {
        BinaryId job = incomplete.remove(result);
        byJob.computeIfPresent(job, (same, all) -> all.remove(result) && all.isEmpty() ? null : all);
    }

    /** Removes and returns the futures of a job that has ended. The caller completes them. */
    synchronized List<CompletableFuture<JobResult>> take(BinaryId job) {
        return Objects.requireNonNullElse(byJob.remove(job), List.of());
    }

    synchronized boolean isAwaited(BinaryId job) {
        return byJob.containsKey(job);
    }

    synchronized boolean isEmpty() {
        return byJob.isEmpty();
    }

    synchronized List<BinaryId> jobs() {
        return List.copyOf(byJob.keySet());
    }

    /** Fails all who wait. */
    void close(ClientException reason) {
        List<CompletableFuture<JobResult>> left;
        synchronized (this) {
            closed = Optional.of(reason);
            left = List.copyOf(incomplete.keySet());
        }
        left.forEach(result -> result.completeExceptionally(reason));
    }

    /** Implements {@link JobHandle#await}. The limit is for the job's end, and not for the download of its result. */
    static JobResult awaitResult(
            ClientRuntime runtime,
            CompletableFuture<JobResult> result,
            String id,
            Supplier<JobInfo> job,
            Duration limit,
            BooleanSupplier isReading) {
        try {
            if (!runtime.await(result, limit.compareTo(BoundedWaits.FOR_EVER) < 0 ? limit : BoundedWaits.FOR_EVER)) {
                requireOver(job.get());
            }
            return BoundedWaits.awaitRead(runtime, result, "the result of job " + id, isReading);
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
