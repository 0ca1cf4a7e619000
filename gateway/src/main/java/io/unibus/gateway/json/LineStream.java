package io.unibus.gateway.json;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;

/**
 * The bytes of one line after the other, without holding a whole line: it ends before each line feed, until {@link #nextLine}. One
 * thread reads it. Closing it has no effect.
 */
public final class LineStream extends InputStream {
    private final InputStream source;
    private final byte[] buffer = new byte[16 * 1024];
    private int position;
    private int limit;
    private boolean isInLine;
    private volatile long waitsSince;
    private volatile boolean isWaiting;

    public LineStream(InputStream source) {
        this.source = source;
    }

    /** Moves to the next line that is not empty, and returns false if the source ends first. */
    public boolean nextLine() throws IOException {
        while (isInLine && fill()) {
            isInLine = buffer[position++] != '\n';
        }
        while (fill() && (buffer[position] == '\n' || buffer[position] == '\r')) {
            position++;
        }
        isInLine = position < limit;
        return isInLine;
    }

    /** Returns whether the reader has waited for the source for longer than this. Any thread may ask. */
    public boolean isSilentFor(Duration time) {
        return isWaiting && System.nanoTime() - waitsSince > time.toNanos();
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (!isInLine || !fill() || buffer[position] == '\n') {
            return -1;
        }
        int count = 0;
        while (count < length && position < limit && buffer[position] != '\n') {
            bytes[offset + count++] = buffer[position++];
        }
        return count;
    }

    /** Waits until the buffer has a byte, and returns false at the source's end. */
    private boolean fill() throws IOException {
        while (position == limit) {
            waitsSince = System.nanoTime();
            isWaiting = true;
            try {
                limit = source.read(buffer);
                position = 0;
            } finally {
                isWaiting = false;
            }
        }
        return limit > 0;
    }
}
