package io.unibus.client.internal.queue.output;

import io.unibus.client.internal.queue.log.LeaseClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;

/** The latest parts of one run. Guarded by its {@link OutputStore}. */
final class OutputBuffer {
    final RunKey run;
    long endedAt = LeaseClock.NEVER;
    private Deque<EmittedPart> parts = new ArrayDeque<>(1);
    private long dropped;
    private int weight;

    OutputBuffer(RunKey run) {
        this.run = run;
    }

    int weight() {
        return weight;
    }

    void add(EmittedPart part) {
        parts.add(part);
        weight += part.weight();
    }

    /** Drops the oldest part, and returns its weight. */
    int drop() {
        int freed = parts.remove().weight();
        weight -= freed;
        dropped++;
        if (parts.isEmpty()) {
            parts = new ArrayDeque<>(1); // a deque never shrinks
        }
        return freed;
    }

    OutputPage pageFor(OutputQuery query) {
        long first = Math.max(dropped, query.offset());
        long end = dropped + parts.size();
        Deque<EmittedPart> unread = new ArrayDeque<>();
        for (Iterator<EmittedPart> newest = parts.descendingIterator(); unread.size() < end - first; ) {
            unread.addFirst(newest.next());
        }
        List<EmittedPart> page = new ArrayList<>();
        int space = OutputPage.MAX_WEIGHT;
        while (!unread.isEmpty() && unread.element().weight() <= space) {
            space -= unread.element().weight();
            page.add(unread.remove());
        }
        return new OutputPage(true, first, unread.isEmpty() && (query.isOver() || endedAt != LeaseClock.NEVER), page);
    }
}
