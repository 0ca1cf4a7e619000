package io.unibus.gateway.session;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the requests that have shared the gateway with many others. A request that stays open for long counts once, and makes no
 * other count. Thread-safe.
 */
public final class RequestOverlap {
    /** The number of requests that must begin while one is open. A lone call or job does not reach it. */
    private static final int MANY = 8;

    private final AtomicLong begun = new AtomicLong();
    private final AtomicLong overlapped = new AtomicLong();

    /** Returns the number of a new request. */
    long begin() {
        return begun.incrementAndGet();
    }

    void end(long number) {
        if (begun.get() - number >= MANY) {
            overlapped.incrementAndGet();
        }
    }

    public long count() {
        return overlapped.get();
    }
}
