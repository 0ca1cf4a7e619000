package io.unibus.embeddednats.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The state of a stream when its server last wrote {@code index.db}: at a stop, and every two minutes.
 *
 * <p>The file has two bytes for its format, and then varints: six for the stream, a list of subjects, a list of blocks, and the number
 * of the last block. It ends with the checksum of the last record, and its own.
 *
 * @param liveBytes the size of the messages that are not deleted, by the number of their block
 */
public record StreamIndex(long first, long last, Map<Long, Long> liveBytes) {
    static final String FILE = "index.db";

    private static final int VERSION = 4;
    private static final int SET_HEAD_BYTES = 10;
    private static final int SET_NODE_BYTES = 266;

    /** Returns the index; empty if it is missing or damaged. The server then builds it again from the blocks. */
    static Optional<StreamIndex> read(Path file, String stream) throws IOException {
        byte[] bytes = StoreFiles.read(file);
        if (!new HighwayHash(stream).isTrailerRight(bytes, 0, bytes.length) || bytes[1] != VERSION) {
            return Optional.empty();
        }
        ByteBuffer in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).position(2);
        long first = varintAfter(2, in); // messages and bytes
        long last = varintAfter(1, in); // the first time
        for (long subjects = varintAfter(1, in); subjects > 0; subjects--) {
            skipBytes((int) varintAfter(0, in), in);
            varintAfter(2, in); // its messages, and its first and last block
        }
        Map<Long, Long> liveBytes = new HashMap<>();
        for (long blocks = varintAfter(0, in); blocks > 0; blocks--) {
            liveBytes.put(varintAfter(0, in), varintAfter(0, in));
            long deleted = varintAfter(4, in); // the first and the last sequence, with their times
            varintAfter(1, in); // its messages with timers
            if (deleted > 0) {
                skipBytes(SET_HEAD_BYTES + SET_NODE_BYTES * in.getInt(in.position() + 2), in);
            }
        }
        liveBytes.values().removeIf(size -> size == 0);
        return Optional.of(new StreamIndex(first, last, liveBytes));
    }

    private static void skipBytes(int count, ByteBuffer in) {
        in.position(in.position() + count);
    }

    /** Skips some varints, and returns the next one. */
    private static long varintAfter(int skipped, ByteBuffer in) {
        long value = 0;
        for (int read = 0; read <= skipped; read++) {
            value = 0;
            byte next = -1;
            for (int shift = 0; next < 0; shift += 7) {
                next = in.get();
                value |= (next & 0x7fL) << shift;
            }
        }
        return value;
    }
}
