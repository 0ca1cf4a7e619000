package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.queue.record.QueueRecord;
import java.util.ArrayDeque;
import java.util.Iterator;

/** The recent starts of a service. Ends are rounded up, so that about 64 entries cover a period and no period has too many. */
final class RateWindow {
    private static final int RESOLUTION = 64;

    /** Twice what one period needs. Only takes with ever longer periods reach it. */
    static final int MAX_ENTRIES = 2 * RESOLUTION;

    /** The most that two clocks differ which a node accepts, in milliseconds. */
    private static final long CLOCK_SPREAD = 60_000;

    record Entry(long end, long count) {}

    final ArrayDeque<Entry> entries = new ArrayDeque<>();

    /** Drops the entries that do not count, and returns how many jobs a take may get. */
    long allowance(QueueRecord.Take take, long now) {
        if (take.starts() == 0) {
            return take.slots();
        }
        entries.removeIf(entry -> entry.end() <= now || isTooLate(entry, take, now));
        return Math.min(take.slots(), take.starts() - total());
    }

    void add(QueueRecord.Take take, int taken, long now) {
        if (take.starts() == 0 || taken == 0) {
            return;
        }
        long end = endOf(take, now);
        boolean joinsLast = !entries.isEmpty() && (lastEnd() >= end || entries.size() == MAX_ENTRIES);
        Entry last = joinsLast ? entries.removeLast() : new Entry(end, 0);
        entries.add(new Entry(Math.max(end, last.end()), last.count() + taken));
    }

    private static long endOf(QueueRecord.Take take, long now) {
        long unit = take.period() / RESOLUTION + 1;
        return (now + take.period() + unit - 1) / unit * unit;
    }

    /** Returns whether an entry stems from a longer period or a wrong clock. It could stop the service for years. */
    private static boolean isTooLate(Entry entry, QueueRecord.Take take, long now) {
        return entry.end() > endOf(take, now + take.period() + CLOCK_SPREAD);
    }

    /** Returns the end of the last entry, or 0. */
    long lastEnd() {
        return entries.isEmpty() ? 0 : entries.getLast().end();
    }

    /** Returns the time from which on a take may get a job. */
    long opensAt(QueueRecord.Take take, long now) {
        long counted = 0;
        for (Iterator<Entry> newest = entries.descendingIterator(); take.starts() > 0 && newest.hasNext(); ) {
            Entry entry = newest.next();
            counted += isTooLate(entry, take, now) ? 0 : entry.count();
            if (counted >= take.starts()) {
                return entry.end();
            }
        }
        return 0;
    }

    private long total() {
        return entries.stream().mapToLong(Entry::count).sum();
    }
}
