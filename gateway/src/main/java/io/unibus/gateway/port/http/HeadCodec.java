package io.unibus.gateway.port.http;

import io.unibus.client.CallException;
import io.unibus.client.call.CallStream;
import io.unibus.gateway.forward.HttpField;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.protocol.frame.MessageType;
import java.net.ProtocolException;
import java.util.List;
import java.util.function.Function;

/** Reads and writes what the heads of requests and responses share: a JSON object with a list of headers. */
final class HeadCodec {
    static final MessageType TYPE = new MessageType("application/json");

    private static final int MAX_BYTES = 128 << 10;
    private static final int MAX_FIELDS = 1_000;

    private HeadCodec() {}

    /** Returns the next part of a call, which must be small enough for a head. */
    static byte[] nextPart(CallStream call) {
        return call.next(length -> length <= MAX_BYTES)
                .orElseThrow(() ->
                        new CallException("bad-head", "the call has no HTTP head: use `unibus port` on both sides"))
                .bytes();
    }

    static byte[] encode(JsonMap head, List<HttpField> fields) {
        return head.with(
                        "headers",
                        Json.array(fields.stream()
                                .map(field -> Json.of(field.name() + ":" + field.value()))
                                .toList()))
                .toBytes();
    }

    static <T> T decode(byte[] part, Function<JsonMap, T> reader) throws ProtocolException {
        try {
            if (Json.parse(part) instanceof JsonMap head) {
                return reader.apply(head);
            }
            throw new ProtocolException("an HTTP head must be a JSON object");
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new ProtocolException("the HTTP head is malformed: " + e.getMessage());
        }
    }

    static List<HttpField> fieldsOf(JsonMap head) {
        List<String> lines = head.texts("headers");
        if (lines.size() > MAX_FIELDS || !lines.stream().allMatch(line -> line.contains(":"))) {
            throw new IllegalArgumentException("it takes up to " + MAX_FIELDS + " headers of the form NAME:VALUE");
        }
        return lines.stream()
                .map(line -> line.split(":", 2))
                .map(pair -> new HttpField(pair[0], pair[1]))
                .toList();
    }
}
