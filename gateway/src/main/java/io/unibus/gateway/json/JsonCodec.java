package io.unibus.gateway.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads and writes {@link Json}. */
final class JsonCodec {
    private static final int MOST_DEPTH = 128;

    /** A value takes a hundred times the memory of its shortest text, so a limit of bytes alone would not protect the heap. */
    private static final int MOST_VALUES = 500_000;

    private static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(JsonFactory.Feature.CHARSET_DETECTION)
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(MOST_DEPTH)
                    .maxStringLength(Integer.MAX_VALUE) // the caller has limited the bytes
                    .build())
            .build();

    private final JsonParser parser;
    private int values;

    private JsonCodec(JsonParser parser) {
        this.parser = parser;
    }

    static Json read(byte[] bytes, int offset, int length) {
        try (JsonParser parser = FACTORY.createParser(bytes, offset, length)) {
            return new JsonCodec(parser).readOnly();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Json readOnly() {
        try {
            Json value = read(parser.nextToken());
            if (parser.nextToken() != null) {
                throw new MalformedJsonException("there is more than one JSON value");
            }
            return value;
        } catch (StreamConstraintsException e) {
            throw new MalformedJsonException(
                    "the JSON is deeper than " + MOST_DEPTH + " levels, or has too long a name or number");
        } catch (IOException e) { // its message would quote the input
            throw new MalformedJsonException("this is no valid JSON in UTF-8, at byte "
                    + parser.currentLocation().getByteOffset());
        }
    }

    private Json read(@Nullable JsonToken token) throws IOException {
        if (token == null) {
            throw new MalformedJsonException("there is no JSON value");
        }
        if (++values > MOST_VALUES) {
            throw new MalformedJsonException("the JSON has more than " + MOST_VALUES + " values");
        }
        return switch (token) {
            case START_OBJECT -> readObject();
            case START_ARRAY -> readArray();
            case VALUE_STRING -> new Json.Text(parser.getText());
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> new Json.Decimal(parser.getText());
            case VALUE_TRUE, VALUE_FALSE -> new Json.Bool(token == JsonToken.VALUE_TRUE);
            case VALUE_NULL -> Json.NULL;
            default -> throw new MalformedJsonException("a JSON value is missing");
        };
    }

    private Json readObject() throws IOException {
        Map<String, Json> fields = new LinkedHashMap<>();
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            if (fields.put(name, read(parser.nextToken())) != null) {
                throw new MalformedJsonException("a JSON object has the same name twice");
            }
        }
        return new JsonMap(fields);
    }

    private Json readArray() throws IOException {
        List<Json> elements = new ArrayList<>();
        for (JsonToken token = parser.nextToken(); token != JsonToken.END_ARRAY; token = parser.nextToken()) {
            elements.add(read(token));
        }
        return new Json.Array(elements);
    }

    static byte[] write(Json value) {
        ByteArrayBuilder bytes = new ByteArrayBuilder(256); // grows without doubling
        try (JsonGenerator generator = FACTORY.createGenerator(bytes)) {
            write(value, generator);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static void write(Json value, JsonGenerator generator) throws IOException {
        if (value instanceof Json.Text text) {
            generator.writeString(text.value());
        } else if (value instanceof JsonMap object) {
            generator.writeStartObject();
            for (Map.Entry<String, Json> field : object.fields().entrySet()) {
                generator.writeFieldName(field.getKey());
                write(field.getValue(), generator);
            }
            generator.writeEndObject();
        } else if (value instanceof Json.Array array) {
            generator.writeStartArray();
            for (Json element : array.values()) {
                write(element, generator);
            }
            generator.writeEndArray();
        } else {
            generator.writeRawValue(value.toString());
        }
    }
}
