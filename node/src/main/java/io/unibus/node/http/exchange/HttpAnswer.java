package io.unibus.node.http.exchange;

import io.unibus.protocol.ApiLevel;
import io.unibus.protocol.JsonWriter;
import io.unibus.store.kv.ClockReading;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The answer of a route: status, media type, body and further header fields.
 *
 * @param permittedAt when the caller's permission was last checked; empty for the beginning of the request
 */
public record HttpAnswer(
        int status, String mediaType, Body body, Map<String, String> headers, Optional<ClockReading> permittedAt) {
    public static final String JSON = "application/json";
    public static final String PROBLEM = "application/problem+json";

    /** The body of an answer, whose fields depend on the API level of the request. */
    public interface Body {
        byte[] bytes(ApiLevel level);
    }

    public HttpAnswer(int status, String mediaType, Body body, Map<String, String> headers) {
        this(status, mediaType, body, headers, Optional.empty());
    }

    public static HttpAnswer json(int status, Consumer<JsonWriter> fields) {
        return new HttpAnswer(status, JSON, level -> JsonWriter.object(level, fields), Map.of());
    }

    public static <T> HttpAnswer jsonArray(Collection<T> items, BiConsumer<T, JsonWriter> fields) {
        return new HttpAnswer(200, JSON, level -> JsonWriter.array(level, items, fields), Map.of());
    }

    public static HttpAnswer noContent() {
        return new HttpAnswer(204, "", level -> new byte[0], Map.of());
    }

    public static HttpAnswer text(String mediaType, String body) {
        return new HttpAnswer(
                200, mediaType + "; charset=utf-8", level -> body.getBytes(StandardCharsets.UTF_8), Map.of());
    }

    /** Writes the body now, on the calling thread, and returns an answer that only has to be sent. */
    public HttpAnswer writtenFor(ApiLevel level) {
        byte[] bytes = body.bytes(level);
        return new HttpAnswer(status, mediaType, any -> bytes, headers, permittedAt);
    }

    public HttpAnswer withHeader(String name, String value) {
        Map<String, String> more = new LinkedHashMap<>(headers);
        more.put(name, value);
        return new HttpAnswer(status, mediaType, body, more, permittedAt);
    }

    public HttpAnswer withPermission(ClockReading checkedAt) {
        return new HttpAnswer(status, mediaType, body, headers, Optional.of(checkedAt));
    }
}
