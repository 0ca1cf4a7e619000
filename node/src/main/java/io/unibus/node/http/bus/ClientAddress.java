package io.unibus.node.http.bus;

import io.undertow.server.HttpServerExchange;
import io.undertow.util.Headers;
import io.unibus.node.http.exchange.OwnAuthorities;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;

/**
 * Finds the address of a client, also behind a proxy on this host. Such a proxy appends it to {@code X-Forwarded-For};
 * earlier entries, and the field of any other sender, are the client's own claims.
 */
final class ClientAddress {
    private ClientAddress() {}

    static InetAddress of(HttpServerExchange exchange) {
        return of(
                exchange.getSourceAddress().getAddress(),
                exchange.getRequestHeaders().getLast(Headers.X_FORWARDED_FOR));
    }

    static InetAddress of(InetAddress source, @Nullable String forwardedFor) {
        if (forwardedFor == null || !source.isLoopbackAddress()) {
            return source;
        }
        String last = forwardedFor.substring(forwardedFor.lastIndexOf(',') + 1).strip();
        String literal = last.contains(":") ? "[" + last + "]" : last;
        try { // never looks up a name
            return OwnAuthorities.isIpAddress(literal) ? InetAddress.getByName(literal) : source;
        } catch (UnknownHostException e) {
            return source;
        }
    }
}
