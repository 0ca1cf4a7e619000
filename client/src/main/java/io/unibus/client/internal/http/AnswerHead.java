package io.unibus.client.internal.http;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The status and the headers of an answer of HTTP/1 (RFC 9112).
 *
 * @param headers the values of each header, by its name in lower case
 */
public record AnswerHead(int status, boolean isHttp11, Map<String, List<String>> headers) {
    private static final int MAX_BYTES = 128 << 10;

    /** A status line without its first letter. */
    private static final Pattern STATUS = Pattern.compile("TTP/1\\.([01]) ([1-9]\\d\\d)(?: |$)");

    /** Reads a head, and no byte more. */
    public static AnswerHead read(InputStream in) throws IOException {
        int first = in.read();
        if (first < 0) {
            throw new EOFException("it closed the connection without an answer");
        }
        Matcher status = STATUS.matcher(first == 'H' ? readLine(in, MAX_BYTES) : ""); // an alert of TLS has no lines
        if (!status.lookingAt()) {
            throw new IOException("the answer is not HTTP: use https: for a node with TLS");
        }
        return new AnswerHead(Integer.parseInt(status.group(2)), status.group(1).equals("1"), readHeaders(in));
    }

    static Map<String, List<String>> readHeaders(InputStream in) throws IOException {
        Map<String, List<String>> headers = new HashMap<>();
        List<String> values = new ArrayList<>();
        int left = MAX_BYTES;
        for (String line = readLine(in, left); !line.isEmpty(); line = readLine(in, left)) {
            left -= line.length();
            int colon = line.indexOf(':');
            if (line.startsWith(" ") || line.startsWith("\t")) { // continues the last header (RFC 9112, 5.2)
                if (!values.isEmpty()) {
                    values.add((values.remove(values.size() - 1) + " " + line.strip()).strip());
                }
            } else if (colon > 0) {
                values = headers.computeIfAbsent(
                        line.substring(0, colon).toLowerCase(Locale.ROOT), name -> new ArrayList<>());
                values.add(line.substring(colon + 1).strip());
            }
        }
        return headers;
    }

    static String readLine(InputStream in, int maxBytes) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw cutOff();
            }
            if (line.length() >= maxBytes) {
                throw new IOException("the answer has a line or a head that is too long");
            }
            line.append((char) next);
        }
        int end = line.length();
        return line.substring(0, end > 0 && line.charAt(end - 1) == '\r' ? end - 1 : end);
    }

    static EOFException cutOff() {
        return new EOFException("the connection ended in the middle of the answer");
    }

    /** Returns the first value of a header. */
    public Optional<String> header(String name) {
        return Optional.ofNullable(headers.get(name.toLowerCase(Locale.ROOT))).map(values -> values.get(0));
    }

    /** Returns all values of a header as one list in lower case; empty text if there is none. */
    String joined(String name) {
        return String.join(",", headers.getOrDefault(name, List.of())).toLowerCase(Locale.ROOT);
    }
}
