package io.unibus.protocol;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Parses one JSON text into maps, lists and plain values. Nesting and the number of values are limited during parsing,
 * because the result can be many times as large as the text. Used once, by one thread.
 */
final class JsonTree {
    private final JsonParser parser;
    private final int maxValues;
    private int values;

    private JsonTree(JsonParser parser, int maxValues) {
        this.parser = parser;
        this.maxValues = maxValues;
    }

    /** Parses UTF-8 bytes that hold exactly one JSON value. */
    static @Nullable Object read(byte[] utf8, JsonOrigin origin) {
        try (JsonParser parser = openParser(utf8, origin)) {
            if (parser.nextToken() == null) {
                throw JsonObject.malformed("the body is empty; it must be JSON");
            }
            Object value = new JsonTree(parser, origin.maxValues).value();
            if (parser.nextToken() != null) {
                throw JsonObject.malformed("there is more text after the end of the JSON value");
            }
            return value;
        } catch (JsonProcessingException e) {
            throw JsonObject.malformed(e.getOriginalMessage() + place(e.getLocation()));
        } catch (CharacterCodingException e) {
            throw JsonObject.malformed("the body is not UTF-8");
        } catch (IOException e) {
            throw new UncheckedIOException(e); // reading from memory
        }
    }

    /**
     * Creates a parser over strictly decoded text. The parser's own decoder guesses the encoding, and accepts overlong
     * forms and surrogates as UTF-8.
     */
    private static JsonParser openParser(byte[] utf8, JsonOrigin origin) throws IOException {
        CharBuffer text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(utf8));
        return origin.factory.createParser(text.array(), text.arrayOffset(), text.length());
    }

    /** Returns the location of a fault as text; empty when it has none, as when a limit was exceeded. */
    private static String place(@Nullable JsonLocation location) {
        return location == null ? "" : " (line " + location.getLineNr() + ", column " + location.getColumnNr() + ")";
    }

    private @Nullable Object value() throws IOException {
        values++;
        if (values > maxValues) {
            throw JsonObject.malformed("there are more than " + maxValues + " values");
        }
        return switch (parser.currentToken()) {
            case START_OBJECT -> object();
            case START_ARRAY -> array();
            case VALUE_STRING -> parser.getText();
            case VALUE_NUMBER_INT -> parser.getLongValue();
            case VALUE_NUMBER_FLOAT -> parser.getDoubleValue();
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            case VALUE_NULL -> null;
            default -> throw JsonObject.malformed("unexpected " + parser.currentToken());
        };
    }

    private Map<String, @Nullable Object> object() throws IOException {
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String name = parser.currentName();
            parser.nextToken();
            object.put(name, value());
        }
        return object;
    }

    private List<@Nullable Object> array() throws IOException {
        List<@Nullable Object> array = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            array.add(value());
        }
        return array;
    }
}
