package io.unibus.gateway.port.http;

import io.unibus.gateway.forward.ForwardRequest;
import io.unibus.gateway.forward.HttpField;
import io.unibus.gateway.json.Json;
import java.net.ProtocolException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The first part that a listener sends.
 *
 * @param target the path and query, not decoded
 * @param length the size of the body, or {@link ForwardRequest#UNKNOWN_LENGTH}
 * @param origin {@code http://HOST:PORT}, as the client has named the listener
 */
public record RequestHead(
        String method, String target, List<HttpField> fields, long length, boolean isWebSocket, String origin) {
    private static final Pattern ORIGIN = Pattern.compile("http://[\\w.:\\[\\]-]{1,64}");

    public RequestHead {
        fields = List.copyOf(fields);
        if (!ORIGIN.matcher(origin).matches()) {
            throw new IllegalArgumentException("the origin must be like http://127.0.0.1:8000");
        }
    }

    static RequestHead decode(byte[] part) throws ProtocolException {
        return HeadCodec.decode(
                part,
                head -> new RequestHead(
                        head.requiredText("method"),
                        head.requiredText("target"),
                        HeadCodec.fieldsOf(head),
                        head.requiredInteger("length"),
                        head.bool("websocket").orElse(false),
                        head.requiredText("origin")));
    }

    byte[] encode() {
        return HeadCodec.encode(
                Json.object()
                        .with("method", method)
                        .with("target", target)
                        .with("length", length)
                        .with("websocket", isWebSocket)
                        .with("origin", origin),
                fields);
    }

    /** Returns the target without its query. */
    public String path() {
        return target.split("\\?", 2)[0];
    }

    public Optional<String> field(String name) {
        return HttpField.joined(fields, name);
    }

    /** Returns the method alone, since the rest may hold a secret. */
    @Override
    public String toString() {
        return method;
    }
}
