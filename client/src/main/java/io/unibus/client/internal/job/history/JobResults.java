package io.unibus.client.internal.job.history;

import io.unibus.client.CallException;
import io.unibus.client.ClientException;
import io.unibus.client.call.CallPart;
import io.unibus.client.internal.job.ResultWaiters;
import io.unibus.client.internal.job.SlotWatch;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobResult;
import io.unibus.protocol.message.JobRecord;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The program's handles of jobs, and those who wait for their results. Thread-safe. */
final class JobResults {
    private final JobLedger ledger;
    private final RecordStore records;
    private final ClientRuntime runtime;
    private final Runnable onAwaited;
    private final ResultWaiters<JobEntry> waiters = new ResultWaiters<>();

    JobResults(JobLedger ledger, RecordStore records, ClientRuntime runtime, Runnable onAwaited) {
        this.ledger = ledger;
        this.records = records;
        this.runtime = runtime;
        this.onAwaited = onAwaited;
    }

    JobHandle handleOf(JobEntry job, boolean isDuplicate) {
        synchronized (ledger) {
            return new Handle(job, job.id(), isDuplicate);
        }
    }

    boolean isAwaited(JobEntry job) {
        return waiters.isAwaited(job);
    }

    boolean isAnyAwaited() {
        return !waiters.isEmpty();
    }

    /** Completes the waiters of a job on other threads. Call it with the ledger's monitor. */
    void ended(JobEntry job) {
        waiters.take(job).forEach(result -> deliver(job, result));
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
                                + " again, and use a queue (" + QueueLimits.CREATE_QUEUE + "), which keeps open jobs");
    }

    private CompletableFuture<JobResult> resultOf(JobEntry job) {
        CompletableFuture<JobResult> result = waiters.add(job);
        synchronized (ledger) {
            if (job.isOver()) {
                ended(job);
            }
        }
        onAwaited.run();
        return result;
    }

    /** Fails all who wait. */
    void close(ClientException reason) {
        waiters.close(reason);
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
            return ResultWaiters.awaitResult(runtime, this, limit, records::isReading);
        }

        @Override
        public CompletableFuture<JobResult> result() {
            return SlotWatch.noted(JobResults.this, info().service(), resultOf(job));
        }

        @Override
        public String toString() {
            return "JobHandle[" + id + "]";
        }
    }
}
