package io.unibus.client.internal.http;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Shows that a long answer of a node fills the network, which can starve a connection to the bus for many seconds. Counts for
 * the whole process, since its clients share that network. Thread-safe.
 */
public final class SlowDownloads {
    private static final Duration SLOW = Duration.ofSeconds(2);
    private static final AtomicLong PARTS = new AtomicLong();

    private SlowDownloads() {}

    /** Notes that a part of a body has arrived, this long after the body began. */
    static void partArrived(Duration age) {
        if (age.compareTo(SLOW) > 0) {
            PARTS.incrementAndGet();
        }
    }

    /** Returns a number that grows while a slow download makes progress. */
    public static long progress() {
        return PARTS.get();
    }
}
