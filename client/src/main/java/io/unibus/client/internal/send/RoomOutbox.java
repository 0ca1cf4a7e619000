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
        List<PendingMessage> dropped = new ArrayList<>();
        PendingMessage pending = PendingMessage.of(message);
        try {
            synchronized (this) {
                if (!hasSpace(sizeOf(pending))) {
                    makeSpace(sizeOf(pending), dropped);
                }
                throwIfClosed();
                bytes += sizeOf(pending);
                waiting.add(pending);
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

    private boolean hasSpace(int length) {
        return bytes == 0 || bytes + length <= maxBytes;
    }

    private void makeSpace(int length, List<PendingMessage> dropped) {
        long deadline = System.nanoTime() + BLOCK_LIMIT.toNanos();
        try {
            while (closed.isEmpty() && !hasSpace(length)) {
                switch (overflow) {
                    case FAIL -> throw new OutboxFullException(room, maxBytes, "now");
                    case DROP_OLDEST -> dropOldest(dropped);
                    case BLOCK -> wait(millisUntil(deadline));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new OutboxFullException(room, maxBytes, "and the thread that waited was interrupted");
        }
    }

    private static int sizeOf(PendingMessage message) {
        return message.length() + OVERHEAD;
    }

    private void dropOldest(List<PendingMessage> dropped) {
        PendingMessage oldest = waiting.poll();
        if (oldest == null) {
            throw new OutboxFullException(room, maxBytes, "with messages that are on their way");
        }
        bytes -= sizeOf(oldest);
        dropped.add(oldest);
    }

    private long millisUntil(long deadline) {
        long millis = (deadline - System.nanoTime()) / 1_000_000;
        if (millis <= 0) {
            throw new OutboxFullException(room, maxBytes, "for " + BLOCK_LIMIT.toSeconds() + " s");
        }
        return millis;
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
        notifyAll();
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
