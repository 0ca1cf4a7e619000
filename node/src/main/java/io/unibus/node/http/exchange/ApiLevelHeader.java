package io.unibus.node.http.exchange;

import io.undertow.server.HttpServerExchange;
import io.undertow.util.HeaderValues;
import io.undertow.util.HttpString;
import io.unibus.protocol.ApiLevel;
import io.unibus.protocol.Headers;
import io.unibus.protocol.MalformedException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the header with which a request asks for the fields of an {@link ApiLevel}. */
public final class ApiLevelHeader {
    public static final Problem MALFORMED = Problem.of(
            400,
            "http-400",
            "Send the header " + Headers.API_LEVEL + " at most once, with a whole number from 1 on; this node has the"
                    + " levels up to " + ApiLevel.latest().number() + ".");

    private static final HttpString NAME = new HttpString(Headers.API_LEVEL);

    private ApiLevelHeader() {}

    /** Returns the level of a request; empty when the header is malformed. */
    public static Optional<ApiLevel> read(HttpServerExchange exchange) {
        @Nullable HeaderValues values = exchange.getRequestHeaders().get(NAME);
        try {
            return Optional.of(values == null ? ApiLevel.V1 : ApiLevel.parse(String.join(",", values)));
        } catch (MalformedException e) {
            return Optional.empty();
        }
    }

    /** Returns the level at which to answer a request, also one whose header is malformed. */
    public static ApiLevel ofAnswer(HttpServerExchange exchange) {
        return read(exchange).orElse(ApiLevel.V1);
    }
}
