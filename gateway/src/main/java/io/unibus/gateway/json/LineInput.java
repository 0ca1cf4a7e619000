package io.unibus.gateway.json;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Optional;

/**
 * Reads whole lines of limited length, also a last one without a line feed. A line that is too long is returned as soon as that is
 * known, since its end may never come. Not thread-safe; does not close the stream.
 */
public final class LineInput {
    private static final int HEAD_BYTES = 4096;

    private final LineStream lines;
    final int maxBytes;

    /**
     * A line without its line feed.
     *
     * @param bytes not copied; of a line that is too long, at most the first 4 KiB
     */
    @SuppressWarnings("ArrayRecordComponent") // handed on, never compared
    public record Line(byte[] bytes, boolean isTooLong) {}

    public LineInput(InputStream input, int maxBytes) {
        this.lines = new LineStream(input);
        this.maxBytes = maxBytes;
    }

    /** Returns the next line that is not blank; empty at the end. */
    public Optional<Line> next() throws IOException {
        while (lines.nextLineOrEmpty()) {
            byte[] bytes = lines.readNBytes(maxBytes + 1);
            if (bytes.length > maxBytes || !isBlank(bytes)) {
                return Optional.of(limited(bytes));
            }
        }
        return Optional.empty();
    }

    /** Returns the next line, also a blank one, without a carriage return at its end; empty at the end. */
    public Optional<Line> nextText() throws IOException {
        if (!lines.nextLineOrEmpty()) {
            return Optional.empty();
        }
        byte[] bytes = lines.readNBytes(maxBytes + 2); // one more may be a carriage return
        boolean hasReturn = bytes.length > 0 && bytes[bytes.length - 1] == '\r';
        return Optional.of(limited(hasReturn ? Arrays.copyOf(bytes, bytes.length - 1) : bytes));
    }

    private static boolean isBlank(byte[] line) {
        for (byte next : line) {
            if (next != ' ' && next != '\t' && next != '\r') {
                return false;
            }
        }
        return true;
    }

    private Line limited(byte[] bytes) {
        boolean isTooLong = bytes.length > maxBytes;
        return new Line(isTooLong ? Arrays.copyOf(bytes, Math.min(maxBytes, HEAD_BYTES)) : bytes, isTooLong);
    }
}
