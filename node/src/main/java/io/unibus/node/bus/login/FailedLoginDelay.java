package io.unibus.node.bus.login;

import io.unibus.node.control.MinuteCounter;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Decides how long the refusal of a login is delayed. After {@value #FREE} failed logins from one address within a
 * minute, each further one is. A delayed login takes memory of the server, so at most {@value #MAX_WAITING} are
 * delayed at a time. Thread-safe.
 */
public final class FailedLoginDelay {
    static final int FREE = 10;
    static final int MAX_WAITING = 100;
    static final Duration DELAY = Duration.ofSeconds(1);

    private final MinuteCounter failures;
    private final AtomicInteger waiting = new AtomicInteger();

    public FailedLoginDelay(LongSupplier nanoTime) {
        this.failures = new MinuteCounter(nanoTime);
    }

    /**
     * Counts a failed login, and returns the delay of its answer in milliseconds. If that is not 0, {@link #answered}
     * must be called after the answer.
     */
    public long afterFailure(String address) {
        if (failures.count(address) < FREE || waiting.get() >= MAX_WAITING) {
            return 0;
        }
        waiting.incrementAndGet();
        return DELAY.toMillis();
    }

    /** Ends one delay. */
    public void answered() {
        waiting.decrementAndGet();
    }
}
