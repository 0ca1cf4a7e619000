package io.unibus.client.internal.runtime;

import java.time.Duration;
import java.util.function.DoubleSupplier;

/**
 * The delays between attempts: a quarter of the time that was waited so far, within two bounds, with jitter. So a short outage
 * ends soon, and many clients do not return in step after a long one. Thread-safe.
 */
public final class RetryBackoff {
    private static final Duration SHORTEST = Duration.ofMillis(150);

    private final Duration longest;
    private final DoubleSupplier jitter;
    private long waited;

    public RetryBackoff(Duration longest, DoubleSupplier jitter) {
        this.longest = longest;
        this.jitter = jitter;
    }

    public synchronized Duration next() {
        long nanos = Math.min(longest.toNanos(), Math.max(SHORTEST.toNanos(), waited / 4));
        waited += nanos;
        return Duration.ofNanos((long) (nanos * (0.5 + jitter.getAsDouble())));
    }

    /** Begins with the shortest delay again. */
    public synchronized void reset() {
        waited = 0;
    }
}
