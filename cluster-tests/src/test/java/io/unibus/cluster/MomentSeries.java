package io.unibus.cluster;

import java.time.Duration;
import java.util.Arrays;

/** Moments in their order, on the clock of {@link System#nanoTime}. Thread-safe. */
public final class MomentSeries {
    private long[] values = new long[1024];
    private int size;

    public synchronized void add(long value) {
        if (size == values.length) {
            values = Arrays.copyOf(values, 2 * size);
        }
        values[size++] = value;
    }

    public synchronized boolean hasAfter(long moment) {
        return size > 0 && values[size - 1] - moment > 0;
    }

    public synchronized int size() {
        return size;
    }

    /**
     * Returns the longest time between two consecutive moments that overlaps with the time from {@code begin} to
     * {@code end}.
     */
    public synchronized Duration longestGap(long begin, long end) {
        long longest = 0;
        long before = begin;
        for (int i = 0; i < size; i++) {
            if (values[i] - begin < 0) {
                before = values[i];
                continue;
            }
            longest = Math.max(longest, values[i] - before);
            before = values[i];
            if (values[i] - end >= 0) {
                return Duration.ofNanos(longest);
            }
        }
        return Duration.ofNanos(Math.max(longest, end - before));
    }
}
