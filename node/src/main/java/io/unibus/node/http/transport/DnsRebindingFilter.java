package io.unibus.node.http.transport;

import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.Headers;
import io.unibus.embeddednats.HostPort;
import io.unibus.node.config.LoopbackAddresses;
import io.unibus.node.http.exchange.OwnAuthorities;
import io.unibus.node.http.exchange.Problem;
import org.jspecify.annotations.Nullable;

/**
 * Prevents DNS rebinding on a loopback listener: refuses requests whose {@code Host} is neither an IP address, nor
 * {@code localhost}, nor a name that the operator has configured. Otherwise a web page could resolve its own name to
 * 127.0.0.1, and make its visitor's browser send requests to the node.
 */
public final class DnsRebindingFilter implements HttpHandler {
    private final boolean enabled;
    private final HttpLimits limits;
    private final OwnAuthorities authorities;
    private final HttpHandler next;
    /** The value that was allowed last, since most requests have the same. */
    private volatile String lastAllowed = "localhost";

    public DnsRebindingFilter(HostPort listen, OwnAuthorities authorities, HttpLimits limits, HttpHandler next) {
        this.authorities = authorities;
        this.limits = limits;
        this.enabled = LoopbackAddresses.contains(listen);
        this.next = next;
    }

    @Override
    public void handleRequest(HttpServerExchange exchange) throws Exception {
        if (enabled && !isAllowed(exchange.getRequestHeaders().getFirst(Headers.HOST))) {
            AnswerSender.send(
                    exchange,
                    Problem.of(
                                    421,
                                    "host-not-allowed",
                                    "This node listens on loopback only: use its address or localhost, or start it"
                                            + " with --http-names and the name that your proxy passes on.")
                            .answer(),
                    limits);
            return;
        }
        next.handleRequest(exchange);
    }

    /**
     * Returns whether the value of {@code Host} is allowed. Only HTTP/1.0 requests lack the field, and no browser sends
     * those.
     */
    private boolean isAllowed(@Nullable String host) {
        if (host == null || host.equals(lastAllowed)) {
            return true;
        }
        boolean allowed = OwnAuthorities.isAddress(host) || authorities.isConfigured(host);
        if (allowed) {
            lastAllowed = host;
        }
        return allowed;
    }
}
