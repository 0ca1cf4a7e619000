package io.unibus.mcp.rooms;

import io.unibus.client.BusRoom;
import io.unibus.client.RoomMessage;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * A room that the server listens to from its first use on, so that nothing is missed between two reads. Thread-safe; it ends with
 * its client, or with the membership.
 */
final class OpenRoom {
    private final BusRoom room;
    private final MessageSource messages;
    private final Set<String> notices = new LinkedHashSet<>();

    /** Guards {@link #isListening}. Subscribing asks a node, for which the client's threads must not wait. */
    private final Object subscribing = new Object();

    private boolean isListening;
    private long changes;
    private Optional<RuntimeException> end = Optional.empty();

    OpenRoom(BusRoom room) {
        this.room = room;
        this.messages = room.info().policy().history().isPresent()
                ? new StoredMessages(room, InstantSource.system())
                : new BufferedMessages();
    }

    /** Subscribes, unless that is done. */
    void listen() {
        synchronized (subscribing) {
            if (!isListening) {
                room.subscribe(this::arrived);
                isListening = true;
            }
        }
    }

    private void arrived(RoomMessage message) {
        if (messages instanceof BufferedMessages buffer) {
            buffer.add(ShownMessage.of(message));
        }
        synchronized (this) {
            changes++;
            notifyAll();
        }
    }

    BusRoom bus() {
        return room;
    }

    MessageSource messages() {
        return messages;
    }

    /** Returns a number that grows with each message. */
    synchronized long changes() {
        return changes;
    }

    /** Waits until {@link #changes} has another value, or for a time. Throws the reason when the room ends instead. */
    synchronized void awaitChange(long seen, Duration limit) throws InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        for (long left = limit.toNanos(); changes == seen && left > 0; left = deadline - System.nanoTime()) {
            if (end.isPresent()) {
                throw end.get();
            }
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
    }

    /** Keeps a notice for the next read. It is one of a few constant sentences, which bounds their number. */
    synchronized void note(String notice) {
        notices.add(notice);
    }

    synchronized List<String> takeNotices() {
        List<String> taken = List.copyOf(notices);
        notices.clear();
        return taken;
    }

    synchronized boolean hasEnded() {
        return end.isPresent();
    }

    synchronized void end(RuntimeException reason) {
        end = Optional.of(reason);
        notifyAll();
    }
}
