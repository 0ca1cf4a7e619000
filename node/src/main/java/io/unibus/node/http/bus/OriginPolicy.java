package io.unibus.node.http.bus;

import io.undertow.server.HttpServerExchange;
import io.undertow.util.HeaderValues;
import io.undertow.util.Headers;
import io.unibus.node.config.NodeConfig;
import io.unibus.node.config.WebOrigin;
import io.unibus.node.http.exchange.OwnAuthorities;
import io.unibus.protocol.SignedRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides which web pages may connect to the bus: the node's own, and those of the configured sites. A browser lets any
 * page open a WebSocket to any address that it reaches, and only names the page's site in the field {@code Origin}.
 */
final class OriginPolicy {
    private final List<WebOrigin> configured;
    private final OwnAuthorities authorities;

    OriginPolicy(NodeConfig config) {
        this.configured = config.busOrigins();
        this.authorities =
                new OwnAuthorities(config.tls().isOn() ? "https" : "http", config.http(), config.httpNames());
    }

    /** Returns whether a request comes from no page, or from one that is allowed. */
    boolean admits(HttpServerExchange exchange) {
        @Nullable HeaderValues origins = exchange.getRequestHeaders().get(Headers.ORIGIN);
        return origins == null
                || origins.stream()
                        .allMatch(text -> WebOrigin.parse(text)
                                .filter(origin -> configured.contains(origin) || isOwn(origin, exchange))
                                .isPresent());
    }

    /**
     * Returns whether the page came from where the request goes. A name must also be one of the node's: a site can resolve
     * its own name to the node's address (DNS rebinding). Without TLS here, a proxy may have added it.
     */
    private boolean isOwn(WebOrigin origin, HttpServerExchange exchange) {
        @Nullable String host = exchange.getRequestHeaders().getFirst(Headers.HOST);
        return host != null
                && (origin.scheme().equals("https") || !exchange.isSecure())
                && origin.authority().equals(SignedRequest.authority(origin.scheme(), host))
                && (OwnAuthorities.isAddress(host) || authorities.contains(host, exchange.getDestinationAddress()));
    }
}
