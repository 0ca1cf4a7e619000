package io.unibus.client.internal.call;

import io.unibus.client.CallException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/** The bytes of the parts of a call as a stream. Not thread-safe. */
final class PartInput extends InputStream {
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final Supplier<Optional<ByteBuffer>> parts;
    private ByteBuffer current = NOTHING;

    /** @param parts waits for the next part; empty after the last one */
    PartInput(Supplier<Optional<ByteBuffer>> parts) {
        this.parts = parts;
    }

    /** Waits for bytes, and returns false at the end. */
    private boolean fill() throws IOException {
        try {
            while (!current.hasRemaining()) {
                Optional<ByteBuffer> next = parts.get();
                if (next.isEmpty()) {
                    return false;
                }
                current = next.get();
            }
            return true;
        } catch (CallException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public int read() throws IOException {
        return fill() ? Byte.toUnsignedInt(current.get()) : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, target.length);
        if (length > 0 && !fill()) {
            return -1;
        }
        int read = Math.min(length, current.remaining());
        current.get(target, offset, read);
        return read;
    }

    @Override
    public int available() {
        return current.remaining();
    }

    /** Writes each part as it arrives, without a copy. */
    @Override
    public long transferTo(OutputStream target) throws IOException {
        long total = 0;
        while (fill()) {
            int length = current.remaining();
            target.write(current.array(), current.arrayOffset() + current.position(), length);
            current = NOTHING; // or an idle call would keep its last frame in memory
            total += length;
        }
        return total;
    }
}
