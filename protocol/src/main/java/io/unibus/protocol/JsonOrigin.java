package io.unibus.protocol;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;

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
    final JsonFactory factory;

    /** The maximum number of values, objects and arrays included. */
    final int maxValues;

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
}
