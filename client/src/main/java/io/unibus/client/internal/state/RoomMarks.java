package io.unibus.client.internal.state;

import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.ReplayMarks;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The frames that were received in a room up to some moment. Encoded as the position (8 bytes), followed by the replay
 * marks.
 *
 * @param position the position in the history up to which everything was received; 0 in a room without history
 */
public record RoomMarks(long position, ReplayMarks replays) {
    public byte[] encode() {
        byte[] marks = replays.encode();
        return ByteBuffer.allocate(Long.BYTES + marks.length)
                .putLong(position)
                .put(marks)
                .array();
    }

    /** @throws MalformedException when they are damaged */
    public static RoomMarks decode(byte[] bytes) {
        if (bytes.length < Long.BYTES) {
            throw new MalformedException("replay-marks", "they are truncated");
        }
        return new RoomMarks(
                ByteBuffer.wrap(bytes).getLong(),
                ReplayMarks.decode(Arrays.copyOfRange(bytes, Long.BYTES, bytes.length)));
    }
}
