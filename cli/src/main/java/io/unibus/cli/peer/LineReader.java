package io.unibus.cli.peer;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Optional;

/** Splits a stream of bytes into numbered lines, and holds no more of a line than a limit. Not thread-safe. */
final class LineReader {
    /** A line, counted from 1. */
    sealed interface Line {
        long number();
    }

    /** A line within the limit, without its line feed and a carriage return before that. */
    @SuppressWarnings("ArrayRecordComponent") // handed on, never compared
    record Whole(long number, byte[] bytes) implements Line {}

    /** A line over the limit. It is returned as soon as that is known, since its end may never come. */
    record TooLong(long number) implements Line {}

    private final InputStream input;
    private final int maxBytes;
    private final byte[] buffer = new byte[64 * 1024];
    private int begin;
    private int end;
    private long number;
    private boolean isInLongLine;

    LineReader(InputStream input, int maxBytes) {
        this.input = input;
        this.maxBytes = maxBytes;
    }

    /** Returns the next line; empty at the end of the stream. */
    Optional<Line> next() throws IOException {
        while (isInLongLine && fill()) {
            isInLongLine = !advanceTo(lineFeed());
        }
        if (isInLongLine || !fill()) {
            return Optional.empty();
        }
        number++;
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        boolean isComplete;
        do {
            int stop = lineFeed();
            line.write(buffer, begin, stop - begin);
            isComplete = advanceTo(stop);
            if (line.size() > maxBytes + 1) { // one more may be a carriage return
                isInLongLine = !isComplete;
                return Optional.of(new TooLong(number));
            }
        } while (!isComplete && fill());
        byte[] bytes = withoutReturn(line.toByteArray());
        return Optional.of(bytes.length > maxBytes ? new TooLong(number) : new Whole(number, bytes));
    }

    /** Reads more if the buffer is empty. Returns false at the end of the stream, and reads no more from then on. */
    private boolean fill() throws IOException {
        if (begin == end) {
            begin = 0;
            end = input.read(buffer);
        }
        return end >= 0;
    }

    /** Returns the index of the next line feed in the buffer, or else its end. */
    private int lineFeed() {
        int index = begin;
        while (index < end && buffer[index] != '\n') {
            index++;
        }
        return index;
    }

    /** Consumes the buffer up to and including an index, and returns whether a line feed was there. */
    private boolean advanceTo(int stop) {
        begin = Math.min(stop + 1, end);
        return stop < end;
    }

    private static byte[] withoutReturn(byte[] line) {
        return line.length > 0 && line[line.length - 1] == '\r' ? Arrays.copyOf(line, line.length - 1) : line;
    }
}
