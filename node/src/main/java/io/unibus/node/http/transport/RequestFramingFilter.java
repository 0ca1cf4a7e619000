package io.unibus.node.http.transport;

import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.HeaderValues;
import io.undertow.util.Headers;
import io.undertow.util.Protocols;
import io.unibus.node.http.exchange.Problem;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Prevents request smuggling: refuses requests whose length is ambiguous, and closes the connection. If a proxy and the
 * node disagree on the end of a body, the rest of it is taken for another request, possibly of another caller (RFC
 * 9112, section 6). Undertow is more lenient.
 *
 * <p>Also refuses other versions than HTTP/1.0 and HTTP/1.1. Undertow would answer in the version of the request, and
 * an answer that begins with {@code HTTP/0.9} is none that a client understands.
 */
public final class RequestFramingFilter implements HttpHandler {
    /** Allows more digits than any body needs, but too few for a number to overflow in any implementation. */
    private static final Pattern CONTENT_LENGTH = Pattern.compile("[0-9]{1,15}");

    private final HttpLimits limits;
    private final HttpHandler next;

    public RequestFramingFilter(HttpLimits limits, HttpHandler next) {
        this.limits = limits;
        this.next = next;
    }

    @Override
    public void handleRequest(HttpServerExchange exchange) throws Exception {
        @Nullable HeaderValues lengths = exchange.getRequestHeaders().get(Headers.CONTENT_LENGTH);
        @Nullable HeaderValues encodings = exchange.getRequestHeaders().get(Headers.TRANSFER_ENCODING);
        if (!exchange.isHttp11() && !exchange.isHttp10()) {
            exchange.setProtocol(Protocols.HTTP_1_1);
            refuse(exchange, 505, "This node supports only HTTP/1.1 and HTTP/1.0.");
        } else if (lengths != null
                && (lengths.size() > 1
                        || !CONTENT_LENGTH.matcher(lengths.getFirst()).matches())) {
            refuse(exchange, 400, "A request has at most one Content-Length, of 1 to 15 digits.");
        } else if (encodings == null) {
            next.handleRequest(exchange);
        } else if (encodings.size() > 1 || !encodings.getFirst().equalsIgnoreCase("chunked")) {
            refuse(exchange, 400, "This node supports only the Transfer-Encoding chunked.");
        } else if (lengths != null || !exchange.isHttp11()) {
            refuse(exchange, 400, "Transfer-Encoding needs HTTP/1.1, and cannot be combined with Content-Length.");
        } else if (!exchange.isRequestComplete() && !StrictChunkedConduit.install(exchange)) {
            refuse(
                    exchange,
                    400,
                    "The chunked body is malformed; chunks have no extensions here, and there are no trailers.");
        } else {
            next.handleRequest(exchange);
        }
    }

    private void refuse(HttpServerExchange exchange, int status, String reason) {
        exchange.setPersistent(false);
        Problem problem = Problem.of(status, "http-" + status, reason);
        AnswerSender.send(exchange, problem.answer().withHeader("Connection", "close"), limits);
    }
}
