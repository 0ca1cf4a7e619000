package io.unibus.mcp.http;

import io.unibus.client.CallException;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.json.MalformedJsonException;
import io.unibus.mcp.ScreenedMessage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The start of a request in a call. It has no path and no host: those are the worker's choice.
 *
 * @param length the number of bytes of the body
 */
record RelayedRequestHead(String method, RelayedHeaders headers, long length) {
    static final List<String> METHODS = List.of("GET", "POST", "DELETE");
    static final int MAX_BODY_BYTES = ScreenedMessage.MAX_BYTES;

    private static final int MAX_LINE_BYTES = 64 << 10;

    /**
     * Reads the first line of a call's body.
     *
     * @throws CallException when it is no head, or describes a request that is not relayed
     */
    static RelayedRequestHead read(InputStream body) throws IOException {
        try {
            if (Json.parse(firstLine(body)) instanceof JsonMap head) {
                String method = head.requiredText("method");
                long length = head.requiredInteger("length");
                if (METHODS.contains(method) && length >= 0 && length <= MAX_BODY_BYTES) {
                    return new RelayedRequestHead(method, RelayedHeaders.read(head), length);
                }
            }
        } catch (MalformedJsonException e) {
            throw malformed();
        }
        throw malformed();
    }

    private static byte[] firstLine(InputStream body) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int next = body.read(); next != '\n'; next = body.read()) {
            if (next < 0 || line.size() == MAX_LINE_BYTES) {
                throw malformed();
            }
            line.write(next);
        }
        return line.toByteArray();
    }

    private static CallException malformed() {
        return new CallException(
                RelayErrors.BAD_REQUEST, "this service is an MCP server: use it with `unibus mcp connect --http`");
    }

    /** Returns the body of a call with this head. */
    byte[] followedBy(byte[] body) {
        byte[] line = headers.addTo(Json.object().with("method", method).with("length", length))
                .toBytes();
        return ByteBuffer.allocate(line.length + 1 + body.length)
                .put(line)
                .put((byte) '\n')
                .put(body)
                .array();
    }

    /** Returns whether the response stays open for notifications, for as long as the client likes. */
    boolean listens() {
        return method.equals("GET")
                || "subscriptions/listen".equals(headers.values().get("mcp-method"));
    }
}
