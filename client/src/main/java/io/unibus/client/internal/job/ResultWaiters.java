package io.unibus.client.internal.job;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.ClientException;
import io.unibus.client.job.JobResult;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The futures of those who wait for results, by job. Thread-safe; it completes none under its lock. */
public final class ResultWaiters<K> {
    @GuardedBy("this")
    private final Map<K, List<CompletableFuture<JobResult>>> byJob = new LinkedHashMap<>();

    /** All futures, also those whose result is being fetched. */
    @GuardedBy("this")
    private final Set<CompletableFuture<JobResult>> incomplete = new LinkedHashSet<>();

    @GuardedBy("this")
    private Optional<ClientException> closed = Optional.empty();

    /** Returns a new future for a job. It is forgotten when it completes or is cancelled. */
    public synchronized CompletableFuture<JobResult> add(K job) {
        if (closed.isPresent()) {
            return CompletableFuture.failedFuture(closed.get());
        }
        CompletableFuture<JobResult> result = new CompletableFuture<>();
        incomplete.add(result);
        byJob.computeIfAbsent(job, first -> new ArrayList<>(1)).add(result);
        var unused = result.whenComplete((value, failure) -> forget(job, result));
        return result;
    }

    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    private synchronized void forget(K job, CompletableFuture<JobResult> result) {
        incomplete.remove(result);
        byJob.computeIfPresent(job, (same, all) -> all.remove(result) && all.isEmpty() ? null : all);
    }

    /** Removes and returns the futures of a job that has ended. The caller completes them. */
    public synchronized List<CompletableFuture<JobResult>> take(K job) {
        return Objects.requireNonNullElse(byJob.remove(job), List.of());
    }

    public synchronized boolean isAwaited(K job) {
        return byJob.containsKey(job);
    }

    public synchronized boolean isEmpty() {
        return byJob.isEmpty();
    }

    public synchronized List<K> jobs() {
        return List.copyOf(byJob.keySet());
    }

    /** Fails all who wait. */
    public void close(ClientException reason) {
        List<CompletableFuture<JobResult>> left;
        synchronized (this) {
            closed = Optional.of(reason);
            left = List.copyOf(incomplete);
        }
        left.forEach(result -> result.completeExceptionally(reason));
    }
}
