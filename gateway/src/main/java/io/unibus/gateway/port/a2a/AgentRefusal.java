package io.unibus.gateway.port.a2a;

import io.unibus.gateway.forward.HttpField;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.json.JsonRpc;
import io.unibus.gateway.port.http.ExposedRequest;
import io.unibus.gateway.port.http.RequestHead;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The errors of A2A that the port gives in place of the agent (sections 5.4, 9.5 and 11.6 of the specification). */
enum AgentRefusal {
    PUSH_NOTIFICATION_NOT_SUPPORTED(
            -32003, "FAILED_PRECONDITION", "Push notifications would leave the room: stream the task, or poll it."),
    CONTENT_TYPE_NOT_SUPPORTED(-32005, "INVALID_ARGUMENT", "Send the body as JSON in UTF-8, without compression."),
    PARSE_ERROR(JsonRpc.PARSE_ERROR, "INVALID_ARGUMENT", "The body is not a valid request in JSON.");

    /** An agent could read a body of another type or charset differently, and so find a push configuration in it. */
    private static final Pattern PLAIN_JSON =
            Pattern.compile("(?i)application/([\\w.-]+\\+)?json(\\s*;\\s*charset=\"?utf-?8\"?)?");

    private final int rpcCode;
    private final String restStatus;
    private final String message;

    AgentRefusal(int rpcCode, String restStatus, String message) {
        this.rpcCode = rpcCode;
        this.restStatus = restStatus;
        this.message = message;
    }

    /** Returns why a request must not reach the agent. The head has the actual length of the body. */
    static Optional<AgentRefusal> of(RequestHead head, AgentRequest request) {
        if (request.configuresPush()) {
            return Optional.of(PUSH_NOTIFICATION_NOT_SUPPORTED);
        }
        boolean isPlain = head.field("content-type").stream().allMatch(PLAIN_JSON.asMatchPredicate())
                && head.field("content-encoding").stream().allMatch("identity"::equalsIgnoreCase);
        if (head.length() > 0 && !isPlain) {
            return Optional.of(CONTENT_TYPE_NOT_SUPPORTED);
        }
        return request.isMalformed() ? Optional.of(PARSE_ERROR) : Optional.empty();
    }

    /** Responds in JSON-RPC if the request has an id of that, and otherwise in REST. */
    void send(ExposedRequest request, Optional<Json> rpcId) {
        Json details = Json.array(List.of(Json.object()
                .with("@type", "type.googleapis.com/google.rpc.ErrorInfo")
                .with("reason", name())
                .with("domain", "a2a-protocol.org")));
        JsonMap error = Json.object().with("message", message);
        JsonMap body = rpcId.isPresent()
                ? JsonRpc.error(rpcId, error.with("code", rpcCode).with("data", details))
                : Json.object()
                        .with(
                                "error",
                                error.with("code", 400)
                                        .with("status", restStatus)
                                        .with("details", details));
        request.respond(
                rpcId.isPresent() ? 200 : 400,
                List.of(new HttpField("Content-Type", "application/json")),
                body.toBytes());
    }
}
