package io.unibus.client.internal.queue.record;

import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.protocol.message.JobLimits;
import java.time.Duration;

/**
 * The retry policy of a worker, which its takes give to their jobs.
 *
 * @param attempts 0 if the worker has chosen none
 * @param period the milliseconds for which a failing job is tried again; 0 for no bound
 */
public record RetryTerms(int attempts, long period) {
    public static final RetryTerms NONE = new RetryTerms(0, 0);

    public RetryTerms {
        if (attempts != 0) {
            JobLimits.requireAttempts(attempts);
        }
        QueueLimits.requireDelay(Duration.ofMillis(period));
    }

    public static RetryTerms read(BinaryInput in) {
        return new RetryTerms(in.count(), in.number());
    }

    public BinaryOutput write(BinaryOutput out) {
        return out.number(attempts).number(period);
    }

    /** Returns whether only the time bounds the failures of a job. */
    public boolean isOnlyTimed() {
        return attempts == 0 && period > 0;
    }
}
