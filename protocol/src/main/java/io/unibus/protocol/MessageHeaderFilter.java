package io.unibus.protocol;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Removes malformed lines from the message headers in the byte stream of a NATS server. A server forwards headers
 * without checking them. A client library that meets malformed ones stops reading its connection, without an error,
 * until its pings time out: any member of a room could cut off all the others. All other bytes pass unchanged.
 *
 * <p>Accepts input in pieces of any size and outputs whole control lines and headers. Not thread-safe; use one for each
 * connection.
 */
public final class MessageHeaderFilter {
    private static final byte[] VERSION = ascii("NATS/1.0");
    private static final byte[] WITH_HEADERS = ascii("HMSG ");
    private static final byte[] WITHOUT_HEADERS = ascii("MSG ");
    private static final byte[] END = ascii("\r\n");
    private static final Pattern BLANKS = Pattern.compile("[ \\t]+");

    /**
     * The maximum length of a control line that is parsed; longer ones pass unchanged. The longest relevant one has two
     * subjects of 4 KiB.
     */
    private static final int MAX_LINE = 64 * 1024;
    /** The maximum of a length in a control line, far more than the largest message of a server. */
    private static final int MAX_NUMBER = 1 << 30;

    private byte[] line = new byte[256];
    private int lineLength;
    private byte[] headers = new byte[0];
    private int headersLength;
    private int headersMissing;
    private List<String> message = List.of();
    /** The number of bytes that pass unchanged next: the rest of a payload and its line break. */
    private long unchangedBytes;

    private byte[] out = new byte[8 * 1024];
    private int outBegin;
    private int outEnd;

    /** Accepts the next bytes from the server. */
    public void feed(byte[] bytes, int offset, int length) {
        int at = offset;
        int end = offset + length;
        while (at < end) {
            if (unchangedBytes > 0) {
                int count = (int) Math.min(unchangedBytes, end - at);
                emit(bytes, at, count);
                unchangedBytes -= count;
                at += count;
            } else if (headersMissing > 0) {
                int count = Math.min(headersMissing, end - at);
                readHeaders(bytes, at, count);
                at += count;
            } else {
                readLineByte(bytes[at]);
                at++;
            }
        }
    }

    /**
     * Accepts the next bytes from the server if all are inside a payload, which spares copying them: they pass
     * unchanged, and the caller uses them as they are. Otherwise accepts none and returns false.
     */
    public boolean skipPayload(int length) {
        boolean skips = length <= unchangedBytes && !hasOutput();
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

    private void readLineByte(byte next) {
        if (lineLength == line.length) {
            line = Arrays.copyOf(line, 2 * line.length);
        }
        line[lineLength++] = next;
        if (next == '\n') {
            endLine();
        } else if (lineLength >= MAX_LINE) {
            emitLine();
        }
    }

    private void endLine() {
        if (begins(line, lineLength, WITHOUT_HEADERS)) {
            unchangedBytes = number(words(), 1) + END.length;
        } else if (begins(line, lineLength, WITH_HEADERS)) {
            message = words();
            headersMissing = (int) number(message, 2);
            headers = new byte[headersMissing];
            headersLength = 0;
            if (headersMissing > 0) {
                lineLength = 0;
                return; // wait for the rest of the headers
            }
            unchangedBytes = number(message, 1) + END.length;
        }
        emitLine();
    }

    private void emitLine() {
        emit(line, 0, lineLength);
        lineLength = 0;
    }

    private List<String> words() {
        return List.of(BLANKS.split(new String(line, 0, lineLength, StandardCharsets.ISO_8859_1).strip()));
    }

    /** Returns the number at a position counted from the last word; 0 when there is none. */
    private static long number(List<String> words, int fromEnd) {
        try {
            long number = Long.parseLong(words.get(Math.max(0, words.size() - fromEnd)));
            return number >= 0 && number <= MAX_NUMBER ? number : 0;
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    private void readHeaders(byte[] bytes, int offset, int count) {
        System.arraycopy(bytes, offset, headers, headersLength, count);
        headersLength += count;
        headersMissing -= count;
        if (headersMissing == 0) {
            long payloadLength = Math.max(0, number(message, 1) - headers.length);
            byte[] repaired = repair(headers);
            boolean withoutHeaders = repaired.length == 0;
            List<String> words = new ArrayList<>(message.subList(0, message.size() - 2));
            words.set(0, withoutHeaders ? "MSG" : "HMSG");
            if (!withoutHeaders) {
                words.add(String.valueOf(repaired.length));
            }
            words.add(String.valueOf(repaired.length + payloadLength));
            byte[] control = (String.join(" ", words) + "\r\n").getBytes(StandardCharsets.ISO_8859_1);
            emit(control, 0, control.length);
            emit(repaired, 0, repaired.length);
            headers = new byte[0];
            unchangedBytes = payloadLength + END.length;
        }
    }

    /**
     * Returns the same array when all lines are valid, otherwise a copy without the malformed ones; an empty array when
     * none is valid.
     */
    static byte[] repair(byte[] headers) {
        ByteArrayOutputStream kept = new ByteArrayOutputStream(headers.length);
        int at = endOfLine(headers, 0);
        boolean status = isStatus(headers, at);
        kept.write(status ? headers : VERSION, 0, status ? at : VERSION.length);
        kept.writeBytes(END);
        int lines = status && at > VERSION.length ? 1 : 0;
        at += END.length;
        while (at < headers.length) {
            int end = endOfLine(headers, at);
            if (isHeader(headers, at, end)) {
                kept.write(headers, at, end - at);
                kept.writeBytes(END);
                lines++;
            }
            at = end + END.length;
        }
        kept.writeBytes(END);
        byte[] repaired = kept.toByteArray();
        if (Arrays.equals(repaired, headers)) {
            return headers;
        }
        return lines == 0 ? new byte[0] : repaired;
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
     * Returns whether the first line is {@code NATS/1.0}, optionally followed by a status of three digits and a text.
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
        return isText(headers, at + 4, end);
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
