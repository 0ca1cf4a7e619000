package io.unibus.cli.peer;

import io.unibus.client.BusRoom;
import io.unibus.client.From;
import io.unibus.client.MessageLoss;
import io.unibus.client.RoomMessage;
import io.unibus.client.RoomSubscription;
import io.unibus.protocol.frame.MessageType;
import java.io.PrintStream;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Prints the messages of any number of rooms, one at a time, until the first reason to end. A message that is not printed does not
 * move a saved position. Thread-safe.
 */
final class MessagePrinter {
    /** The reasons to end, other than a failure. */
    enum End {
        DONE,
        TIMED_OUT,
        OUTPUT_CLOSED
    }

    private static final MessageType QUEUE_RECORDS = new MessageType("unibus/queue");

    private final PrintStream out;
    private final OutputFormat format;
    private final long count;
    private final CompletableFuture<End> end;
    private volatile long printed;

    /**
     * @param count the number of messages after which it is done
     * @param end completed by whoever first has a reason to end
     */
    MessagePrinter(PrintStream out, OutputFormat format, long count, CompletableFuture<End> end) {
        this.out = out;
        this.format = format;
        this.count = count;
        this.end = end;
    }

    /** Prints a message, unless printing has ended. Returns whether the output has taken it. */
    synchronized boolean print(BusRoom room, RoomMessage message) {
        if (end.isDone()) {
            return false;
        }
        if (!isShown(message)) {
            return true;
        }
        out.writeBytes(format.render(room.subject(), message));
        if (out.checkError()) {
            outputClosed();
            return false;
        }
        printed = printed + 1;
        if (printed == count) {
            end.complete(End.DONE);
        }
        return true;
    }

    /** Returns false for the records of a queue, which are neither printed nor counted. */
    static boolean isShown(RoomMessage message) {
        return !message.type().equals(QUEUE_RECORDS);
    }

    /** Ends printing. Waits for a message that is being printed, which may be the last one that was asked for. */
    synchronized void outputClosed() {
        end.complete(End.OUTPUT_CLOSED);
    }

    long printed() {
        return printed;
    }

    /** Returns how many more messages it prints at most. */
    long remaining() {
        return count - printed;
    }

    /** Subscribes a handler until it returns false for a message, which the next reader of a saved position gets again. */
    static void subscribeWhile(BusRoom room, From from, Predicate<RoomMessage> handler, Consumer<MessageLoss> onLoss) {
        CompletableFuture<RoomSubscription> subscription = new CompletableFuture<>();
        subscription.complete(room.subscribe(
                from,
                message -> {
                    if (!handler.test(message)) {
                        subscription
                                .join()
                                .close(); // before the handler returns, or the message would count as handled
                    }
                },
                onLoss));
    }
}
