package io.unibus.protocol;

import com.fasterxml.jackson.core.JsonToken;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A JSON object that is read strictly: duplicate fields, wrong types and trailing text are refused, and unknown fields
 * by {@link #refuseUnknownFields}, except in answers. A field that is {@code null} counts as absent. Not thread-safe.
 *
 * <p>All failures are {@link MalformedException}s of the kind {@code json}, whose message names the field.
 */
public final class JsonObject {
    private static final int MAX_REASON_LENGTH = 500;

    private final JsonOrigin origin;
    private final String path;
    private final Map<String, Object> fields;
    private final Set<String> readFields = new LinkedHashSet<>();

    private JsonObject(JsonOrigin origin, String path, Map<String, Object> fields) {
        this.origin = origin;
        this.path = path;
        this.fields = fields;
    }

    /** Parses UTF-8 bytes that hold exactly one JSON object of at most 20,000 values. */
    public static JsonObject parse(byte[] utf8) {
        return parse(utf8, JsonOrigin.RECORD);
    }

    /**
     * Parses the answer of a node that holds exactly one JSON object. Unknown fields are ignored at any depth, since a
     * newer node may send more.
     */
    public static JsonObject parseAnswer(byte[] utf8) {
        return parse(utf8, JsonOrigin.ANSWER);
    }

    private static JsonObject parse(byte[] utf8, JsonOrigin origin) {
        return new JsonObject(origin, "", asObject("the body", origin.read(utf8)));
    }

    /** Parses the answer of a node that holds exactly one JSON array of objects, like {@link #parseAnswer}. */
    public static List<JsonObject> parseArray(byte[] utf8) {
        if (!(JsonOrigin.ANSWER.read(utf8) instanceof List<?> items)) {
            throw malformed("the body must be a JSON array");
        }
        List<JsonObject> objects = new ArrayList<>();
        for (Object item : items) {
            String place = "[" + objects.size() + "]";
            objects.add(new JsonObject(JsonOrigin.ANSWER, place + ".", asObject(place, item)));
        }
        return objects;
    }

    public String requiredString(String name) {
        return string(name).orElseThrow(() -> missing(name));
    }

    public Optional<String> string(String name) {
        return field(name).map(value -> as(String.class, value, name, "a string"));
    }

    public boolean requiredBoolean(String name) {
        return bool(name).orElseThrow(() -> missing(name));
    }

    public Optional<Boolean> bool(String name) {
        return field(name).map(value -> as(Boolean.class, value, name, "true or false"));
    }

    public long requiredLong(String name) {
        return number(name).orElseThrow(() -> missing(name));
    }

    public Optional<Long> number(String name) {
        return field(name).map(value -> as(Long.class, value, name, "a whole number"));
    }

    /** Returns an RFC 3339 time, whose year has four digits. */
    public Instant requiredInstant(String name) {
        String text = requiredString(name);
        try {
            if (text.startsWith("+") || text.startsWith("-")) {
                throw new DateTimeException("the year has other than four digits");
            }
            return Instant.parse(text);
        } catch (DateTimeException e) {
            throw wrongType(name, "a time like 2026-11-21T08:50:00Z");
        }
    }

    public Optional<JsonObject> object(String name) {
        return field(name)
                .map(value -> new JsonObject(origin, path + name + ".", asObject("field " + path + name, value)));
    }

    /** Returns an array whose items are all objects; empty when absent. */
    public List<JsonObject> objects(String name) {
        List<?> items = as(List.class, field(name).orElse(List.of()), name, "an array of objects");
        List<JsonObject> objects = new ArrayList<>();
        for (Object item : items) {
            String place = path + name + "[" + objects.size() + "]";
            objects.add(new JsonObject(origin, place + ".", asObject("field " + place, item)));
        }
        return objects;
    }

    /** Returns an object whose values are all strings, in the order written; empty when absent. */
    public Map<String, String> stringMap(String name) {
        Map<String, String> strings = new LinkedHashMap<>();
        object(name)
                .ifPresent(
                        object -> object.fields.keySet().forEach(key -> strings.put(key, object.requiredString(key))));
        return strings;
    }

    /** Returns an array whose items are all strings; empty when absent. */
    public List<String> strings(String name) {
        List<?> items = as(List.class, field(name).orElse(List.of()), name, "an array of strings");
        List<String> strings = new ArrayList<>();
        items.forEach(item -> strings.add(as(String.class, item, name, "an array of strings")));
        return strings;
    }

    /**
     * Throws when the object has a field that was never read, unless it is part of an answer. Call it after reading all
     * known fields.
     */
    public void refuseUnknownFields() {
        if (origin != JsonOrigin.ANSWER && !readFields.containsAll(fields.keySet())) {
            Set<String> unknown = new TreeSet<>(fields.keySet());
            unknown.removeAll(readFields);
            throw malformed("unknown field " + path + String.join(", " + path, unknown) + "; known are "
                    + String.join(", ", readFields));
        }
    }

    private Optional<Object> field(String name) {
        readFields.add(name);
        return Optional.ofNullable(fields.get(name)).filter(value -> value != JsonToken.VALUE_NULL);
    }

    private <T> T as(Class<T> type, Object value, String name, String expected) {
        if (!type.isInstance(value)) {
            throw wrongType(name, expected);
        }
        return type.cast(value);
    }

    private MalformedException missing(String name) {
        return malformed("field " + path + name + " is missing");
    }

    private MalformedException wrongType(String name, String expected) {
        return malformed("field " + path + name + " must be " + expected);
    }

    /**
     * Creates an exception with a shortened reason, since the reason may quote names from the text that are as long as
     * the text.
     */
    static MalformedException malformed(String reason) {
        return new MalformedException(
                "json", reason.length() <= MAX_REASON_LENGTH ? reason : reason.substring(0, MAX_REASON_LENGTH) + "...");
    }

    @SuppressWarnings("unchecked") // JsonTree creates no other maps
    private static Map<String, Object> asObject(String what, Object value) {
        if (value instanceof Map<?, ?> map) {
            return (Map<String, Object>) map;
        }
        throw malformed(what + " must be a JSON object");
    }
}
