package io.unibus.client.internal.state;

import io.unibus.client.StateDirectoryException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32;

/** Stores the anchor of a saved reader in a file: its bytes, followed by their CRC-32. It changes with each frame, so it is overwritten with a single write. */
final class AnchorFile {
    private final StateFile file;
    private Optional<FileChannel> channel = Optional.empty();
    private long length;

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
        ByteBuffer bytes = ByteBuffer.wrap(encode(anchor));
        try {
            FileChannel open = open();
            while (bytes.hasRemaining()) {
                open.write(bytes, bytes.position());
            }
            if (length > bytes.limit()) {
                open.truncate(bytes.limit());
            }
            length = bytes.limit();
        } catch (IOException e) {
            throw new StateDirectoryException("cannot write " + file.path() + ": " + e, e);
        }
    }

    private FileChannel open() throws IOException {
        if (channel.filter(FileChannel::isOpen).isEmpty()) { // an interrupt closes it
            channel = Optional.of(FileChannel.open(file.path(), StandardOpenOption.CREATE, StandardOpenOption.WRITE));
            length = Long.MAX_VALUE;
        }
        return channel.orElseThrow();
    }

    void close() throws IOException {
        if (channel.isPresent()) {
            channel.get().close();
        }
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
