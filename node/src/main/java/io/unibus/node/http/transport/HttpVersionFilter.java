package io.unibus.node.http.transport;

import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.HttpString;
import io.undertow.util.Protocols;
import io.undertow.util.StatusCodes;
import io.unibus.node.http.exchange.Problem;

/**
 * Refuses requests of other versions than HTTP/1.0 and HTTP/1.1. Undertow would answer in the version of the request,
 * and an answer that begins with {@code HTTP/0.9} is none that a client understands.
 */
public final class HttpVersionFilter implements HttpHandler {
    private static final Problem UNSUPPORTED = Problem.of(
            StatusCodes.HTTP_VERSION_NOT_SUPPORTED, "http-505", "This node supports only HTTP/1.1 and HTTP/1.0.");

    private final HttpLimits limits;
    private final HttpHandler next;

    public HttpVersionFilter(HttpLimits limits, HttpHandler next) {
        this.limits = limits;
        this.next = next;
    }

    @Override
    public void handleRequest(HttpServerExchange exchange) throws Exception {
        HttpString version = exchange.getProtocol();
        if (version.equals(Protocols.HTTP_1_1) || version.equals(Protocols.HTTP_1_0)) {
            next.handleRequest(exchange);
            return;
        }
        exchange.setProtocol(Protocols.HTTP_1_1);
        exchange.setPersistent(false);
        AnswerSender.send(exchange, UNSUPPORTED.answer().withHeader("Connection", "close"), limits);
    }
}
