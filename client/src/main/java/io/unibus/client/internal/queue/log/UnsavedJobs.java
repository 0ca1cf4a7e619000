package io.unibus.client.internal.queue.log;

import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.record.QueueBatch;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;

/**
 * The jobs that have left the ledger and are not archived yet, as far as memory allows. They spare a client that archives a second
 * reading of the log. Guarded by the {@link LiveLedger}.
 */
final class UnsavedJobs {
    /** Up to 60,000 jobs without steps and errors. */
    private static final long MAX_JOB_WEIGHT =
            Math.min(6 << 20, Runtime.getRuntime().maxMemory() / 128);

    private static final long MAX_RECORD_WEIGHT =
            Math.min(24 << 20, Runtime.getRuntime().maxMemory() / 16);

    private final ArrayDeque<LeftJob> jobs = new ArrayDeque<>();
    private long completeAfter;
    private long jobWeight;
    private long recordWeight;

    /** Forgets all jobs, and goes on after a position. */
    void beginAfter(long position) {
        jobs.clear();
        completeAfter = position;
        jobWeight = 0;
        recordWeight = 0;
    }

    void add(long position, List<LedgerJob> left, LongFunction<Optional<QueueBatch>> inMemory) {
        for (LedgerJob job : left) {
            LeftJob added = recordWeight < MAX_RECORD_WEIGHT
                    ? LeftJob.of(position, job, inMemory)
                    : new LeftJob(position, job, List.of());
            jobs.add(added);
            count(added, 1);
        }
        while (jobWeight > MAX_JOB_WEIGHT) {
            dropThrough(jobs.element().position());
        }
    }

    private void count(LeftJob job, int sign) {
        jobWeight += (long) sign * job.job().wholeWeight();
        recordWeight += sign * job.recordWeight();
    }

    void dropThrough(long position) {
        completeAfter = Math.max(completeAfter, position);
        while (!jobs.isEmpty() && jobs.element().position() <= position) {
            count(jobs.remove(), -1);
        }
    }

    /** Returns the position after which it has all jobs. */
    long completeAfter() {
        return completeAfter;
    }

    List<LeftJob> between(long after, long through) {
        return jobs.stream()
                .filter(job -> job.position() > after && job.position() <= through)
                .toList();
    }

    boolean isHalfFull() {
        return jobWeight > MAX_JOB_WEIGHT / 2 || recordWeight > MAX_RECORD_WEIGHT / 2;
    }
}
