package io.unibus.gateway.http;

import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.loopback.CallStatuses;
import io.unibus.gateway.loopback.HttpProblem;
import io.unibus.gateway.view.GatewayException;

/** The one place at which the gateway's errors become statuses and problem documents (RFC 9457). */
final class Problems {
    private Problems() {}

    static JsonMap document(GatewayException error) {
        return new HttpProblem(status(error), error.code(), error.getMessage())
                .toJson()
                .withOptional("ran", error.ran())
                .withAll(error.details());
    }

    /** Returns the status for the body of a worker's HTTP server, whose call fails with a code such as {@code http-429}. */
    static int statusOfServer(String code) {
        return switch (code) {
            case "http-401", "http-407" -> 403; // these would ask for the client's own credentials
            case "http-408", "http-421" -> 502; // clients repeat a request after these by themselves
            default -> code.matches("http-[45]\\d\\d") ? Integer.parseInt(code.substring("http-".length())) : 502;
        };
    }

    static int status(GatewayException error) {
        if (error.status().isPresent()) {
            // Here, 401 means the gateway's token, and not the identity that a node has refused.
            int status = error.status().getAsInt();
            return status == 401 ? 403 : status;
        }
        return switch (error.code()) {
            case "invalid-params", "invalid-request" -> 400;
            case "revoked" -> 403;
            case "room-not-found", "job-not-found", "unknown-stream" -> 404;
            case "conflict", "cannot-listen", "state-in-use", "ambiguous-room", "room-without-history" -> 409;
            case "messages-lost" -> 410;
            case "internal", "state-directory", "sealing", "local-file" ->
                error.ran().isPresent() ? 502 : 500;
            case "overloaded", "outbox-full", "unreachable", "not-sent", "closed", "too-slow" -> 503;
            case "outcome-unknown" -> 504;
            default -> CallStatuses.GATEWAY.of(error.code());
        };
    }
}
