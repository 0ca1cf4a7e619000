package io.unibus.client.internal.state;

/**
 * The position of a message in a room's history.
 *
 * @param position of its frame
 * @param index among the messages of the frame, from 0
 */
public record MessagePosition(long position, int index) implements Comparable<MessagePosition> {
    private static final int LAST = Integer.MAX_VALUE;

    /** Returns the position after all messages of a frame. */
    public static MessagePosition endOf(long position) {
        return new MessagePosition(position, LAST);
    }

    /** Returns whether this is the position after all messages of a frame. */
    public boolean isEnd() {
        return index == LAST;
    }

    @Override
    public int compareTo(MessagePosition other) {
        int byPosition = Long.compare(position, other.position);
        return byPosition == 0 ? Integer.compare(index, other.index) : byPosition;
    }
}
