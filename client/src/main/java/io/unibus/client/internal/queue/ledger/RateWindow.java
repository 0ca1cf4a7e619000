package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.queue.record.StartLimit;
import java.util.ArrayDeque;
import java.util.Iterator;

/** The recent starts of a service or a tenant. Ends are rounded up, so that few entries cover a period and no period has too many. */
final class RateWindow {
    /** The most that two clocks differ which a node accepts, in milliseconds. */
    private static final long CLOCK_SPREAD = 60_000;

    record Entry(long end, long count) {}

    final ArrayDeque<Entry> entries = new ArrayDeque<>(1);
    private final int resolution;

    /** @param resolution the number of entries that cover a period */
    RateWindow(int resolution) {
        this.resolution = resolution;
    }

    /** Returns twice the entries that one period needs. Only takes with ever longer periods reach that. */
    static int maxEntries(int resolution) {
        return 2 * resolution;
    }

    void dropUncounted(StartLimit limit, long now) {
        if (limit.starts() > 0) {
            entries.removeIf(entry -> entry.end() <= now || isTooLate(entry.end(), limit, now));
        }
    }

    /** Returns how many jobs may start, once the entries that do not count are dropped. */
    long allowance(StartLimit limit) {
        return limit.starts() == 0
                ? Long.MAX_VALUE
                : limit.starts() - entries.stream().mapToLong(Entry::count).sum();
    }

    void add(StartLimit limit, int taken, long now) {
        if (limit.starts() == 0 || taken == 0) {
            return;
        }
        long end = endOf(limit, now);
        boolean joinsLast = !entries.isEmpty() && (lastEnd() >= end || entries.size() == maxEntries(resolution));
        Entry last = joinsLast ? entries.removeLast() : new Entry(end, 0);
        entries.add(new Entry(Math.max(end, last.end()), last.count() + taken));
    }

    private long endOf(StartLimit limit, long now) {
        long unit = limit.period() / resolution + 1;
        return (now + limit.period() + unit - 1) / unit * unit;
    }

    /** Returns whether an end stems from a longer period or a wrong clock. It could stop the service for years. */
    boolean isTooLate(long end, StartLimit limit, long now) {
        return end > endOf(limit, now + limit.period() + CLOCK_SPREAD);
    }

    /** Returns the end of the last entry, or 0. */
    long lastEnd() {
        return entries.isEmpty() ? 0 : entries.getLast().end();
    }

    /** Returns the time from which on a job may start. */
    long opensAt(StartLimit limit, long now) {
        long counted = 0;
        for (Iterator<Entry> newest = entries.descendingIterator(); limit.starts() > 0 && newest.hasNext(); ) {
            Entry entry = newest.next();
            counted += isTooLate(entry.end(), limit, now) ? 0 : entry.count();
            if (counted >= limit.starts()) {
                return entry.end();
            }
        }
        return 0;
    }
}
