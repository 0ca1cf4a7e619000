package io.unibus.client.internal.run;

import io.unibus.client.job.IncomingJob;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Stops a handler that catches each refusal of a run that has ended, and tries again. Thread-safe. */
final class RefusalLimit {
    /** Twice the steps of a job, so that only a loop gets there. */
    private static final int MAX_REFUSALS = 2_000;

    private static final Duration PAUSE = Duration.ofMillis(100);

    /** Passes through a {@code catch} of all exceptions. */
    static final class EndedRunError extends Error {
        private static final long serialVersionUID = 1L;

        private final RuntimeException refusal;

        EndedRunError(RuntimeException refusal) {
            super("this run of the handler has ended: let its exception pass", refusal);
            this.refusal = refusal;
        }

        RuntimeException refusal() {
            return refusal;
        }
    }

    private final IncomingJob job;
    private final AtomicLong refusals = new AtomicLong();

    RefusalLimit(IncomingJob job) {
        this.job = job;
    }

    /**
     * Counts a refusal, and throws an {@link EndedRunError} if there were too many.
     *
     * @param onSurvival runs if the handler has caught that error too
     */
    void count(RuntimeException refusal, Runnable onSurvival) {
        long excess = refusals.incrementAndGet() - MAX_REFUSALS;
        if (excess == 1) {
            StepLog.endlessLoop(job);
        } else if (excess > 1) {
            onSurvival.run();
            pause();
        }
        if (excess > 0) {
            throw new EndedRunError(refusal);
        }
    }

    /** Pauses even after an interrupt or the end of the client, which make all other waits return at once. */
    private static void pause() {
        boolean wasInterrupted = Thread.interrupted();
        LockSupport.parkNanos(PAUSE.toNanos());
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
