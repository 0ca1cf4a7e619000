package io.unibus.gateway.json;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Optional;

/** Splits a stream into lines of limited length, and skips blank ones. Not thread-safe; does not close the stream. */
public final class LineInput {
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final int HEAD_BYTES = 4096;

    private final InputStream input;
    private final int maxBytes;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int start;
    private int end;
    private boolean isSkipping;

    /** A line without its line feed. */
    public static final class Line {
        private final byte[] bytes;
        private final boolean isTooLong;

        private Line(byte[] bytes, boolean isTooLong) {
            this.bytes = bytes;
            this.isTooLong = isTooLong;
        }

        /** Returns its bytes, not copied; of a line that is too long, at most the first 4 KiB. */
        public byte[] bytes() {
            return bytes;
        }

        public boolean isTooLong() {
            return isTooLong;
        }

        private boolean isBlank() {
            for (byte next : bytes) {
                if (next != ' ' && next != '\t' && next != '\r') {
                    return false;
                }
            }
            return !isTooLong;
        }
    }

    public LineInput(InputStream input, int maxBytes) {
        this.input = input;
        this.maxBytes = maxBytes;
    }

    /**
     * Returns the next line, also a last one without a line feed; empty at the end. Returns a line that is too long as soon as
     * that is known, and skips its rest in the next call.
     */
    public Optional<Line> next() throws IOException {
        Optional<Line> line;
        do {
            while (isSkipping && fill()) {
                int feed = lineFeed();
                isSkipping = feed == end;
                start = Math.min(feed + 1, end);
            }
            line = read();
        } while (line.filter(Line::isBlank).isPresent());
        return line;
    }

    private Optional<Line> read() throws IOException {
        byte[] line = new byte[0];
        int length = 0;
        while (fill()) {
            int feed = lineFeed();
            int count = Math.min(feed - start, maxBytes - length);
            if (length + count > line.length) {
                line = Arrays.copyOf(line, (int) Math.min(maxBytes, Math.max(length + count, 2L * line.length)));
            }
            System.arraycopy(buffer, start, line, length, count);
            length += count;
            start += count;
            if (start < feed) {
                isSkipping = true;
                return Optional.of(new Line(Arrays.copyOf(line, Math.min(length, HEAD_BYTES)), true));
            }
            if (feed < end) {
                start++;
                return Optional.of(whole(line, length));
            }
        }
        return length == 0 ? Optional.empty() : Optional.of(whole(line, length));
    }

    private static Line whole(byte[] line, int length) {
        return new Line(length == line.length ? line : Arrays.copyOf(line, length), false);
    }

    /** Returns the index of the next line feed, or else the end of what is buffered. */
    private int lineFeed() {
        int index = start;
        while (index < end && buffer[index] != '\n') {
            index++;
        }
        return index;
    }

    private boolean fill() throws IOException {
        if (start == end) {
            start = 0;
            end = Math.max(0, input.read(buffer));
        }
        return start < end;
    }
}
