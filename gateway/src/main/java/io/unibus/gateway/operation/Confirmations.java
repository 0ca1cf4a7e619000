package io.unibus.gateway.operation;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.function.LongConsumer;

/**
 * Turns a program's acknowledgements of items into confirmations of messages, of which some are skipped. A skipped one is confirmed
 * together with the item before it, so that a saved position moves although no item follows. Thread-safe.
 */
final class Confirmations {
    /** For each item that is not acknowledged, the number of messages before it. */
    @GuardedBy("this")
    private final ArrayDeque<Long> open = new ArrayDeque<>(0);

    @GuardedBy("this")
    private long messages;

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
        open.add(messages++);
    }

    /** Counts a message that the program does not get. */
    void skip() {
        synchronized (this) {
            messages++;
        }
        confirm.accept(done());
    }

    /** Notes that the program has taken this many items in all. */
    void acknowledge(long items) {
        synchronized (this) {
            for (; acknowledged < items && !open.isEmpty(); acknowledged++) {
                open.remove();
            }
        }
        confirm.accept(done());
    }

    private synchronized long done() {
        return open.isEmpty() ? messages : open.element();
    }
}
