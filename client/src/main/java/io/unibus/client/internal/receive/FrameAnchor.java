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
 * @param storedAt by the node's clock
 * @param checksum the CRC-32C of the frame's id and bytes. It guards against accidents; a node can hide frames in any case
 */
record FrameAnchor(long position, Instant storedAt, long checksum) {
    private static final byte VERSION = 1;
    private static final int LENGTH = 1 + 3 * Long.BYTES;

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

    boolean contradicts(FrameAnchor other) {
        return position == other.position && checksum != other.checksum;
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
