package io.unibus.protocol;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.unibus.protocol.internal.json.JsonTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The kind of a JSON text, which sets the limits of its nesting and of the number of its values. */
@SuppressWarnings("ImmutableEnumChecker") // the factory is never configured after it was built
enum JsonOrigin {
    /** A request or a stored record. The largest are lists of endpoints, and a body of 1 MiB holds fewer of these. */
    RECORD(6, 20_000),

    /**
     * The answer of a node, with room for the nesting of unknown fields. The 8 MiB that a client accepts hold fewer
     * values, since the shortest records take 12 bytes for each.
     */
    ANSWER(32, 1024 * 1024);

    /** The source of parsers. It caches no field names: most of them are endpoints, which the sender chooses. */
    private final JsonFactory factory;

    /** The maximum number of values, objects and arrays included. */
    private final int maxValues;

    JsonOrigin(int maxNesting, int maxValues) {
        this.factory = new JsonFactoryBuilder()
                .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(maxNesting)
                        .build())
                .build();
        this.maxValues = maxValues;
    }

    /** Parses one value in UTF-8 into maps, lists and plain values, with {@link JsonToken#VALUE_NULL} for null. */
    Object read(byte[] utf8) {
        var model = new JsonTree.Model<Object>(JsonOrigin::scalar, map -> map, list -> list, JsonObject::malformed);
        try (JsonParser parser = openParser(utf8)) {
            return new JsonTree<>(parser, maxValues, model).read();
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
    private JsonParser openParser(byte[] utf8) throws IOException {
        CharBuffer text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(utf8));
        return factory.createParser(text.array(), text.arrayOffset(), text.length());
    }

    /** Returns the location of a fault as text; empty when it has none, as when a limit was exceeded. */
    private static String place(@Nullable JsonLocation location) {
        return location == null ? "" : " (line " + location.getLineNr() + ", column " + location.getColumnNr() + ")";
    }

    private static Object scalar(JsonParser parser) throws IOException {
        return switch (parser.currentToken()) {
            case VALUE_STRING -> parser.getText();
            case VALUE_NUMBER_INT -> parser.getLongValue();
            case VALUE_NUMBER_FLOAT -> parser.getDoubleValue();
            case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
            default -> JsonToken.VALUE_NULL;
        };
    }
}
