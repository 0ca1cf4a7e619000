package io.unibus.cli.peer;

import io.unibus.cli.options.StartPosition;
import io.unibus.client.BusRoom;
import io.unibus.client.From;
import io.unibus.client.MessageHistory;
import io.unibus.client.MessageLoss;
import io.unibus.client.RoomMessage;
import io.unibus.gateway.thread.DaemonThreads;
import java.time.Duration;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Prints what the histories of rooms hold now, room by room, on a thread of its own. Closed by its creator. */
final class BacklogReader implements AutoCloseable {
    private static final Duration EXPIRY_CHECK_INTERVAL = Duration.ofSeconds(5);
    private static final Duration POSITION_CHECK_INTERVAL = Duration.ofMillis(200);
    private static final int POSITION_CHECKS = 50;
    private static final Comparator<RoomMessage> STORED_ORDER =
            Comparator.comparingLong(BacklogReader::position).thenComparingInt(RoomMessage::index);

    private final List<BusRoom> rooms;
    private final StartPosition start;
    private final MessagePrinter printer;
    private final CompletableFuture<MessagePrinter.End> end;
    private final Consumer<MessageLoss> onLoss;
    private final Thread thread = DaemonThreads.named("listen-backlog").newThread(this::read);

    /** @param end completed after the last message, or with the failure */
    BacklogReader(
            List<BusRoom> rooms,
            StartPosition start,
            MessagePrinter printer,
            CompletableFuture<MessagePrinter.End> end,
            Consumer<MessageLoss> onLoss) {
        this.rooms = rooms;
        this.start = start;
        this.printer = printer;
        this.end = end;
        this.onLoss = onLoss;
    }

    void start() {
        thread.start(); // a daemon: it may be blocked in a write
    }

    private void read() {
        try {
            for (BusRoom room : rooms) {
                if (start.isSaved()) {
                    printAndSave(room);
                } else {
                    print(room);
                }
            }
            end.complete(MessagePrinter.End.DONE);
        } catch (RuntimeException | Error e) {
            end.completeExceptionally(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void print(BusRoom room) {
        try (MessageHistory history = room.history(start.from())) {
            for (RoomMessage message : history) {
                if (!printer.print(room, message)) {
                    return;
                }
            }
        }
    }

    /** Reads twice: only a history has an end, and only a subscription saves its position, also that of a first start. */
    private void printAndSave(BusRoom room) throws InterruptedException {
        Optional<RoomMessage> last = lastToPrint(room);
        CountDownLatch reached = new CountDownLatch(1);
        MessagePrinter.subscribeWhile(
                room,
                start.from(),
                message -> {
                    int order = last.isEmpty() ? 1 : STORED_ORDER.compare(message, last.get());
                    boolean isPrinted = order <= 0 && printer.print(room, message);
                    if (order >= 0 || !isPrinted) {
                        reached.countDown();
                    }
                    return isPrinted;
                },
                onLoss);
        if (last.isEmpty()) {
            awaitSavedEnd(room, reached);
        }
        boolean isComing = last.isPresent();
        while (isComing && !reached.await(EXPIRY_CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
            isComing = hasMessageFrom(room, position(last.orElseThrow()));
        }
    }

    /**
     * Waits until the saved position has passed the frames that are lost or not for this member. If that takes too long, the next
     * run comes to them.
     */
    private void awaitSavedEnd(BusRoom room, CountDownLatch reached) throws InterruptedException {
        for (int tries = 0; tries < POSITION_CHECKS; tries++) {
            try (MessageHistory rest = room.history(start.from())) {
                if (rest.startPosition() == rest.endPosition()) {
                    return;
                }
            }
            if (reached.await(POSITION_CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                return;
            }
        }
    }

    private Optional<RoomMessage> lastToPrint(BusRoom room) {
        Optional<RoomMessage> last = Optional.empty();
        try (MessageHistory history = room.history(start.from())) {
            Iterator<RoomMessage> messages = history.iterator();
            long left = printer.remaining();
            while (left > 0 && messages.hasNext()) {
                last = Optional.of(messages.next());
                left -= MessagePrinter.isShown(last.get()) ? 1 : 0;
            }
        }
        return last;
    }

    private static boolean hasMessageFrom(BusRoom room, long position) {
        try (MessageHistory rest = room.history(From.after(position - 1))) {
            return rest.iterator().hasNext();
        }
    }

    private static long position(RoomMessage message) {
        return message.position().orElseThrow();
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
