package io.unibus.client.internal.http;

import io.unibus.client.UnexpectedAnswerException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * One page of a room's history. Encoded as consecutive records of a position and a time in milliseconds (8 bytes each),
 * the length of the message id (2) and the id in ASCII, the length of the frame (4) and the frame; numbers are big
 * endian.
 *
 * @param frames in ascending order of their positions; frames that this member may not read are left out
 * @param through the last position that the page covers; greater than that of its last frame when this member may not
 *     read what follows it
 * @param first the position of the oldest frame that the history still has; at most 1 if none has expired
 * @param last the last position of the whole history at the time of the request
 * @param lost positions that the page covers, or that lie directly before the oldest frame
 */
public record HistoryPage(
        List<StoredFrame> frames,
        long through,
        long first,
        long last,
        HistoryStorage storage,
        LostPositions lost,
        PageStamp stamp) {
    public HistoryPage {
        frames = List.copyOf(frames);
    }

    public HistoryPage(List<StoredFrame> frames, long through, long first, long last) {
        this(frames, through, first, last, HistoryStorage.OWN_STREAM, LostPositions.NONE, PageStamp.NONE);
    }

    public HistoryPage with(HistoryStorage other) {
        return new HistoryPage(frames, through, first, last, other, lost, stamp);
    }

    public HistoryPage with(LostPositions other) {
        return new HistoryPage(frames, through, first, last, storage, other, stamp);
    }

    public HistoryPage with(PageStamp other) {
        return new HistoryPage(frames, through, first, last, storage, lost, other);
    }

    /**
     * Parses the records.
     *
     * @param after the requested start: all positions must be greater
     * @param through the value of the header {@code Unibus-Through-Sequence}
     * @param first the value of the header {@code Unibus-First-Sequence}
     * @param last the value of the header {@code Unibus-Last-Sequence}
     * @throws UnexpectedAnswerException when they have another form, or are out of order
     */
    public static HistoryPage parse(byte[] records, long after, long through, long first, long last) {
        List<StoredFrame> frames = new ArrayList<>();
        ByteBuffer rest = ByteBuffer.wrap(records);
        long before = after;
        try {
            while (rest.hasRemaining()) {
                long position = rest.getLong();
                if (position <= before) {
                    throw unexpected("position " + position + " follows " + before, null);
                }
                Instant time = Instant.ofEpochMilli(rest.getLong());
                String id = new String(
                        take(rest, Short.toUnsignedInt(rest.getShort()), StoredFrame.MAX_ID_LENGTH),
                        StandardCharsets.US_ASCII);
                frames.add(new StoredFrame(position, time, id, take(rest, rest.getInt(), rest.remaining())));
                before = position;
            }
        } catch (BufferUnderflowException e) {
            throw unexpected("it ends within a record", e);
        }
        long read = frames.isEmpty() ? 0 : before;
        return new HistoryPage(frames, Math.max(through, read), first, Math.max(last, read));
    }

    /** Returns the position before the oldest frame that the history still has. */
    public long beginning() {
        return Math.max(0, Math.min(first - 1, last));
    }

    /** Returns whether the history continues after this page. */
    public boolean hasMore() {
        return through < last;
    }

    private static byte[] take(ByteBuffer from, int length, int maxLength) {
        if (length < 0 || length > maxLength) {
            throw unexpected("a length of " + length, null);
        }
        byte[] taken = new byte[length];
        from.get(taken);
        return taken;
    }

    private static UnexpectedAnswerException unexpected(
            String what, @org.jspecify.annotations.Nullable Throwable cause) {
        String message = "this version cannot read the node's history (" + what
                + "): is this a unibus node of the same version?";
        return cause == null
                ? new UnexpectedAnswerException(message, new IllegalArgumentException(what))
                : new UnexpectedAnswerException(message, cause);
    }
}
