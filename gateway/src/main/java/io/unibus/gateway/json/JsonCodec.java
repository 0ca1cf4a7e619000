package io.unibus.gateway.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import io.unibus.protocol.internal.json.JsonTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;

/** Reads and writes {@link Json}. */
final class JsonCodec {
    private static final int MAX_DEPTH = 128;

    /** A value takes a hundred times the memory of its shortest text, so a limit of bytes alone would not protect the heap. */
    private static final int MAX_VALUES = 500_000;

    private static final JsonFactory FACTORY = JsonFactory.builder()
            .recyclerPool(JsonRecyclerPools.newBoundedPool(16)) // not by thread, since a virtual one serves one request
            .disable(JsonFactory.Feature.CHARSET_DETECTION)
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(MAX_DEPTH)
                    .maxStringLength(Integer.MAX_VALUE) // the caller has limited the bytes
                    .build())
            .build();

    private static final JsonTree.Model<Json> MODEL =
            new JsonTree.Model<>(JsonCodec::scalar, JsonMap::new, Json.Array::new, MalformedJsonException::new);

    private JsonCodec() {}

    static Json read(byte[] bytes) {
        try (JsonParser parser = FACTORY.createParser(bytes)) {
            return read(parser);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Json read(JsonParser parser) {
        try {
            return new JsonTree<>(parser, MAX_VALUES, MODEL).read();
        } catch (StreamConstraintsException e) {
            throw new MalformedJsonException(
                    "the JSON is deeper than " + MAX_DEPTH + " levels, or has too long a name or number");
        } catch (IOException e) { // its message would quote the input
            throw new MalformedJsonException("this is no valid JSON in UTF-8, at byte "
                    + parser.currentLocation().getByteOffset());
        }
    }

    private static Json scalar(JsonParser parser) throws IOException {
        return switch (parser.currentToken()) {
            case VALUE_STRING -> new Json.Text(parser.getText());
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> new Json.Decimal(parser.getText());
            case VALUE_TRUE, VALUE_FALSE -> new Json.Bool(parser.getBooleanValue());
            default -> Json.NULL;
        };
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
            for (Map.Entry<String, Json> field : object.entries()) {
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
