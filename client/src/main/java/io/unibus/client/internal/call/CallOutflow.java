package io.unibus.client.internal.call;

import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.message.CallId;
import io.unibus.protocol.message.CallMessage;
import io.unibus.protocol.message.MessageLimits;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The parts and the end that one side of a call sends: numbered, held back by the window, and kept until they are acknowledged. */
final class CallOutflow {
    /** A sender is at most this far ahead of what the other program has taken, unless the receiver lets the window grow. */
    static final int WINDOW_BYTES = 1 << 20;

    static final int MAX_WINDOW_GROWTH = 7 << 20;

    static final int WINDOW_PARTS = 1_024;

    private sealed interface Item {}

    /** @param bytesThrough the length of this part and all before it */
    private record PartItem(MessageType type, boolean isContinued, ByteBuffer bytes, long bytesThrough)
            implements Item {}

    private record EndItem(String code, String text) implements Item {}

    private final List<Item> items = new ArrayList<>();
    /** The number of items that were dropped from the head of the list. */
    private long dropped;
    /** Acknowledged items are kept while all together have no more bytes than this, so that another worker can get them. */
    private long keptBytes = -1;

    private long bytes;
    private long sent;
    private long highestSent;
    private long acknowledged;
    private long takenParts;
    private long takenBytes;
    private long droppedBytes;
    private long window = WINDOW_BYTES;
    private long largestWindow = WINDOW_BYTES;
    private boolean hasEnded;

    /** Cuts bytes into pieces that each fit into a part, without a copy. No bytes are one piece. */
    static List<ByteBuffer> pieces(ByteBuffer bytes) {
        List<ByteBuffer> pieces = new ArrayList<>();
        do {
            int length = Math.min(bytes.remaining(), MessageLimits.MAX_PART_BYTES);
            pieces.add(bytes.slice(bytes.position(), length));
            bytes.position(bytes.position() + length);
        } while (bytes.hasRemaining());
        return pieces;
    }

    /** Keeps what was added so far, and up to a window more, for {@link #restart}. */
    void keepForRestart() {
        keptBytes = bytes + WINDOW_BYTES;
    }

    private long count() {
        return dropped + items.size();
    }

    /** Returns the bytes that the other program has not taken. */
    long bytesAhead() {
        return bytes - takenBytes;
    }

    /** @param mayBorrow whether it may hold more than the usual window, as far as that is on the line */
    boolean hasSpace(int length, boolean mayBorrow) {
        return count() - takenParts < WINDOW_PARTS
                && bytes + length - takenBytes <= window
                && bytes + length - (mayBorrow ? sentBytes() : acknowledgedBytes()) <= WINDOW_BYTES;
    }

    /** Returns the bytes that it holds only because the window has grown. */
    long borrowedBytes() {
        return Math.max(0, Math.min(bytes - acknowledgedBytes(), largestWindow) - WINDOW_BYTES);
    }

    long sentBytes() {
        return bytesThrough(sent);
    }

    long acknowledgedBytes() {
        return bytesThrough(acknowledged);
    }

    private long bytesThrough(long number) {
        if (number == dropped) {
            return droppedBytes;
        }
        return items.get((int) (number - dropped - 1)) instanceof PartItem part ? part.bytesThrough() : bytes;
    }

    /** Adds a part, also beyond the window. */
    void add(MessageType type, boolean isContinued, ByteBuffer part) {
        bytes += part.remaining();
        items.add(new PartItem(type, isContinued, part, bytes));
    }

    void end(String code, String text) {
        if (!hasEnded) {
            hasEnded = true;
            items.add(new EndItem(code, text));
        }
    }

    boolean hasEnded() {
        return hasEnded;
    }

    /** Returns whether the window lets the next item go. */
    boolean hasNext() {
        return sent < count()
                && (!(items.get((int) (sent - dropped)) instanceof PartItem part)
                        || (sent - takenParts < WINDOW_PARTS && part.bytesThrough() - takenBytes <= window));
    }

    int nextLength() {
        return (int) (bytesThrough(sent + 1) - sentBytes());
    }

    CallMessage next(CallId call) {
        Item item = items.get((int) (sent++ - dropped));
        highestSent = Math.max(highestSent, sent);
        if (item instanceof PartItem part) {
            return new CallMessage.Part(call, sent, part.type(), part.isContinued(), part.bytes());
        }
        EndItem end = (EndItem) item;
        return new CallMessage.End(call, sent, end.code(), end.text());
    }

    long sent() {
        return sent;
    }

    /** Returns the number of items that were sent, and are not known to have arrived. */
    long unacknowledged() {
        return sent - acknowledged;
    }

    /** Takes up an offered growth only while the window is the limit, because most of it is on the line. */
    private void adaptWindow(CallMessage.Ack ack) {
        boolean isLimit = sentBytes() - acknowledgedBytes() >= window / 2;
        long taken = Math.max(0, Math.min(ack.takenBytes(), bytes) - takenBytes);
        window = Math.min(
                isLimit ? window + taken : window, WINDOW_BYTES + Math.min(ack.windowGrowth(), MAX_WINDOW_GROWTH));
        largestWindow = Math.max(largestWindow, window);
    }

    /** Returns whether the acknowledgement tells anything new. */
    boolean acknowledge(CallMessage.Ack ack) {
        long received = Math.min(ack.received(), highestSent);
        boolean isNews = received > acknowledged || ack.takenParts() > takenParts;
        adaptWindow(ack);
        acknowledged = Math.max(acknowledged, received);
        sent = Math.max(sent, acknowledged);
        takenParts = Math.max(takenParts, Math.min(ack.takenParts(), acknowledged));
        takenBytes = Math.max(takenBytes, Math.min(ack.takenBytes(), bytes));
        if (bytes > keptBytes || count() > WINDOW_PARTS) {
            droppedBytes = acknowledgedBytes();
            items.subList(0, (int) (acknowledged - dropped)).clear();
            dropped = acknowledged;
        }
        return isNews;
    }

    boolean isAcknowledged() {
        return acknowledged == count();
    }

    /** Returns the memory that it holds, roughly. */
    long heldBytes() {
        long held = 0;
        for (Item item : items) {
            held += CallInflow.PART_OVERHEAD
                    + (item instanceof PartItem part ? part.bytes().remaining() : 0);
        }
        return held;
    }

    /** Sends again what is not acknowledged. */
    void rewind() {
        sent = acknowledged;
    }

    boolean canRestart() {
        return dropped == 0;
    }

    /** Sends everything again, to another worker. */
    void restart() {
        sent = 0;
        highestSent = 0;
        acknowledged = 0;
        takenParts = 0;
        takenBytes = 0;
        window = WINDOW_BYTES;
    }
}
