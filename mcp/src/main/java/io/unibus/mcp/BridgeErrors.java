package io.unibus.mcp;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.json.JsonRpc;
import java.util.Optional;

/** Builds the JSON-RPC errors that a bridge sends in place of the client or the server. */
public final class BridgeErrors {
    public static final String PARSE_ERROR = "parse-error";
    public static final String INVALID_REQUEST = "invalid-request";
    static final String ROOTS_REFUSED = "roots-refused";

    /** MCP 2026-07-28 asks for numbers outside the range that JSON-RPC reserves, -32768 to -32000. */
    private static final int BRIDGE_FAILURE = -31000;

    private BridgeErrors() {}

    /**
     * Returns an error response.
     *
     * @param id {@link Json#NULL} if it is unknown; MCP then omits the field
     */
    public static JsonMap response(Json id, String code, String message) {
        JsonMap error = Json.object()
                .with("code", numberOf(code))
                .with("message", "unibus: " + message)
                .with("data", Json.object().with("code", code));
        return JsonRpc.error(Optional.of(id).filter(known -> !known.equals(Json.NULL)), error);
    }

    private static int numberOf(String code) {
        return switch (code) {
            case PARSE_ERROR -> JsonRpc.PARSE_ERROR;
            case INVALID_REQUEST -> JsonRpc.INVALID_REQUEST;
            case ROOTS_REFUSED -> JsonRpc.METHOD_NOT_FOUND; // the response of a client that does not support roots
            default -> BRIDGE_FAILURE;
        };
    }
}
