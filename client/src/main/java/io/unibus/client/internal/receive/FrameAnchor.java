package io.unibus.client.internal.receive;

import io.unibus.client.internal.http.StoredFrame;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Identifies the last frame that a reader has passed, so that it notices when the history has another one there. Encoded as a
 * version, 1, then position, time in milliseconds and checksum with 8 bytes each.
 *
 * @param storedAt by the node's clock. If the reader has passed the position without a frame, the time at which it did
 * @param checksum the CRC-32C of the frame's id and bytes. It guards against accidents; a node can hide frames in any case
 */
record FrameAnchor(long position, Instant storedAt, long checksum) {
    private static final byte VERSION = 1;
    private static final int LENGTH = 1 + 3 * Long.BYTES;
    private static final long NO_FRAME = -1;

    /** Returns the anchor of a position whose frame the history did not show at a time, as when it had expired. */
    static FrameAnchor withoutFrame(long position, Instant seenAt) {
        return new FrameAnchor(position, seenAt, NO_FRAME);
    }

    static FrameAnchor of(StoredFrame frame) {
        CRC32C checksum = new CRC32C();
        checksum.update(frame.messageId().getBytes(StandardCharsets.US_ASCII));
        checksum.update(frame.bytes());
        return new FrameAnchor(frame.position(), frame.storedAt(), checksum.getValue());
    }

    /** Returns empty for bytes of another form. */
    static Optional<FrameAnchor> decode(byte[] encoded) {
        ByteBuffer bytes = ByteBuffer.wrap(encoded);
        return encoded.length == LENGTH && bytes.get() == VERSION
                ? Optional.of(new FrameAnchor(bytes.getLong(), Instant.ofEpochMilli(bytes.getLong()), bytes.getLong()))
                : Optional.empty();
    }

    boolean hasFrame() {
        return checksum != NO_FRAME;
    }

    /** Returns whether the two have different frames at one position, or one has a frame that came after the other had passed it. */
    boolean contradicts(FrameAnchor other) {
        if (position != other.position || checksum == other.checksum) {
            return false;
        }
        if (hasFrame() && other.hasFrame()) {
            return true;
        }
        return hasFrame() ? storedAt.isAfter(other.storedAt) : other.storedAt.isAfter(storedAt);
    }

    byte[] encode() {
        return ByteBuffer.allocate(LENGTH)
                .put(VERSION)
                .putLong(position)
                .putLong(storedAt.toEpochMilli())
                .putLong(checksum)
                .array();
    }
}
