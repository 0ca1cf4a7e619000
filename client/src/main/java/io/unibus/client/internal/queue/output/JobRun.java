package io.unibus.client.internal.queue.output;

import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.record.WriterId;
import java.util.Optional;

/** A run as the ledger has shown it. */
record JobRun(RunKey key, WriterId worker, int attempt) {
    /** Returns the last run of a job; empty if it had none, or if only its result is left. */
    static Optional<JobRun> lastOf(LedgerJob job) {
        return job.worker()
                .filter(any -> job.token() > 0)
                .map(worker -> new JobRun(new RunKey(job.id(), job.token()), worker, attemptOf(job)));
    }

    /** Returns the attempt of the last run, which the ledger no longer counts once that has released the job. */
    private static int attemptOf(LedgerJob job) {
        boolean isCounted = job.status() != LedgerJob.Status.WAITING
                || job.failures().stream().anyMatch(failure -> failure.attempt() == job.attempts());
        return Math.max(1, job.attempts() + (isCounted ? 0 : 1));
    }
}
