package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.client.internal.queue.record.RetryTerms;
import java.util.OptionalLong;

/**
 * The retry policy that a take has given a job, and the clock of its period. Times of 0 mean none.
 *
 * @param since the time of the first failure since the job has made progress, put off by the time for which it has slept since
 * @param asleepSince the time at which that clock was stopped
 * @param isLate whether the present attempt has begun after the period
 */
public record JobRetries(RetryTerms terms, long since, long asleepSince, boolean isLate) {
    static final JobRetries NONE = new JobRetries(RetryTerms.NONE, 0, 0, false);

    static JobRetries read(BinaryInput in) {
        return new JobRetries(RetryTerms.read(in), in.time(), in.time(), in.flag());
    }

    void write(BinaryOutput out) {
        terms.write(out).number(since).number(asleepSince).flag(isLate);
    }

    /** Returns the end of the period; empty unless its clock runs. */
    public OptionalLong until() {
        return since == 0 || asleepSince != 0 ? OptionalLong.empty() : OptionalLong.of(since + terms.period());
    }

    /** Returns the milliseconds of the period that are left if the running attempt fails now. */
    public long leftAfterFailure(long now) {
        return Math.max(0, failed(now).until().orElse(Long.MAX_VALUE) - now);
    }

    /** Begins an attempt. A start that lies ahead stems from a wrong clock. */
    JobRetries taken(RetryTerms next, long now) {
        if (since == 0 || next.period() == 0) {
            return new JobRetries(next, 0, 0, false);
        }
        long start = Math.min(now, since + (asleepSince == 0 ? 0 : Math.max(0, now - asleepSince)));
        return new JobRetries(next, start, 0, now - start >= next.period());
    }

    JobRetries failed(long now) {
        return since != 0 || terms.period() == 0 ? this : new JobRetries(terms, now, 0, isLate);
    }

    JobRetries progressed() {
        return since == 0 ? this : new JobRetries(terms, 0, 0, false);
    }

    JobRetries released(long now) {
        return since == 0 ? this : new JobRetries(terms, since, now, false);
    }

    /** Ends an attempt that does not count. */
    JobRetries spared() {
        return isLate ? new JobRetries(terms, since, asleepSince, false) : this;
    }
}
