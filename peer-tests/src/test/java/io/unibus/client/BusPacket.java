package io.unibus.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A message as the protocol of NATS carries it. Nobody changes its bytes. */
final class BusPacket {
    private static final Pattern MESSAGE = Pattern.compile("H?(MSG|PUB) (\\S+) .*");

    private final String line;
    private final byte[] body;

    /**
     * @param line like {@code HMSG subject 1 12 17}: the last numbers are the lengths of the headers, if there are any,
     *     and of the body
     * @param body headers and data
     */
    BusPacket(String line, byte[] body) {
        this.line = line;
        this.body = body;
    }

    static boolean isMessage(String line) {
        return MESSAGE.matcher(line).matches();
    }

    /** Returns the length of the body that follows a line. */
    static int length(String line) {
        return number(line, 1);
    }

    private static int number(String line, int fromEnd) {
        String[] words = line.split(" ", -1);
        return Integer.parseInt(words[words.length - fromEnd]);
    }

    String line() {
        return line;
    }

    byte[] body() {
        return body;
    }

    String subject() {
        Matcher matcher = MESSAGE.matcher(line);
        return matcher.matches() ? matcher.group(2) : "";
    }

    String headers() {
        return new String(body, 0, headerLength(), ISO_8859_1);
    }

    private int headerLength() {
        return line.startsWith("H") ? number(line, 2) : 0;
    }

    byte[] data() {
        return Arrays.copyOfRange(body, headerLength(), body.length);
    }

    /** Returns the same message with other data. */
    BusPacket withData(byte[] data) {
        return with(headers(), data);
    }

    /** Returns a message with headers, which this one must have too, and data. */
    BusPacket with(String headers, byte[] data) {
        byte[] start = headers.getBytes(ISO_8859_1);
        byte[] changed = Arrays.copyOf(start, start.length + data.length);
        System.arraycopy(data, 0, changed, start.length, data.length);
        String[] words = line.split(" ", -1);
        words[words.length - 1] = String.valueOf(changed.length);
        if (line.startsWith("H")) {
            words[words.length - 2] = String.valueOf(start.length);
        }
        return new BusPacket(String.join(" ", words), changed);
    }
}
