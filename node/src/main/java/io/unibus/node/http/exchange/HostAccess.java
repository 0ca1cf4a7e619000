package io.unibus.node.http.exchange;

import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.AttachmentKey;

/**
 * Marks the requests of the one listener that shows this host the status and the metrics, without names.
 */
public final class HostAccess implements HttpHandler {
    private static final AttachmentKey<HostAccess> MARK = AttachmentKey.create(HostAccess.class);

    private final HttpHandler next;

    public HostAccess(HttpHandler next) {
        this.next = next;
    }

    @Override
    public void handleRequest(HttpServerExchange exchange) throws Exception {
        exchange.putAttachment(MARK, this);
        next.handleRequest(exchange);
    }

    static boolean covers(HttpServerExchange exchange) {
        return exchange.getAttachment(MARK) != null;
    }
}
