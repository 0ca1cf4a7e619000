package io.unibus.store.packed;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;

/** Encodes values one after the other, in the form that {@link PackedReader} reads. Not thread-safe. */
final class PackedWriter {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    /** Writes a number as unsigned LEB128: seven bits a byte, the lowest first. A negative one takes ten bytes. */
    void number(long value) {
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            out.write((int) (rest & 0x7f) | 0x80);
            rest >>>= 7;
        }
        out.write((int) rest);
    }

    void flag(boolean value) {
        number(value ? 1 : 0);
    }

    void time(Instant value) {
        number(value.getEpochSecond());
        number(value.getNano());
    }

    void text(String value) {
        bytes(value.getBytes(StandardCharsets.UTF_8));
    }

    /** Writes the length of an array, and then the array. */
    void bytes(byte[] value) {
        number(value.length);
        out.writeBytes(value);
    }

    /** Writes rows that can be read by their position: all are padded to the length of the longest. */
    <T> void table(Collection<T> values, BiConsumer<PackedWriter, T> encoder) {
        List<byte[]> rows = new ArrayList<>(values.size());
        int width = 0;
        for (T value : values) {
            PackedWriter row = new PackedWriter();
            encoder.accept(row, value);
            rows.add(row.toBytes());
            width = Math.max(width, row.out.size());
        }
        number(rows.size());
        number(width);
        for (byte[] row : rows) {
            out.writeBytes(Arrays.copyOf(row, width));
        }
    }

    byte[] toBytes() {
        return out.toByteArray();
    }
}
