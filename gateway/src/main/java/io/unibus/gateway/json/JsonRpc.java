package io.unibus.gateway.json;

import java.io.IOException;
import java.util.Optional;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;

/** The messages, error codes and checks of JSON-RPC 2.0, for the gateway and for MCP. */
public final class JsonRpc {
    public static final int PARSE_ERROR = -32700;
    public static final int INVALID_REQUEST = -32600;
    public static final int METHOD_NOT_FOUND = -32601;
    public static final int INVALID_PARAMS = -32602;

    private static final Json VERSION = Json.of("2.0");
    private static final JsonMap MESSAGE = Json.object().with("jsonrpc", VERSION);

    private JsonRpc() {}

    /** Answers a line that is too long or is no JSON. */
    public interface Refuser {
        void refuse(LineInput.Line line, int code, String reason);
    }

    /** Reads a line, and passes on its value and size, or has it refused. Returns false at the end of the input. */
    public static boolean serveNext(LineInput input, ObjIntConsumer<Json> handler, Refuser refuser) throws IOException {
        Optional<LineInput.Line> next = input.next();
        next.ifPresent(line -> {
            if (line.isTooLong()) {
                refuser.refuse(line, INVALID_REQUEST, "a line has at most " + input.maxBytes + " bytes");
                return;
            }
            Json value;
            try {
                value = Json.parse(line.bytes());
            } catch (MalformedJsonException e) {
                refuser.refuse(line, PARSE_ERROR, e.getMessage());
                return;
            }
            handler.accept(value, line.bytes().length);
        });
        return next.isPresent();
    }

    /** Returns the method of a message; empty unless it is of this version, and has no id or a valid one. */
    public static Optional<String> methodOf(JsonMap message, Predicate<Json> isValidId) {
        return VERSION.equals(message.get("jsonrpc").orElse(Json.NULL))
                        && message.get("id").map(isValidId::test).orElse(true)
                        && message.get("method").orElse(Json.NULL) instanceof Json.Text method
                ? Optional.of(method.value())
                : Optional.empty();
    }

    public static JsonMap notification(String method) {
        return MESSAGE.with("method", method);
    }

    public static JsonMap result(Json id, JsonMap result) {
        return MESSAGE.with("id", id).with("result", result);
    }

    /** Returns an error response. Where the id is unknown, MCP leaves it out, and the gateway gives null. */
    public static JsonMap error(Optional<Json> id, JsonMap error) {
        return id.map(known -> MESSAGE.with("id", known)).orElse(MESSAGE).with("error", error);
    }
}
