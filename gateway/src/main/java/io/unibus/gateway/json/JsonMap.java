package io.unibus.gateway.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A JSON object, whose fields keep their order. Immutable. The typed getters take {@code null} for absent, and throw {@link
 * MalformedJsonException} for a value of another type.
 */
public final class JsonMap implements Json {
    static final JsonMap EMPTY = new JsonMap(FewFields.NONE);

    private final Map<String, Json> fields;

    /** @param fields not copied */
    JsonMap(Map<String, Json> fields) {
        this.fields = fields;
    }

    /** Returns an object with a copy of these fields. */
    public static JsonMap of(Map<String, ? extends Json> fields) {
        return new JsonMap(new LinkedHashMap<>(fields));
    }

    public Map<String, Json> fields() {
        return Collections.unmodifiableMap(fields);
    }

    /** Returns the fields without a guard against changes. */
    Set<Map.Entry<String, Json>> entries() {
        return fields.entrySet();
    }

    /** Returns a copy in which a field is added or replaced. */
    public JsonMap with(String name, Json value) {
        if (fields instanceof FewFields few && few.canAdd(name)) {
            return new JsonMap(few.plus(name, value));
        }
        Map<String, Json> copy = new LinkedHashMap<>(fields);
        copy.put(name, value);
        return new JsonMap(copy);
    }

    public JsonMap with(String name, String text) {
        return with(name, Json.of(text));
    }

    public JsonMap with(String name, long number) {
        return with(name, Json.of(number));
    }

    public JsonMap with(String name, boolean truth) {
        return with(name, Json.of(truth));
    }

    /** Returns a copy with a text, or this object if there is none. */
    public JsonMap withOptional(String name, Optional<String> text) {
        return text.map(present -> with(name, present)).orElse(this);
    }

    /** Returns a copy with all fields of another object. */
    public JsonMap withAll(JsonMap other) {
        if (fields instanceof FewFields && other.fields instanceof FewFields) {
            JsonMap all = this;
            for (Map.Entry<String, Json> field : other.entries()) {
                all = all.with(field.getKey(), field.getValue());
            }
            return all;
        }
        Map<String, Json> copy = new LinkedHashMap<>(fields);
        copy.putAll(other.fields);
        return new JsonMap(copy);
    }

    public JsonMap without(String name) {
        Map<String, Json> copy = new LinkedHashMap<>(fields);
        copy.remove(name);
        return new JsonMap(copy);
    }

    /** Returns the value of a field, also if that is {@link Json#NULL}. */
    public Optional<Json> get(String name) {
        return Optional.ofNullable(fields.get(name));
    }

    public Optional<String> text(String name) {
        return typed(name, Text.class, "a string").map(Text::value);
    }

    public Optional<Long> integer(String name) {
        return typed(name, Decimal.class, "an integer")
                .map(number -> number.asLong().orElseThrow(() -> mustBe(name, "an integer")));
    }

    public Optional<Boolean> bool(String name) {
        return typed(name, Bool.class, "true or false").map(Bool::value);
    }

    public Optional<JsonMap> object(String name) {
        return typed(name, JsonMap.class, "an object");
    }

    /** Returns the values of an array; none if it is absent. */
    public List<Json> array(String name) {
        return typed(name, Array.class, "an array").map(Array::values).orElse(List.of());
    }

    /** Returns the strings of an array; none if it is absent. */
    public List<String> texts(String name) {
        return array(name).stream()
                .map(value -> as(value, Text.class, name, "an array of strings").value())
                .toList();
    }

    public String requiredText(String name) {
        return text(name).orElseThrow(() -> missing(name));
    }

    public long requiredInteger(String name) {
        return integer(name).orElseThrow(() -> missing(name));
    }

    private <T> Optional<T> typed(String name, Class<T> type, String description) {
        Json value = fields.get(name);
        return value == null || value instanceof Null
                ? Optional.empty()
                : Optional.of(as(value, type, name, description));
    }

    private static <T> T as(Json value, Class<T> type, String name, String description) {
        if (!type.isInstance(value)) {
            throw mustBe(name, description);
        }
        return type.cast(value);
    }

    private static MalformedJsonException mustBe(String name, String description) {
        return new MalformedJsonException("the field " + name + " must be " + description);
    }

    private static MalformedJsonException missing(String name) {
        return new MalformedJsonException("the field " + name + " is missing");
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof JsonMap that && fields.equals(that.fields);
    }

    @Override
    public int hashCode() {
        return fields.hashCode();
    }

    @Override
    public String toString() {
        return new String(toBytes(), UTF_8);
    }
}
