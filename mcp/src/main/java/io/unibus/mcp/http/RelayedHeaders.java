package io.unibus.mcp.http;

import io.unibus.gateway.forward.HttpField;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The headers that cross a room, by their names in lower case. All others are dropped at both ends, since they could carry a
 * credential, choose a virtual host, or set a cookie.
 */
record RelayedHeaders(Map<String, String> values) {
    private static final String SESSION = "mcp-session-id";
    private static final Pattern RELAYED =
            Pattern.compile("accept|content-type|last-event-id|mcp-[a-z0-9!#$%&'*+.^_`|~-]+");

    RelayedHeaders {
        values = values.entrySet().stream()
                .filter(header -> RELAYED.matcher(header.getKey()).matches())
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    static RelayedHeaders of(List<HttpField> fields) {
        Map<String, String> values = new HashMap<>();
        fields.forEach(field -> values.merge(
                field.name().toLowerCase(Locale.ROOT), field.value(), (first, next) -> first + ", " + next));
        return new RelayedHeaders(values);
    }

    static RelayedHeaders read(JsonMap head) {
        JsonMap fields = head.object("headers").orElse(Json.object());
        Map<String, String> values = new HashMap<>();
        fields.fields().keySet().forEach(name -> values.put(name, fields.requiredText(name)));
        return new RelayedHeaders(values);
    }

    JsonMap addTo(JsonMap head) {
        JsonMap fields = Json.object();
        for (Map.Entry<String, String> header : values.entrySet()) {
            fields = fields.with(header.getKey(), header.getValue());
        }
        return head.with("headers", fields);
    }

    Optional<String> session() {
        return Optional.ofNullable(values.get(SESSION));
    }

    RelayedHeaders withSession(String id) {
        return with(SESSION, id);
    }

    RelayedHeaders withJsonType() {
        return with("content-type", "application/json");
    }

    private RelayedHeaders with(String name, String value) {
        Map<String, String> changed = new HashMap<>(values);
        changed.put(name, value);
        return new RelayedHeaders(changed);
    }

    /** Returns the names alone, since a session's id is a secret. */
    @Override
    public String toString() {
        return values.keySet().toString();
    }
}
