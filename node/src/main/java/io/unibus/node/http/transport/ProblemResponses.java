package io.unibus.node.http.transport;

import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.StatusCodes;
import io.unibus.node.http.exchange.Problem;

/** Adds a problem document to the errors that Undertow answers by itself, without a body. */
public final class ProblemResponses implements HttpHandler {
    private final HttpLimits limits;
    private final HttpHandler next;

    public ProblemResponses(HttpLimits limits, HttpHandler next) {
        this.limits = limits;
        this.next = next;
    }

    @Override
    public void handleRequest(HttpServerExchange exchange) throws Exception {
        exchange.addDefaultResponseListener(this::fill);
        next.handleRequest(exchange);
    }

    private boolean fill(HttpServerExchange exchange) {
        int status = exchange.getStatusCode();
        if (status < 400) {
            return false;
        }
        Problem problem = switch (status) {
            case StatusCodes.SERVICE_UNAVAILABLE ->
                Problem.of(503, "busy", "This node is stopping, or has too many requests under way; try again.");
            case StatusCodes.REQUEST_ENTITY_TOO_LARGE -> BodyReader.BODY_TOO_LARGE;
            default -> Problem.of(status, "http-" + status, StatusCodes.getReason(status) + ".");
        };
        AnswerSender.send(exchange, problem.answer(), limits);
        return true;
    }
}
