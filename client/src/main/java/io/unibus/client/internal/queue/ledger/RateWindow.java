package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.queue.record.QueueRecord;
import java.util.ArrayDeque;
import java.util.Iterator;

/** The recent starts of a service. Ends are rounded up, so that about 64 entries cover a period and no period has too many. */
final class RateWindow {
    private static final int RESOLUTION = 64;

    record Entry(long end, long count) {}

    final ArrayDeque<Entry> entries = new ArrayDeque<>();

    /** Drops the entries that have ended, and returns how many jobs a take may get. */
    long allowance(QueueRecord.Take take, long now) {
        if (take.starts() == 0) {
            return take.slots();
        }
        entries.removeIf(entry -> entry.end() <= now);
        return Math.min(take.slots(), take.starts() - total());
    }

    void add(QueueRecord.Take take, int taken, long now) {
        if (take.starts() == 0 || taken == 0) {
            return;
        }
        long unit = take.period() / RESOLUTION + 1;
        long end = (now + take.period() + unit - 1) / unit * unit;
        Entry last = lastsBeyond(end - 1) ? entries.removeLast() : new Entry(end, 0);
        entries.add(new Entry(last.end(), last.count() + taken));
    }

    boolean lastsBeyond(long time) {
        return !entries.isEmpty() && entries.getLast().end() > time;
    }

    /** Returns the time from which on a take may get a job. */
    long opensAt(QueueRecord.Take take) {
        long time = 0;
        long left = take.starts() == 0 ? -1 : total();
        for (Iterator<Entry> oldest = entries.iterator(); left >= take.starts() && oldest.hasNext(); ) {
            Entry entry = oldest.next();
            time = entry.end();
            left -= entry.count();
        }
        return time;
    }

    private long total() {
        return entries.stream().mapToLong(Entry::count).sum();
    }
}
