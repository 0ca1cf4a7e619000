package io.unibus.protocol.internal.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Parses one JSON text into values of the type {@code V}. Nesting and the number of values are limited during parsing,
 * because the result can be many times as large as the text. Used once, by one thread.
 */
public final class JsonTree<V> {
    /** Converts the current token, which is a string, a number, a boolean or null. */
    public interface Scalar<V> {
        V read(JsonParser parser) throws IOException;
    }

    /** The functions that create the values of a tree, and the exception for a reason that quotes no input. */
    public record Model<V>(
            Scalar<V> scalar,
            Function<Map<String, V>, V> object,
            Function<List<V>, V> array,
            Function<String, RuntimeException> refusal) {}

    private final JsonParser parser;
    private final int maxValues;
    private final Model<V> model;
    private int values;

    public JsonTree(JsonParser parser, int maxValues, Model<V> model) {
        this.parser = parser;
        this.maxValues = maxValues;
        this.model = model;
    }

    /** Parses a text that holds exactly one JSON value. */
    public V read() throws IOException {
        require(parser.nextToken() != null, "the text is empty; it must be JSON");
        V value = value();
        require(parser.nextToken() == null, "there is more text after the end of the JSON value");
        return value;
    }

    private V value() throws IOException {
        if (++values > maxValues) {
            throw model.refusal().apply("there are more than " + maxValues + " values");
        }
        if (parser.hasToken(JsonToken.START_OBJECT)) {
            Map<String, V> fields = new LinkedHashMap<>();
            while (parser.nextToken() != JsonToken.END_OBJECT) {
                String name = parser.currentName();
                parser.nextToken();
                require(fields.put(name, value()) == null, "a JSON object has the same name twice");
            }
            return model.object().apply(fields);
        }
        if (parser.hasToken(JsonToken.START_ARRAY)) {
            List<V> elements = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                elements.add(value());
            }
            return model.array().apply(elements);
        }
        require(parser.hasCurrentToken() && parser.currentToken().isScalarValue(), "a JSON value is missing");
        return model.scalar().read(parser);
    }

    private void require(boolean condition, String reason) {
        if (!condition) {
            throw model.refusal().apply(reason);
        }
    }
}
