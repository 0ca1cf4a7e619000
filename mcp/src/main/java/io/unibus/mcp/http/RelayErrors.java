package io.unibus.mcp.http;

import io.unibus.client.CallException;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.loopback.CallStatuses;
import io.unibus.mcp.BridgeErrors;
import io.unibus.mcp.Envelope;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Optional;

/** The failures of an exchange that are not the server's own answer, as HTTP statuses and JSON-RPC errors. */
final class RelayErrors {
    static final String BAD_REQUEST = "bad-request";
    static final String UNKNOWN_SESSION = "unknown-session";
    static final String TOO_MANY_STREAMS = "too-many-streams";
    static final String SERVER_DOWN = "server-down";
    static final String REDIRECTED = "redirected";

    private RelayErrors() {}

    /** Returns the failure whose status makes a client begin a new session. */
    static CallException unknownSession() {
        return new CallException(
                UNKNOWN_SESSION, "the session has ended, or is another member's: initialize a new one");
    }

    /** Returns the failure after which a client keeps its session. */
    static CallException workerAway() {
        return new CallException(
                CallException.NO_WORKER,
                "`unibus mcp expose` cannot be reached at the moment: send the request again, in the same session");
    }

    static int statusOf(CallException failure) {
        return switch (failure.code()) {
            case BAD_REQUEST -> 400;
            case UNKNOWN_SESSION -> 404;
            case TOO_MANY_STREAMS -> 503;
            default -> CallStatuses.MCP_RELAY.of(failure.code());
        };
    }

    /** Returns the id of a body that is a JSON-RPC request. */
    static Optional<Json> idOf(byte[] body) throws IOException {
        return Optional.of(Envelope.read(new ByteArrayInputStream(body)))
                .filter(Envelope::isRequest)
                .map(Envelope::id);
    }

    static JsonMap response(Json id, CallException failure) {
        return BridgeErrors.response(id, failure.code(), String.valueOf(failure.getMessage()));
    }
}
