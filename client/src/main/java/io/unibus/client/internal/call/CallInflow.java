package io.unibus.client.internal.call;

import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.message.CallId;
import io.unibus.protocol.message.CallMessage;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/**
 * The parts that one side of a call has received in order, until its program takes them. It holds no more than the window, which grows
 * while the program keeps up with the line, and shrinks again when it falls behind.
 */
final class CallInflow {
    /** The memory that a part takes besides its bytes, roughly. */
    static final int PART_OVERHEAD = 128;

    /** The share of the window after which a sender is told at once what was taken. */
    private static final int REPORT_SHARE = 4;

    /** The first bytes say nothing about a program's pace, since they often only fill its buffers. */
    private static final int BYTES_BEFORE_GROWTH = 4 * CallOutflow.WINDOW_BYTES;

    private final ArrayDeque<CallMessage.Part> waiting = new ArrayDeque<>();
    private MessageType firstType = MessageType.BYTES;
    private long received;
    private long receivedBytes;
    private long takenParts;
    private long takenBytes;
    private long reportedParts;
    private long reportedBytes;
    private long growth;
    private boolean hasEnded;
    private boolean copiesAll;

    /** Lets no part keep its frame in memory, so that {@link #heldBytes} is all that it holds. */
    void copyAll() {
        copiesAll = true;
    }

    long heldBytes() {
        return receivedBytes - takenBytes + (long) waiting.size() * PART_OVERHEAD;
    }

    /** Returns the bytes that it holds only because the window has grown. */
    long borrowedBytes() {
        return Math.max(0, receivedBytes - takenBytes - CallOutflow.WINDOW_BYTES);
    }

    /** Accepts a part if it is the next one and within the window, and returns whether it did. */
    @SuppressWarnings("ByteBufferBackingArray") // only its length counts
    boolean accept(CallMessage.Part part, boolean mayBorrow) {
        ByteBuffer bytes = part.bytes();
        if (!isNext(part.number())
                || waiting.size() >= CallOutflow.WINDOW_PARTS
                || receivedBytes + bytes.remaining() - takenBytes
                        > CallOutflow.WINDOW_BYTES + (mayBorrow ? growth : 0)) {
            return false;
        }
        received++;
        firstType = received == 1 ? part.type() : firstType;
        receivedBytes += bytes.remaining();
        // A small part must not keep a large frame in memory.
        boolean isSmall = bytes.remaining() + PART_OVERHEAD < bytes.array().length / 4;
        waiting.add(isSmall || copiesAll ? withCopy(part) : part);
        return true;
    }

    private static CallMessage.Part withCopy(CallMessage.Part part) {
        ByteBuffer copy =
                ByteBuffer.allocate(part.bytes().remaining()).put(part.bytes()).flip();
        return new CallMessage.Part(part.call(), part.number(), part.type(), part.isContinued(), copy);
    }

    /** Accepts the end if no part before it is missing, and returns whether it did. */
    boolean accept(CallMessage.End end) {
        if (!isNext(end.number())) {
            return false;
        }
        received++;
        hasEnded = true;
        return true;
    }

    private boolean isNext(long number) {
        return !hasEnded && number == received + 1;
    }

    MessageType firstType() {
        return firstType;
    }

    long received() {
        return received;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    boolean wasRead() {
        return takenParts > 0;
    }

    CallMessage.Part take() {
        CallMessage.Part part = waiting.remove();
        takenParts++;
        takenBytes += part.bytes().remaining();
        adaptWindow(part.bytes().remaining());
        return part;
    }

    /** Shrinks the window by less than was taken, so that all that the sender was allowed to send still fits. */
    private void adaptWindow(int taken) {
        long unread = receivedBytes - takenBytes;
        if (unread < CallOutflow.WINDOW_BYTES / 2 && takenBytes > BYTES_BEFORE_GROWTH) {
            growth = Math.min(CallOutflow.MAX_WINDOW_GROWTH, growth + taken);
        } else if (unread > (CallOutflow.WINDOW_BYTES + growth) / 2) {
            growth = Math.max(0, growth - taken / 2);
        }
    }

    /** Returns whether so much was taken since the last acknowledgement that the sender may be waiting for it. */
    boolean isReportUrgent() {
        return takenParts - reportedParts >= CallOutflow.WINDOW_PARTS / REPORT_SHARE
                || takenBytes - reportedBytes >= CallOutflow.WINDOW_BYTES / REPORT_SHARE;
    }

    /** Returns the bytes beyond the usual window that it could use. */
    long wantedGrowth() {
        return hasEnded ? 0 : growth;
    }

    CallMessage.Ack acknowledge(CallId call, long offeredGrowth) {
        reportedParts = takenParts;
        reportedBytes = takenBytes;
        return new CallMessage.Ack(call, received, takenParts, takenBytes, offeredGrowth);
    }
}
