package io.unibus.node.control;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Counts the events of each source within a minute that begins with its first event. At most {@value #MOST} sources
 * are counted at a time; further ones are ignored. Thread-safe.
 */
public final class MinuteCounter {
    /** The time after which the count of a source begins anew. */
    public static final Duration PERIOD = Duration.ofMinutes(1);

    static final int MOST = 10_000;

    private final LongSupplier nanoTime;
    private final Map<String, Count> counts = new HashMap<>();

    private record Count(long since, int events) {}

    public MinuteCounter(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Counts an event. Returns the number of earlier events of this source in the present minute. */
    public synchronized int count(String source) {
        long now = nanoTime.getAsLong();
        if (counts.size() >= MOST && !counts.containsKey(source)) {
            counts.values().removeIf(count -> isOver(count, now));
        }
        if (counts.size() >= MOST && !counts.containsKey(source)) {
            return 0;
        }
        Count count = counts.merge(
                source,
                new Count(now, 1),
                (old, one) -> isOver(old, now) ? one : new Count(old.since(), old.events() + 1));
        return count.events() - 1;
    }

    private static boolean isOver(Count count, long now) {
        return now - count.since() > PERIOD.toNanos();
    }
}
