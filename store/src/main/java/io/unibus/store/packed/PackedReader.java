package io.unibus.store.packed;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.function.IntFunction;

/** Decodes the values of a {@link PackedWriter} in the order in which they were written. Not thread-safe. */
final class PackedReader {
    private final byte[] bytes;
    private int offset;

    PackedReader(byte[] bytes, int offset) {
        this.bytes = bytes;
        this.offset = offset;
    }

    /** Returns the offset of the next value. */
    int offset() {
        return offset;
    }

    boolean hasMore() {
        return offset < bytes.length;
    }

    long number() {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = bytes[offset++];
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    boolean flag() {
        return number() != 0;
    }

    Instant time() {
        return Instant.ofEpochSecond(number(), number());
    }

    String text() {
        int begin = skipBytes();
        return new String(bytes, begin, offset - begin, StandardCharsets.UTF_8);
    }

    byte[] bytes() {
        int begin = skipBytes();
        return Arrays.copyOfRange(bytes, begin, offset);
    }

    /** Reads an array without copying it, and compares it with another one like {@link Arrays#compareUnsigned}. */
    int compareBytes(byte[] other) {
        int begin = skipBytes();
        return Arrays.compareUnsigned(bytes, begin, offset, other, 0, other.length);
    }

    /** Skips an array, and returns the offset of its content. */
    int skipBytes() {
        int length = (int) number();
        offset += length;
        return offset - length;
    }

    /** Skips a table, and returns a thread-safe function that opens its row at a position. */
    IntFunction<PackedReader> table() {
        int rows = (int) number();
        int width = (int) number();
        int begin = offset;
        offset += rows * width;
        return row -> new PackedReader(bytes, begin + row * width);
    }
}
