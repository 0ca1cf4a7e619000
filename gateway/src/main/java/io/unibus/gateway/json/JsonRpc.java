package io.unibus.gateway.json;

import java.util.Optional;

/** The messages and error codes of JSON-RPC 2.0, for the gateway and for MCP. */
public final class JsonRpc {
    public static final int PARSE_ERROR = -32700;
    public static final int INVALID_REQUEST = -32600;
    public static final int METHOD_NOT_FOUND = -32601;
    public static final int INVALID_PARAMS = -32602;

    private static final JsonMap MESSAGE = Json.object().with("jsonrpc", "2.0");

    private JsonRpc() {}

    /** Returns the method of a message; empty unless it is a request or a notification of this version. */
    public static Optional<String> methodOf(JsonMap message) {
        return message.get("jsonrpc").equals(MESSAGE.get("jsonrpc"))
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
