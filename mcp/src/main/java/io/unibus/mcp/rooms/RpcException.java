package io.unibus.mcp.rooms;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;

/** The refusal of a request by an error of JSON-RPC, which the host gets, and not the model. */
final class RpcException extends RuntimeException {
    static final int UNSUPPORTED_VERSION = -32022;

    private static final long serialVersionUID = 1L;

    private final transient JsonMap error;

    RpcException(int code, String message) {
        this(Json.object().with("code", code).with("message", message));
    }

    RpcException(int code, String message, JsonMap data) {
        this(Json.object().with("code", code).with("message", message).with("data", data));
    }

    private RpcException(JsonMap error) {
        super(error.requiredText("message"));
        this.error = error;
    }

    JsonMap toJson() {
        return error;
    }
}
