package io.unibus.gateway.operation;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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

    /** The number of all messages, once no further one counts. */
    @GuardedBy("this")
    private long total = Long.MAX_VALUE;

    private final CompletableFuture<Boolean> allConfirmed = new CompletableFuture<>();
    private volatile Optional<LongConsumer> confirm = Optional.empty();

    /** Sets what gets the number of messages that are done, which may come again or out of order. */
    void connect(LongConsumer confirm) {
        this.confirm = Optional.of(confirm);
        passOn();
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
        passOn();
    }

    /** Counts a last message that the program does not get, and returns the event that all are confirmed. */
    CompletableFuture<Boolean> skipLast() {
        synchronized (this) {
            total = items + skipped + 1;
        }
        skip();
        return allConfirmed;
    }

    /** Notes that the program has confirmed this many items in all. */
    void acknowledge(long count) {
        synchronized (this) {
            acknowledged = Math.max(acknowledged, Math.min(count, items));
        }
        passOn();
    }

    private void passOn() {
        confirm.ifPresent(receiver -> {
            long count = done();
            receiver.accept(count);
            if (isTotal(count)) {
                allConfirmed.complete(true);
            }
        });
    }

    private synchronized boolean isTotal(long count) {
        return count >= total;
    }

    private synchronized long done() {
        while (!marks.isEmpty() && marks.element().items() <= acknowledged) {
            skippedAndDone = marks.remove().skipped();
        }
        return acknowledged + skippedAndDone;
    }
}
