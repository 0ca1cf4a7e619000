package io.unibus.node.http.exchange;

import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.AttachmentKey;

/**
 * Marks the requests of the one listener that serves this host without authentication. A request itself cannot prove that
 * it is local: one through a TCP forwarder, such as {@code ssh -R}, comes from loopback with the fields that its client chose.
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
