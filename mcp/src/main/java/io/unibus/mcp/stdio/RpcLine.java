package io.unibus.mcp.stdio;

import io.unibus.client.CallException;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.json.LineStream;
import io.unibus.gateway.json.MalformedJsonException;
import io.unibus.mcp.BridgeErrors;
import io.unibus.mcp.Envelope;
import io.unibus.mcp.ScreenedMessage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;

/** A line as it was written, with its envelope. Of one that is too large, only the envelope is kept. Immutable. */
final class RpcLine {
    static final int MAX_BYTES = ScreenedMessage.MAX_BYTES;

    private static final String BROKEN_RESPONSE = "the request may have run, but its response is not JSON in UTF-8."
            + " Check the program that wrote it for NaN, text in another encoding, and other output on the same line";

    private static final String NOT_JSON =
            "the line is not JSON, or has a number of more than 1,000 digits or more than 1,000 levels";

    private final Envelope envelope;
    private final byte[] bytes;

    private RpcLine(Envelope envelope, byte[] bytes) {
        this.envelope = envelope;
        this.bytes = bytes;
    }

    /** Reads the current line. A response that is not JSON becomes an error, since its request would otherwise wait forever. */
    static RpcLine read(LineStream line) throws IOException {
        Copying copying = new Copying(line);
        Envelope envelope = Envelope.read(copying);
        if (envelope.kind() != Envelope.Kind.NO_JSON) {
            return new RpcLine(envelope, copying.line());
        }
        Envelope meant = Envelope.readLeniently(
                new SequenceInputStream(new ByteArrayInputStream(copying.copy.toByteArray()), line));
        if (meant.isResponse() && !meant.id().equals(Json.NULL)) {
            return new RpcLine(
                    new Envelope(Envelope.Kind.ERROR, meant.id(), "", Json.NULL),
                    error(meant.id(), BridgeErrors.PARSE_ERROR, BROKEN_RESPONSE));
        }
        return new RpcLine(new Envelope(Envelope.Kind.NO_JSON, meant.id(), meant.method(), Json.NULL), copying.line());
    }

    Envelope envelope() {
        return envelope;
    }

    /** Returns the value under these nested names, or {@link Json#NULL}. Parses the whole line. */
    Json valueAt(String... names) {
        try {
            Json value = Json.parse(bytes);
            for (String name : names) {
                value = value instanceof JsonMap object ? object.get(name).orElse(Json.NULL) : Json.NULL;
            }
            return value;
        } catch (MalformedJsonException e) {
            return Json.NULL;
        }
    }

    boolean isTooLarge() {
        return bytes.length == 0;
    }

    /** Returns its bytes with the line feed; not a copy. */
    byte[] bytes() {
        return bytes;
    }

    /** Returns the response that stands in for it, or answers it, if it is too large. */
    byte[] tooLargeError() {
        String what = envelope.isRequest() ? "request" : "response";
        return error(
                envelope.id(),
                CallException.TOO_LARGE,
                "the " + what + " has more than 16 MiB, which is the most for a message");
    }

    /** Returns the response to it if it is no message. */
    byte[] malformedError() {
        Json id = envelope.method().isEmpty()
                ? Json.NULL
                : envelope.id(); // else it may be the id of the server's request
        return envelope.kind() == Envelope.Kind.NO_JSON
                ? error(id, BridgeErrors.PARSE_ERROR, NOT_JSON)
                : error(id, BridgeErrors.INVALID_REQUEST, "the line is not one message of JSON-RPC 2.0");
    }

    /** Returns the line of a response that the bridge gives in the place of the other side. */
    static byte[] error(Json id, String code, String message) {
        return lineOf(BridgeErrors.response(id, code, message));
    }

    static byte[] lineOf(JsonMap message) {
        return (message + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /** Keeps what the parser reads, up to the limit. */
    private static final class Copying extends FilterInputStream {
        private final ByteArrayOutputStream copy = new ByteArrayOutputStream();
        private long total;

        Copying(InputStream line) {
            super(line);
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            int count = in.read(bytes, offset, length);
            total += Math.max(0, count);
            if (count > 0 && total <= MAX_BYTES) {
                copy.write(bytes, offset, count);
            }
            return count;
        }

        byte[] line() {
            if (total > MAX_BYTES) {
                return new byte[0];
            }
            copy.write('\n');
            return copy.toByteArray();
        }
    }
}
