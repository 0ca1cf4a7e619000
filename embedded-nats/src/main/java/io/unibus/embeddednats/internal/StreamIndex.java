package io.unibus.embeddednats.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The range of a stream when its server last wrote {@code index.db}: at a stop, and every two minutes. The file begins with two bytes
 * for its format, and varints for the messages, the bytes, the first sequence, its time and the last sequence. It ends with the
 * checksum of the last record, and its own.
 */
public record StreamIndex(long first, long last) {
    static final String FILE = "index.db";

    /** Returns the index; empty if it is missing or damaged. The server then builds it again from the blocks. */
    static Optional<StreamIndex> read(Path file, String stream) throws IOException {
        try {
            byte[] bytes = Files.readAllBytes(file);
            if (!new HighwayHash(stream).isTrailerRight(bytes, 0, bytes.length)) {
                return Optional.empty();
            }
            ByteBuffer in = ByteBuffer.wrap(bytes).position(2);
            long[] numbers = {varint(in), varint(in), varint(in), varint(in), varint(in)};
            return Optional.of(new StreamIndex(numbers[2], numbers[4]));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    private static long varint(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = in.get();
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }
}
