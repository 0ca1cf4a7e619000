package io.unibus.gateway.port.a2a;

import io.unibus.gateway.loopback.HttpProblem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.concurrent.Semaphore;

/** The whole body of a request, which counts against a shared budget until it has been read or closed. Thread-safe. */
final class HeldBody extends ByteArrayInputStream {
    private static final int MAX_BYTES = 16 << 20;
    private static final int FIRST_BYTES = 4 << 10;

    private final Semaphore budget;

    /** @param budget has one permit for each byte */
    HeldBody(Semaphore budget) {
        super(new byte[0]);
        this.budget = budget;
    }

    /**
     * Reads a stream to its end, before this one is shared.
     *
     * @throws HttpProblem when it is too long, or the budget is used up
     */
    void fill(InputStream source) throws IOException {
        for (int next = source.read(); next >= 0; next = source.read()) {
            grow();
            buf[count++] = (byte) next;
            count += source.readNBytes(buf, count, buf.length - count);
        }
    }

    private void grow() {
        int more = Math.max(FIRST_BYTES, buf.length);
        if (buf.length + more > MAX_BYTES) {
            throw new HttpProblem(413, "too-large", "A request to an agent can have 16 MiB: send smaller messages.");
        }
        if (!budget.tryAcquire(more)) {
            throw new HttpProblem(503, "busy", "Too many large requests are on their way to the agent: try again.");
        }
        buf = Arrays.copyOf(buf, buf.length + more);
    }

    /** Returns a second stream of the same bytes. */
    synchronized InputStream preview() {
        return new ByteArrayInputStream(buf, 0, count);
    }

    @Override
    public synchronized int read(byte[] bytes, int offset, int most) {
        int length = super.read(bytes, offset, most);
        if (available() == 0) {
            close();
        }
        return length;
    }

    @Override
    public synchronized void close() {
        budget.release(buf.length);
        buf = new byte[0];
        pos = 0;
        count = 0;
    }
}
