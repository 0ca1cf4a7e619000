package io.unibus.store.snapshot;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/** Reads lines that end with a line feed, and counts them from 1. Not thread-safe. */
final class LineReader {
    /**
     * The maximum length of a line; longer than the longest record, which is a link of {@link
     * io.unibus.protocol.chain.RoomLink#MAX_BYTES} in base64.
     */
    private static final int MAX_BYTES = 512 * 1024;

    private static final int BUFFER = 64 * 1024;

    private final InputStream in;
    private final byte[] buffer = new byte[BUFFER];
    /** The part of the buffer that was read and not returned yet: from {@code begin} on, up to {@code end}. */
    private int begin;

    private int end;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private long number;

    LineReader(InputStream in) {
        this.in = in;
    }

    /** Returns the number of the line that was read last, or that could not be read. */
    long number() {
        return number;
    }

    /**
     * Returns the next line without its line feed, or empty at the end of the file.
     *
     * @throws SnapshotException when the file ends within a line, or the line is too long
     */
    Optional<byte[]> next() throws IOException {
        return next(MAX_BYTES);
    }

    /** Returns the next line as {@link #next()} does, with another maximum length. */
    Optional<byte[]> next(int maxBytes) throws IOException {
        number++;
        line.reset();
        while (begin < end || fill()) {
            int feed = begin;
            while (feed < end && buffer[feed] != '\n') {
                feed++;
            }
            if (line.size() + feed - begin > maxBytes) {
                throw new SnapshotException("the line is longer than " + maxBytes + " bytes, so it is not a record");
            }
            line.write(buffer, begin, feed - begin);
            begin = Math.min(feed + 1, end);
            if (feed < end) {
                return Optional.of(line.toByteArray());
            }
        }
        if (line.size() == 0) {
            return Optional.empty();
        }
        throw new SnapshotException("the file ends in the middle of a line: it is truncated");
    }

    private boolean fill() throws IOException {
        begin = 0;
        end = Math.max(0, in.read(buffer));
        return end > 0;
    }
}
