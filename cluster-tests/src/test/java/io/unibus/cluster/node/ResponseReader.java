package io.unibus.cluster.node;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.MalformedException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the responses of one connection as strictly as any client may. */
final class ResponseReader {
    /**
     * The first line of a response. HTTP/0.9 is allowed with status 400 only: so the library answers a request of that
     * version with a wrong Host field, before the node sees it.
     */
    private static final Pattern STATUS = Pattern.compile("HTTP/(?:1\\.[01]|0\\.9(?= 400 )) ([1-5][0-9]{2}) [ -~]*");

    private static final Pattern FIELD = Pattern.compile("([!#$%&'*+.^_`|~0-9A-Za-z-]+): ([ -~]*)");
    private static final int LONGEST_LINE = 16 * 1024;
    private static final String PROBLEM = "application/problem+json";

    private final InputStream in;

    ResponseReader(InputStream in) {
        this.in = new BufferedInputStream(in, 16 * 1024);
    }

    /**
     * @param fields by name in lower case
     * @param body a character for each byte
     */
    record Response(int status, Map<String, String> fields, String body) {
        boolean isLast() {
            return "close".equalsIgnoreCase(fields.get("connection"));
        }

        /**
         * Returns the status, and the code if it is an error.
         *
         * @throws ProtocolException when it is an internal error of the node, or one that a client cannot understand
         */
        String outcome() throws ProtocolException {
            if (status == 500) {
                throw new ProtocolException("status 500");
            }
            boolean bare = status == 400 && !fields.containsKey("content-type") && body.isEmpty();
            if (status < 400 || bare) { // the library refuses what is no HTTP before the node sees it
                return Integer.toString(status);
            }
            if (!PROBLEM.equals(fields.get("content-type"))) {
                throw new ProtocolException("status " + status + " of type " + fields.get("content-type"));
            }
            if (body.isEmpty()) {
                return status + " to HEAD";
            }
            try {
                JsonObject problem = JsonObject.parse(body.getBytes(StandardCharsets.ISO_8859_1));
                if (problem.requiredLong("status") == status) {
                    return status + " " + problem.requiredString("code");
                }
            } catch (MalformedException e) {
                // as below
            }
            throw new ProtocolException("status " + status + " with a problem that is none");
        }
    }

    /**
     * Returns the next final response; empty at the end of the connection.
     *
     * @param head whether the request was one for the head only
     * @throws ProtocolException when the response does not follow HTTP
     */
    Optional<Response> next(boolean head) throws IOException {
        while (true) {
            Optional<String> first = line();
            if (first.isEmpty()) {
                return Optional.empty();
            }
            Matcher status = STATUS.matcher(first.get());
            if (!status.matches()) {
                throw new ProtocolException("no status line: " + first.get());
            }
            int code = Integer.parseInt(status.group(1));
            Map<String, String> fields = fields();
            if (code == 101) {
                throw new ProtocolException("another protocol begins");
            }
            if (code >= 200) {
                return Optional.of(new Response(code, fields, head || code == 204 ? "" : body(fields)));
            }
        }
    }

    private Map<String, String> fields() throws IOException {
        Map<String, String> fields = new HashMap<>();
        while (true) {
            String line = line().orElseThrow(() -> new ProtocolException("the head ends early"));
            if (line.isEmpty()) {
                return fields;
            }
            Matcher field = FIELD.matcher(line);
            if (!field.matches() || fields.put(field.group(1).toLowerCase(Locale.ROOT), field.group(2)) != null) {
                throw new ProtocolException("a field that is malformed or there twice: " + line);
            }
        }
    }

    private String body(Map<String, String> fields) throws IOException {
        String length = fields.get("content-length");
        if (length == null || fields.containsKey("transfer-encoding")) {
            throw new ProtocolException("a body without a length: " + fields);
        }
        int announced = Integer.parseInt(length);
        byte[] body = in.readNBytes(announced);
        if (body.length < announced) {
            throw new ProtocolException("the body ends after " + body.length + " of " + announced + " bytes");
        }
        return new String(body, StandardCharsets.ISO_8859_1);
    }

    private Optional<String> line() throws IOException {
        StringBuilder line = new StringBuilder(80);
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0 && line.length() == 0) {
                return Optional.empty();
            }
            if (next < 0 || line.length() > LONGEST_LINE) {
                throw new ProtocolException("a line without an end: " + line);
            }
            line.append((char) next);
        }
        if (line.length() == 0 || line.charAt(line.length() - 1) != '\r') {
            throw new ProtocolException("a line that ends without CR: " + line);
        }
        return Optional.of(line.substring(0, line.length() - 1));
    }
}
