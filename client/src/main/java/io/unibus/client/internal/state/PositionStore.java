package io.unibus.client.internal.state;

import java.util.Optional;

/**
 * Stores the position of the last message that was handled under a name, and which frames were received before it. Used
 * by one thread at a time.
 */
public interface PositionStore extends AutoCloseable {
    /** The greatest length of an anchor. */
    int MAX_ANCHOR_BYTES = 64;

    /** Returns the stored position; empty when there is none yet. */
    Optional<MessagePosition> read();

    /** Replaces the stored position. */
    void write(MessagePosition position);

    /** Returns the marks that were stored last; they may belong to an earlier position. */
    Optional<RoomMarks> marks();

    /** Replaces the stored marks by those of the stored position. */
    void writeMarks(RoomMarks received);

    /** Returns the anchor that was stored last; empty when there is none, or it is empty or damaged. */
    Optional<byte[]> anchor();

    /**
     * Replaces the anchor, by which a reader recognizes the history that its position belongs to.
     *
     * @param anchor at most {@value #MAX_ANCHOR_BYTES} bytes
     */
    void writeAnchor(byte[] anchor);

    @Override
    void close();
}
