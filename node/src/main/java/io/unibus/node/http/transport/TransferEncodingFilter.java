package io.unibus.node.http.transport;

import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.HeaderValues;
import io.undertow.util.Headers;
import io.unibus.node.http.exchange.Problem;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Prevents request smuggling: refuses requests whose length is ambiguous, and closes the connection. If a proxy and the
 * node disagree on the end of a body, the rest of it is taken for another request, possibly of another caller (RFC
 * 9112, section 6). Undertow is more lenient.
 */
public final class TransferEncodingFilter implements HttpHandler {
    /** Allows more digits than any body needs, but too few for a number to overflow in any implementation. */
    private static final Pattern CONTENT_LENGTH = Pattern.compile("[0-9]{1,15}");

    private final HttpLimits limits;
    private final HttpHandler next;

    public TransferEncodingFilter(HttpLimits limits, HttpHandler next) {
        this.limits = limits;
        this.next = next;
    }

    @Override
    public void handleRequest(HttpServerExchange exchange) throws Exception {
        @Nullable HeaderValues lengths = exchange.getRequestHeaders().get(Headers.CONTENT_LENGTH);
        @Nullable HeaderValues encodings = exchange.getRequestHeaders().get(Headers.TRANSFER_ENCODING);
        if (lengths != null
                && (lengths.size() > 1
                        || !CONTENT_LENGTH.matcher(lengths.getFirst()).matches())) {
            refuse(exchange, "A request has at most one Content-Length, of 1 to 15 digits.");
        } else if (encodings == null) {
            next.handleRequest(exchange);
        } else if (encodings.size() > 1 || !encodings.getFirst().equalsIgnoreCase("chunked")) {
            refuse(exchange, "This node supports only the Transfer-Encoding chunked.");
        } else if (lengths != null || !exchange.isHttp11()) {
            refuse(exchange, "Transfer-Encoding needs HTTP/1.1, and cannot be combined with Content-Length.");
        } else if (!exchange.isRequestComplete() && !StrictChunkedConduit.install(exchange)) {
            refuse(
                    exchange,
                    "The chunked body is malformed; chunks have no extensions here, and there are no trailers.");
        } else {
            next.handleRequest(exchange);
        }
    }

    private void refuse(HttpServerExchange exchange, String reason) {
        exchange.setPersistent(false);
        Problem problem = Problem.of(400, "http-400", reason);
        AnswerSender.send(exchange, problem.answer().withHeader("Connection", "close"), limits);
    }
}
