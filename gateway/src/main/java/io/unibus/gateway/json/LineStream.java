package io.unibus.gateway.json;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Arrays;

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
        nextLineOrEmpty();
        while (fill() && (buffer[position] == '\n' || buffer[position] == '\r')) {
            position++;
        }
        isInLine = position < limit;
        return isInLine;
    }

    /** Moves to the next line, and returns false if the source ends first. */
    boolean nextLineOrEmpty() throws IOException {
        while (isInLine && fill()) {
            isInLine = buffer[position++] != '\n';
        }
        isInLine = fill();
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
        int count = buffered(length);
        System.arraycopy(buffer, position, bytes, offset, count);
        position += count;
        return count;
    }

    /** Returns the rest of the line, up to a length. A short line is copied once, without a further buffer. */
    @Override
    public byte[] readNBytes(int length) throws IOException {
        int count = isInLine ? buffered(length) : 0;
        if (position + count >= limit) {
            return super.readNBytes(length);
        }
        position += count;
        return Arrays.copyOfRange(buffer, position - count, position);
    }

    /** Returns how many bytes of the line the buffer has, up to a number. */
    private int buffered(int most) {
        int count = 0;
        while (count < most && position + count < limit && buffer[position + count] != '\n') {
            count++;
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
