package io.unibus.client.internal.queue.record;

import io.unibus.protocol.Endpoint;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Consumer;

/** Writes the values of which batches and states consist. Not thread-safe. */
public final class QueueOutput {
    private static final int MOST_NUMBER_BYTES = 8;

    private ByteBuffer written = ByteBuffer.allocate(128);

    private ByteBuffer withSpace(int bytes) {
        if (written.remaining() < bytes) {
            written = ByteBuffer.allocate(2 * written.capacity() + bytes).put(written.flip());
        }
        return written;
    }

    public QueueOutput number(long value) {
        ByteBuffer target = withSpace(MOST_NUMBER_BYTES);
        long rest = value;
        for (; rest > 0x7f; rest >>>= 7) {
            target.put((byte) (rest | 0x80));
        }
        target.put((byte) rest);
        return this;
    }

    public QueueOutput flag(boolean value) {
        return number(value ? 1 : 0);
    }

    /** Writes bytes without their length. */
    public QueueOutput raw(byte[] value) {
        withSpace(value.length).put(value);
        return this;
    }

    public QueueOutput bytes(byte[] value) {
        return number(value.length).raw(value);
    }

    public QueueOutput text(String value) {
        return bytes(value.getBytes(StandardCharsets.UTF_8));
    }

    public QueueOutput id(QueueId value) {
        withSpace(2 * Long.BYTES).putLong(value.high()).putLong(value.low());
        return this;
    }

    public QueueOutput endpoint(Endpoint value) {
        return raw(value.publicKey());
    }

    public <T> QueueOutput list(Collection<T> values, Consumer<T> writer) {
        number(values.size());
        values.forEach(writer);
        return this;
    }

    public <T> QueueOutput optional(Optional<T> value, Consumer<T> writer) {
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
