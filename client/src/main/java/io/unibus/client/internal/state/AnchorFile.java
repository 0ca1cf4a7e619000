package io.unibus.client.internal.state;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32;

/** Stores the anchor of a saved reader in a file: its bytes, followed by their CRC-32. */
final class AnchorFile {
    private final StateFile file;

    AnchorFile(Path path) {
        this.file = new StateFile(path);
    }

    /** Returns the anchor that was stored last; empty when there is none, or it is empty or damaged. */
    Optional<byte[]> read() {
        return file.read().filter(bytes -> bytes.length > Integer.BYTES).flatMap(AnchorFile::decode);
    }

    void write(byte[] anchor) {
        if (anchor.length > PositionStore.MAX_ANCHOR_BYTES) {
            throw new IllegalArgumentException(
                    "an anchor has at most " + PositionStore.MAX_ANCHOR_BYTES + " bytes, not " + anchor.length);
        }
        file.write(encode(anchor));
    }

    private static Optional<byte[]> decode(byte[] bytes) {
        byte[] anchor = Arrays.copyOf(bytes, bytes.length - Integer.BYTES);
        return Arrays.equals(encode(anchor), bytes) ? Optional.of(anchor) : Optional.empty();
    }

    private static byte[] encode(byte[] anchor) {
        CRC32 checksum = new CRC32();
        checksum.update(anchor);
        return ByteBuffer.allocate(anchor.length + Integer.BYTES)
                .put(anchor)
                .putInt((int) checksum.getValue())
                .array();
    }
}
