package io.unibus.protocol;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Removes malformed lines from the message headers in the byte stream of a NATS server. A server forwards headers
 * without checking them. A client library that meets malformed ones stops reading its connection, without an error,
 * until its pings time out: any member of a room could cut off all the others. It also removes a publisher's status from
 * a stored message, which the library would pass on without headers and payload, and the middle of very many lines. All
 * other bytes pass unchanged.
 *
 * <p>Accepts input in pieces of any size and outputs whole control lines and headers. Not thread-safe; use one for each
 * connection.
 */
public final class MessageHeaderFilter {
    private static final byte[] VERSION = ascii("NATS/1.0");
    private static final byte[] WITH_HEADERS = ascii("HMSG ");
    private static final byte[] WITHOUT_HEADERS = ascii("MSG ");
    private static final byte[] END = ascii("\r\n");
    private static final byte[] NO_HEADERS = {};
    /** Begins a line that the server adds to a message from a stream, and never to a status of its own. */
    private static final byte[] SEQUENCE = ascii("\r\nNats-Sequence:");

    /** Begins a line that the server adds to a peer's message on its way to a node. */
    private static final byte[] REQUEST_INFO = ascii("\r\nNats-Request-Info:");

    /** Limits the header lines of a message: a line of 4 bytes takes about a hundred once it is parsed. */
    private static final int MAX_HEADERS = 128;
    /** The number of lines at the end that are always kept; they include those of the server. */
    private static final int LAST_HEADERS = 16;

    /**
     * The maximum length of a control line that is parsed; longer ones pass unchanged. The longest relevant one has two
     * subjects of 4 KiB.
     */
    private static final int MAX_LINE = 64 * 1024;
    /** The maximum of a length in a control line, far more than the largest message of a server. */
    private static final int MAX_NUMBER = 1 << 30;

    private byte[] line = new byte[256];
    private int lineLength;
    private byte[] headers = NO_HEADERS;
    private int headersMissing;
    /** The number of bytes that pass unchanged after the headers: the rest of a payload and its line break. */
    private int unchangedBytes;

    private byte[] out = new byte[8 * 1024];
    private int outBegin;
    private int outEnd;

    /** Accepts the next bytes from the server. */
    public void feed(byte[] bytes, int offset, int length) {
        int at = offset;
        int end = offset + length;
        while (at < end) {
            if (headersMissing > 0) {
                int count = Math.min(headersMissing, end - at);
                readHeaders(bytes, at, count);
                at += count;
            } else if (unchangedBytes > 0) {
                int count = Math.min(unchangedBytes, end - at);
                emit(bytes, at, count);
                unchangedBytes -= count;
                at += count;
            } else {
                at = readLine(bytes, at, end);
            }
        }
    }

    /**
     * Accepts the next bytes from the server if all are inside a payload, which spares copying them: they pass
     * unchanged, and the caller uses them as they are. Otherwise accepts none and returns false.
     */
    public boolean skipPayload(int length) {
        boolean skips = headersMissing == 0 && length <= unchangedBytes && !hasOutput();
        if (skips) {
            unchangedBytes -= length;
        }
        return skips;
    }

    /** Returns whether {@link #drain} has bytes to return. */
    public boolean hasOutput() {
        return outBegin < outEnd;
    }

    /** Copies at most {@code length} bytes of output, and returns how many; 0 when there are none yet. */
    public int drain(byte[] target, int offset, int length) {
        int count = Math.min(length, outEnd - outBegin);
        System.arraycopy(out, outBegin, target, offset, count);
        outBegin += count;
        return count;
    }

    /** Accepts bytes up to the end of a control line, and returns the index of the first one after them. */
    private int readLine(byte[] bytes, int from, int end) {
        int last = Math.min(end, from + MAX_LINE - lineLength) - 1;
        int at = from;
        while (at < last && bytes[at] != '\n') {
            at++;
        }
        int count = at + 1 - from;
        if (lineLength + count > line.length) {
            line = Arrays.copyOf(line, 2 * (lineLength + count));
        }
        System.arraycopy(bytes, from, line, lineLength, count);
        lineLength += count;
        if (bytes[at] == '\n') {
            endLine();
        } else if (lineLength == MAX_LINE) {
            emitLine();
        }
        return at + 1;
    }

    private void endLine() {
        if (begins(line, lineLength, WITHOUT_HEADERS)) {
            unchangedBytes = numberAt(wordBefore(lineLength)) + END.length;
        } else if (begins(line, lineLength, WITH_HEADERS)) {
            int totalAt = wordBefore(lineLength);
            headersMissing = numberAt(wordBefore(totalAt));
            unchangedBytes = Math.max(0, numberAt(totalAt) - headersMissing) + END.length;
            if (headersMissing > 0) {
                headers = new byte[headersMissing];
                return; // the line is kept until its headers are there
            }
        }
        emitLine();
    }

    private void emitLine() {
        emit(line, 0, lineLength);
        lineLength = 0;
    }

    /** Returns the index of the last word of the control line that begins before an index. */
    private int wordBefore(int end) {
        int at = end;
        while (at > 0 && isBlank(line[at - 1])) {
            at--;
        }
        while (at > 0 && !isBlank(line[at - 1])) {
            at--;
        }
        return at;
    }

    /** Returns the number that a word of the control line is; 0 when it is none. */
    private int numberAt(int word) {
        long number = 0;
        for (int at = word; !isBlank(line[at]); at++) { // the line ends with a line feed
            number = 10 * number + line[at] - '0';
            if (line[at] < '0' || line[at] > '9' || number > MAX_NUMBER) {
                return 0;
            }
        }
        return (int) number;
    }

    private static boolean isBlank(byte next) {
        return next == ' ' || next == '\t' || next == '\r' || next == '\n';
    }

    private void readHeaders(byte[] bytes, int offset, int count) {
        System.arraycopy(bytes, offset, headers, headers.length - headersMissing, count);
        headersMissing -= count;
        if (headersMissing > 0) {
            return;
        }
        if (isWellFormed(headers)) {
            emitLine();
            emit(headers, 0, headers.length);
        } else {
            emitWith(repair(headers));
        }
        headers = NO_HEADERS;
    }

    /** Outputs the control line with the lengths for other headers, and those. */
    private void emitWith(byte[] repaired) {
        int lengthsAt = Math.max(WITH_HEADERS.length, wordBefore(wordBefore(lineLength)));
        int payloadLength = unchangedBytes - END.length;
        byte[] operation = repaired.length == 0 ? WITHOUT_HEADERS : WITH_HEADERS;
        byte[] lengths =
                ascii((repaired.length == 0 ? "" : repaired.length + " ") + (repaired.length + payloadLength) + "\r\n");
        emit(operation, 0, operation.length);
        emit(line, WITH_HEADERS.length, lengthsAt - WITH_HEADERS.length);
        emit(lengths, 0, lengths.length);
        emit(repaired, 0, repaired.length);
        lineLength = 0;
    }

    /** Returns whether headers consist of a status line, valid header lines and an empty line. */
    private static boolean isWellFormed(byte[] headers) {
        int end = endOfLine(headers, 0);
        boolean valid = isStatus(headers, end);
        for (int lines = 0; valid && lines <= MAX_HEADERS; lines++) {
            int at = end + END.length;
            end = endOfLine(headers, at);
            if (end == at) {
                return end + END.length == headers.length;
            }
            valid = isHeader(headers, at, end);
        }
        return false;
    }

    /** Returns headers without their malformed and surplus lines; an empty array when no line is valid. */
    private static byte[] repair(byte[] headers) {
        int first = endOfLine(headers, 0);
        boolean status = isStatus(headers, first);
        int[] lines = IntStream.iterate(
                        first + END.length, at -> at < headers.length, at -> endOfLine(headers, at) + END.length)
                .filter(at -> isHeader(headers, at, endOfLine(headers, at)))
                .toArray();
        if (lines.length == 0 && !(status && first > VERSION.length)) {
            return NO_HEADERS;
        }
        ByteArrayOutputStream kept = new ByteArrayOutputStream();
        kept.write(status ? headers : VERSION, 0, status ? first : VERSION.length);
        kept.writeBytes(END);
        for (int i = 0; i < lines.length; i++) {
            if (i < MAX_HEADERS - LAST_HEADERS || i >= lines.length - LAST_HEADERS) {
                kept.write(headers, lines[i], endOfLine(headers, lines[i]) - lines[i]);
                kept.writeBytes(END);
            }
        }
        kept.writeBytes(END);
        return kept.toByteArray();
    }

    private static int endOfLine(byte[] headers, int from) {
        for (int i = from; i + 1 < headers.length; i++) {
            if (headers[i] == '\r' && headers[i + 1] == '\n') {
                return i;
            }
        }
        return headers.length;
    }

    /**
     * Returns whether the first line is {@code NATS/1.0}, followed by a status of three digits and a text only if the
     * message is not a stored one.
     */
    private static boolean isStatus(byte[] headers, int end) {
        if (!begins(headers, end, VERSION)) {
            return false;
        }
        int at = VERSION.length;
        if (end == at) {
            return true;
        }
        if (end < at + 4 || headers[at] != ' ' || (end > at + 4 && headers[at + 4] != ' ')) {
            return false;
        }
        for (int i = at + 1; i < at + 4; i++) {
            if (headers[i] < '0' || headers[i] > '9') {
                return false;
            }
        }
        return isText(headers, at + 4, end) && !contains(headers, SEQUENCE) && !contains(headers, REQUEST_INFO);
    }

    private static boolean contains(byte[] headers, byte[] part) {
        return IntStream.rangeClosed(0, headers.length - part.length)
                .anyMatch(at -> Arrays.equals(headers, at, at + part.length, part, 0, part.length));
    }

    private static boolean isHeader(byte[] headers, int from, int end) {
        int colon = from;
        while (colon < end && headers[colon] != ':') {
            if (headers[colon] <= ' ' || headers[colon] > '~') {
                return false;
            }
            colon++;
        }
        return colon > from && colon < end && isText(headers, colon + 1, end);
    }

    private static boolean isText(byte[] headers, int from, int end) {
        for (int i = from; i < end; i++) {
            if (headers[i] != '\t' && (headers[i] < ' ' || headers[i] > '~')) {
                return false;
            }
        }
        return true;
    }

    private static boolean begins(byte[] bytes, int length, byte[] prefix) {
        return length >= prefix.length && Arrays.equals(bytes, 0, prefix.length, prefix, 0, prefix.length);
    }

    private void emit(byte[] bytes, int offset, int length) {
        if (outBegin == outEnd) {
            outBegin = 0;
            outEnd = 0;
        }
        if (out.length - outEnd < length) {
            int held = outEnd - outBegin;
            byte[] target = held + length <= out.length ? out : new byte[Math.max(2 * out.length, held + length)];
            System.arraycopy(out, outBegin, target, 0, held);
            out = target;
            outBegin = 0;
            outEnd = held;
        }
        System.arraycopy(bytes, offset, out, outEnd, length);
        outEnd += length;
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
