package io.unibus.gateway.port.http;

import java.io.IOException;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.util.Optional;
import org.apache.hc.core5.http.impl.io.ChunkedOutputStream;
import org.apache.hc.core5.http.impl.io.SessionOutputBufferImpl;

/** Writes the body of a response without delay, and holds it to its stated length. */
final class ResponseOutput extends OutputStream {
    private static final int BUFFER_BYTES = 2 << 10;

    private final OutputStream output;
    private final Optional<Long> length;
    private final Runnable beforeLastByte;
    private long written;

    ResponseOutput(OutputStream socket, boolean isChunked, Optional<Long> length, Runnable beforeLastByte) {
        this.beforeLastByte = beforeLastByte;
        this.output = isChunked
                ? new ChunkedOutputStream(new SessionOutputBufferImpl(BUFFER_BYTES), socket, BUFFER_BYTES)
                : socket;
        this.length = length;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
        written += count;
        if (written > length.orElse(written)) {
            throw new ProtocolException("the response is longer than its Content-Length");
        }
        if (length.equals(Optional.of(written))) {
            beforeLastByte.run();
        }
        output.write(bytes, offset, count);
        output.flush();
    }

    /** Marks the body as complete. */
    void finish() throws IOException {
        if (written < length.orElse(written)) {
            throw new ProtocolException("the response is shorter than its Content-Length");
        }
        beforeLastByte.run();
        if (output instanceof ChunkedOutputStream chunks) {
            chunks.close();
        }
    }
}
