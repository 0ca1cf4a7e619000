package io.unibus.client.internal.job.history;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.CallException;
import io.unibus.client.ClientException;
import io.unibus.client.UnreachableException;
import io.unibus.client.call.CallPart;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobResult;
import io.unibus.protocol.message.JobRecord;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** The program's handles of jobs, and those who wait for their results. Thread-safe. */
final class JobResults {
    /** The time for which a method waits for a node. */
    static final Duration PATIENCE = Duration.ofSeconds(30);

    /** A limit that stands for none, and whose nanoseconds can be added. */
    private static final Duration FOR_EVER = Duration.ofDays(36_500);

    private final JobLedger ledger;
    private final RecordStore records;
    private final ClientRuntime runtime;
    private final Runnable onAwaited;

    @GuardedBy("ledger")
    private final Map<JobEntry, List<CompletableFuture<JobResult>>> awaited = new HashMap<>();

    @GuardedBy("ledger")
    private final Set<CompletableFuture<JobResult>> incomplete = new LinkedHashSet<>();

    @GuardedBy("ledger")
    private Optional<ClientException> closed = Optional.empty();

    JobResults(JobLedger ledger, RecordStore records, ClientRuntime runtime, Runnable onAwaited) {
        this.ledger = ledger;
        this.records = records;
        this.runtime = runtime;
        this.onAwaited = onAwaited;
    }

    /** Returns the value of a completed future, or throws its failure. */
    static <T> T valueOf(CompletableFuture<T> completed) {
        try {
            return completed.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }

    JobHandle handleOf(JobEntry job, boolean isDuplicate) {
        synchronized (ledger) {
            return new Handle(job, job.id(), isDuplicate);
        }
    }

    boolean isAwaited(JobEntry job) {
        synchronized (ledger) {
            return awaited.containsKey(job);
        }
    }

    boolean isAnyAwaited() {
        synchronized (ledger) {
            return !awaited.isEmpty();
        }
    }

    /** Has the waiters of a job completed on other threads. */
    void ended(JobEntry job) {
        synchronized (ledger) {
            Optional.ofNullable(awaited.remove(job)).ifPresent(all -> all.forEach(result -> deliver(job, result)));
        }
    }

    private void deliver(JobEntry job, CompletableFuture<JobResult> result) {
        JobInfo info = job.info();
        CompletableFuture<Optional<JobRecord>> outcome =
                job.hasOutcome() ? records.read(job.latest()) : CompletableFuture.completedFuture(Optional.empty());
        var unused = result.whenComplete((value, failure) -> outcome.cancel(false));
        var unusedToo = outcome.whenCompleteAsync(
                (record, failure) -> {
                    if (failure == null) {
                        complete(result, info, record);
                    } else {
                        result.completeExceptionally(failure);
                    }
                },
                runtime.executor(ClientRuntime.Work.CALLS));
    }

    private static void complete(CompletableFuture<JobResult> result, JobInfo job, Optional<JobRecord> outcome) {
        if (!(outcome.orElse(null) instanceof JobRecord.Done done)) {
            result.completeExceptionally(withoutOutcome(job));
        } else if (done.error().isPresent()) {
            result.completeExceptionally(
                    new CallException(done.error().get(), new String(done.content(), StandardCharsets.UTF_8)));
        } else {
            result.complete(new JobResult(
                    job.worker().orElseThrow(), job.attempts(), new CallPart(done.type(), done.content())));
        }
    }

    private static CallException withoutOutcome(JobInfo job) {
        return job.error().equals(Optional.of(CallException.ABANDONED))
                ? new CallException(
                        CallException.ABANDONED,
                        "job " + job.id() + " has lost its worker in each of its attempts (" + job.attempts()
                                + "): look at the logs of the workers of " + job.service())
                : new CallException(
                        CallException.EXPIRED,
                        "job " + job.id() + " has left the room's history before its result was read: submit it"
                                + " again, and use a queue (`unibus room create NAME --queue`), which keeps open jobs");
    }

    private CompletableFuture<JobResult> resultOf(JobEntry job) {
        CompletableFuture<JobResult> result = new CompletableFuture<>();
        synchronized (ledger) {
            if (closed.isPresent()) {
                return CompletableFuture.failedFuture(closed.get());
            }
            incomplete.add(result);
            if (job.isOver()) {
                deliver(job, result);
            } else {
                awaited.computeIfAbsent(job, first -> new ArrayList<>()).add(result);
            }
        }
        var unused = result.whenComplete((value, failure) -> forget(job, result));
        onAwaited.run();
        return result;
    }

    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    private void forget(JobEntry job, CompletableFuture<JobResult> result) {
        synchronized (ledger) {
            incomplete.remove(result);
            awaited.computeIfPresent(job, (same, all) -> all.remove(result) && all.isEmpty() ? null : all);
        }
    }

    /** Fails all who wait. */
    void close(ClientException reason) {
        List<CompletableFuture<JobResult>> left;
        synchronized (ledger) {
            closed = Optional.of(reason);
            left = List.copyOf(incomplete);
        }
        left.forEach(result -> result.completeExceptionally(reason));
    }

    private final class Handle implements JobHandle {
        private final JobEntry job;
        private final String id;
        private final boolean isDuplicate;

        Handle(JobEntry job, String id, boolean isDuplicate) {
            this.job = job;
            this.id = id;
            this.isDuplicate = isDuplicate;
        }

        @Override
        public boolean isDuplicate() {
            return isDuplicate;
        }

        @Override
        public String id() {
            return id;
        }

        @Override
        public JobInfo info() {
            synchronized (ledger) {
                return job.info();
            }
        }

        @Override
        public JobResult await(Duration limit) {
            CompletableFuture<JobResult> result = resultOf(job);
            try {
                if (!runtime.await(result, limit.compareTo(FOR_EVER) < 0 ? limit : FOR_EVER)) {
                    requireOver();
                    while (!runtime.await(result, PATIENCE)) {
                        if (!records.isReading()) {
                            throw new UnreachableException("cannot read the result of job " + id + ": no node answers");
                        }
                    }
                }
                return valueOf(result);
            } finally {
                result.cancel(false);
            }
        }

        private void requireOver() {
            synchronized (ledger) {
                if (!job.isOver()) {
                    throw new CallException(
                            CallException.DEADLINE,
                            "job " + id + " has no result yet, and stays in the queue: "
                                    + (job.attempts() == 0
                                            ? "no worker of " + job.service + " has taken it"
                                            : "it is in attempt " + job.attempts()));
                }
            }
        }

        @Override
        public CompletableFuture<JobResult> result() {
            return resultOf(job);
        }

        @Override
        public String toString() {
            return "JobHandle[" + id + "]";
        }
    }
}
