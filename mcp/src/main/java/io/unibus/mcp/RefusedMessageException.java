package io.unibus.mcp;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;

/** The refusal of a client's message, of which the server has received nothing. */
public final class RefusedMessageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient JsonMap response;

    RefusedMessageException(Json id, String code, String message) {
        super(message);
        this.response = BridgeErrors.response(id, code, message);
    }

    /** Returns the JSON-RPC error for the client. */
    public JsonMap response() {
        return response;
    }
}
