package io.unibus.gateway.operation;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.function.LongConsumer;

/**
 * Turns a program's acknowledgements of items into confirmations of messages, of which some are skipped. A skipped one is confirmed
 * together with the item before it, so that a saved position moves although no item follows. Thread-safe.
 */
final class Confirmations {
    /** The most marks for a program that reads on and confirms nothing. Beyond it, a position can stay some messages behind. */
    private static final int MAX_MARKS = 4_096;

    /** The number of all messages that were skipped before the item that follows so many items. */
    private record Mark(long items, long skipped) {}

    @GuardedBy("this")
    private final ArrayDeque<Mark> marks = new ArrayDeque<>(0);

    @GuardedBy("this")
    private long items;

    @GuardedBy("this")
    private long skipped;

    @GuardedBy("this")
    private long skippedAndDone;

    @GuardedBy("this")
    private long acknowledged;

    private volatile LongConsumer confirm = count -> {};

    /** Sets what gets the number of messages that are done, which may come again or out of order. */
    void connect(LongConsumer confirm) {
        this.confirm = confirm;
        confirm.accept(done());
    }

    /** Counts a message that becomes the next item. */
    synchronized void addItem() {
        items++;
    }

    /** Counts a message that the program does not get. */
    void skip() {
        synchronized (this) {
            if (marks.size() == MAX_MARKS
                    || (!marks.isEmpty() && marks.getLast().items() == items)) {
                marks.removeLast();
            }
            marks.add(new Mark(items, ++skipped));
        }
        confirm.accept(done());
    }

    /** Notes that the program has confirmed this many items in all. */
    void acknowledge(long count) {
        synchronized (this) {
            acknowledged = Math.max(acknowledged, Math.min(count, items));
        }
        confirm.accept(done());
    }

    private synchronized long done() {
        while (!marks.isEmpty() && marks.element().items() <= acknowledged) {
            skippedAndDone = marks.remove().skipped();
        }
        return acknowledged + skippedAndDone;
    }
}
