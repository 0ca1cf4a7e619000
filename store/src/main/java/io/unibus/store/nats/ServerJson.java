package io.unibus.store.nats;

import io.nats.client.support.JsonParser;
import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
import java.io.IOException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * A JSON object that a nats-server has written. The servers leave out what is zero, false or empty, so an absent field reads as that.
 *
 * <p>{@code protocol.JsonObject} would refuse a whole answer for one unsigned counter that has wrapped around, or for more than a million
 * values, as in a stream's list of deleted sequences. So this class, and no other, uses the parser that jnats calls internal.
 */
public final class ServerJson {
    public static final ServerJson EMPTY = new ServerJson(JsonValue.EMPTY_MAP);

    private final JsonValue value;

    private ServerJson(JsonValue value) {
        this.value = value;
    }

    /** Parses UTF-8. Any value but an object has no fields, and neither has an empty text. */
    public static ServerJson parse(byte[] json) throws IOException {
        return new ServerJson(JsonParser.parse(json));
    }

    /** Returns whether a field is present, and not {@code null}. */
    public boolean has(String name) {
        return JsonValueUtils.readValue(value, name) != null;
    }

    public Set<String> names() {
        return value.map == null ? Set.of() : value.map.keySet();
    }

    public ServerJson object(String name) {
        return new ServerJson(JsonValueUtils.readObject(value, name));
    }

    public List<ServerJson> objects(String name) {
        return JsonValueUtils.listOf(JsonValueUtils.readValue(value, name), ServerJson::new);
    }

    public String text(String name) {
        return Objects.requireNonNullElse(JsonValueUtils.readString(value, name), "");
    }

    public List<String> texts(String name) {
        return JsonValueUtils.readStringList(value, name);
    }

    /** Decodes a field in base64. */
    public byte[] bytes(String name) {
        return Base64.getDecoder().decode(text(name));
    }

    public Optional<Instant> time(String name) {
        return Optional.ofNullable(JsonValueUtils.readDate(value, name)).map(Instant::from);
    }

    public boolean flag(String name) {
        return JsonValueUtils.readBoolean(value, name);
    }

    public long number(String name) {
        return number(name, 0);
    }

    /** Returns a whole number; the fallback if it is absent or too large. */
    public long number(String name, long fallback) {
        return JsonValueUtils.readLong(value, name, fallback);
    }

    public int integer(String name, int fallback) {
        return JsonValueUtils.readInteger(value, name, fallback);
    }

    public List<Long> numbers(String name) {
        return JsonValueUtils.readLongList(value, name);
    }

    @Override
    public String toString() {
        return value.toString();
    }
}
