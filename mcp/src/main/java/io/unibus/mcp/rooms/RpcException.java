package io.unibus.mcp.rooms;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;

/** The refusal of a request by an error of JSON-RPC, which the host gets, and not the model. */
final class RpcException extends RuntimeException {
    static final int UNSUPPORTED_VERSION = -32022;

    private static final long serialVersionUID = 1L;

    private final transient JsonMap error;

    RpcException(int code, String message) {
        this(code, message, Json.object());
    }

    RpcException(int code, String message, JsonMap data) {
        super(message);
        JsonMap plain = Json.object().with("code", code).with("message", message);
        this.error = data.fields().isEmpty() ? plain : plain.with("data", data);
    }

    JsonMap toJson() {
        return error;
    }
}
