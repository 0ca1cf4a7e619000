package io.unibus.client.internal.send;

import io.unibus.client.ClientException;
import io.unibus.client.MessageDroppedException;
import io.unibus.client.OutboxFullException;
import io.unibus.client.OverflowPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.frame.FrameBatch;
import io.unibus.protocol.frame.FrameMessage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The unsent messages of one room, in the order of publication. They are sealed only when they are sent, with the key
 * that is current then. Messages use space until they have their receipt. Thread-safe.
 */
public final class RoomOutbox {
    static final Duration BLOCK_LIMIT = Duration.ofSeconds(5);

    /** The memory that each message takes besides its bytes, roughly. */
    static final int OVERHEAD = 128;

    private final RoomId room;
    private final long maxBytes;
    private final OverflowPolicy overflow;
    private final ArrayDeque<PendingMessage> waiting = new ArrayDeque<>();

    /** The messages whose publishers wait for space. They get it in this order, so that a fast publisher starves no other. */
    private final ArrayDeque<Turn> blocked = new ArrayDeque<>();

    private long bytes;
    private Optional<ClientException> closed = Optional.empty();

    public RoomOutbox(RoomId room, long maxBytes, OverflowPolicy overflow) {
        this.room = room;
        this.maxBytes = maxBytes;
        this.overflow = overflow;
    }

    public RoomId room() {
        return room;
    }

    /**
     * Adds a message. An empty outbox accepts a message of any size.
     *
     * @throws OutboxFullException when there is no space for it, after 5 s with {@link OverflowPolicy#BLOCK}
     * @throws ClientException the reason with which the outbox was closed
     */
    public PendingMessage add(FrameMessage message) {
        return add(PendingMessage.of(message));
    }

    /** Adds a message that brings the future of its receipt, like {@link #add(FrameMessage)}. */
    public PendingMessage add(PendingMessage pending) {
        List<PendingMessage> dropped = new ArrayList<>();
        try {
            synchronized (this) {
                throwIfClosed();
                if (blocked.isEmpty() && hasSpaceFor(pending)) {
                    accept(pending);
                } else {
                    switch (overflow) {
                        case FAIL -> throw new OutboxFullException(room, maxBytes, "now");
                        case DROP_OLDEST -> replaceOldest(pending, dropped);
                        case BLOCK -> awaitTurn(pending);
                    }
                }
            }
        } finally {
            if (!dropped.isEmpty()) { // or each message would pay for an exception
                failDropped(dropped);
            }
        }
        return pending;
    }

    private void failDropped(List<PendingMessage> dropped) {
        MessageDroppedException reason =
                new MessageDroppedException(room, "newer messages have taken its place in the full outbox");
        dropped.forEach(oldest -> oldest.receipt().completeExceptionally(reason));
    }

    private boolean hasSpaceFor(PendingMessage message) {
        return bytes == 0 || bytes + sizeOf(message) <= maxBytes;
    }

    private static int sizeOf(PendingMessage message) {
        return message.length() + OVERHEAD;
    }

    private void accept(PendingMessage message) {
        bytes += sizeOf(message);
        waiting.add(message);
    }

    private void replaceOldest(PendingMessage message, List<PendingMessage> dropped) {
        while (!hasSpaceFor(message)) {
            PendingMessage oldest = waiting.poll();
            if (oldest == null) {
                throw new OutboxFullException(room, maxBytes, "with messages that are on their way");
            }
            bytes -= sizeOf(oldest);
            dropped.add(oldest);
        }
        accept(message);
    }

    /** Waits until a message is accepted. One that can wait no longer passes the others, if it fits. */
    private void awaitTurn(PendingMessage message) {
        Turn turn = new Turn(message);
        blocked.add(turn);
        String why = "for " + BLOCK_LIMIT.toSeconds() + " s";
        long deadline = System.nanoTime() + BLOCK_LIMIT.toNanos();
        try {
            while (closed.isEmpty() && blocked.contains(turn) && deadline - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            why = "and the thread that waited was interrupted";
        }
        if (blocked.remove(turn)) {
            throwIfClosed();
            acceptBlocked();
            if (!hasSpaceFor(message)) {
                throw new OutboxFullException(room, maxBytes, why);
            }
            accept(message);
        }
    }

    /** A place in the line. It equals only itself, since comparing messages could read their whole payloads. */
    private static final class Turn {
        final PendingMessage message;

        Turn(PendingMessage message) {
            this.message = message;
        }
    }

    /** Accepts messages on behalf of their publishers, so that later ones need not wait until those threads have woken. */
    private void acceptBlocked() {
        while (closed.isEmpty() && !blocked.isEmpty() && hasSpaceFor(blocked.element().message)) {
            accept(blocked.remove().message);
            notifyAll();
        }
    }

    private void throwIfClosed() {
        if (closed.isPresent()) {
            throw closed.get();
        }
    }

    /**
     * Removes the messages of the next frame, in the order in which they were published.
     *
     * @param several whether a frame can hold more than one
     * @return empty when none waits
     */
    public synchronized List<PendingMessage> take(boolean several) {
        List<PendingMessage> taken = new ArrayList<>();
        FrameBatch batch = new FrameBatch();
        for (PendingMessage next = waiting.peek(); next != null; next = waiting.peek()) {
            if ((!several && !taken.isEmpty()) || !batch.offer(next.message())) {
                break;
            }
            taken.add(waiting.remove());
        }
        return taken;
    }

    /** Frees the space of messages that were taken and need not be sent again. */
    public synchronized void release(List<PendingMessage> done) {
        for (PendingMessage message : done) {
            bytes -= sizeOf(message);
        }
        acceptBlocked();
    }

    /** Returns whether messages wait for a frame. */
    synchronized boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    synchronized boolean isHalfFull() {
        return bytes >= maxBytes / 2;
    }

    public synchronized boolean isEmpty() {
        return bytes == 0 && waiting.isEmpty();
    }

    /** Refuses further messages, and fails the receipts of the waiting ones. */
    public void close(ClientException reason) {
        List<PendingMessage> left;
        synchronized (this) {
            if (closed.isPresent()) {
                return;
            }
            closed = Optional.of(reason);
            left = List.copyOf(waiting);
            waiting.clear();
            left.forEach(message -> bytes -= sizeOf(message));
            notifyAll();
        }
        left.forEach(message -> message.receipt().completeExceptionally(reason));
    }
}
