package io.unibus.client.internal.codec.binary;

import io.unibus.protocol.Endpoint;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Consumer;

/** Writes the values of which batches, states and the descriptions of files consist. Not thread-safe. */
public final class BinaryOutput {
    private static final int MAX_NUMBER_BYTES = 8;

    private ByteBuffer written = ByteBuffer.allocate(128);

    private ByteBuffer withSpace(int bytes) {
        if (written.remaining() < bytes) {
            written = ByteBuffer.allocate(2 * written.capacity() + bytes).put(written.flip());
        }
        return written;
    }

    public BinaryOutput number(long value) {
        ByteBuffer target = withSpace(MAX_NUMBER_BYTES);
        long rest = value;
        for (; rest > 0x7f; rest >>>= 7) {
            target.put((byte) (rest | 0x80));
        }
        target.put((byte) rest);
        return this;
    }

    public BinaryOutput flag(boolean value) {
        return number(value ? 1 : 0);
    }

    /** Writes bytes without their length. */
    public BinaryOutput raw(byte[] value) {
        withSpace(value.length).put(value);
        return this;
    }

    public BinaryOutput bytes(byte[] value) {
        return number(value.length).raw(value);
    }

    public BinaryOutput text(String value) {
        return bytes(value.getBytes(StandardCharsets.UTF_8));
    }

    public BinaryOutput id(BinaryId value) {
        withSpace(2 * Long.BYTES).putLong(value.high()).putLong(value.low());
        return this;
    }

    public BinaryOutput endpoint(Endpoint value) {
        return raw(value.publicKey());
    }

    public <T> BinaryOutput list(Collection<T> values, Consumer<T> writer) {
        number(values.size());
        values.forEach(writer);
        return this;
    }

    public <T> BinaryOutput optional(Optional<T> value, Consumer<T> writer) {
        flag(value.isPresent());
        value.ifPresent(writer);
        return this;
    }

    public byte[] toBytes() {
        byte[] bytes = new byte[written.position()];
        written.get(0, bytes);
        return bytes;
    }
}
