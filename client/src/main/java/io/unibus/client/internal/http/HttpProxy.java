package io.unibus.client.internal.http;

import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * An HTTP proxy.
 *
 * @param authorization the value of the header {@code Proxy-Authorization}, which is a secret
 */
public record HttpProxy(InetSocketAddress address, Optional<String> authorization) {
    @Override
    public String toString() {
        return "the proxy " + address.getHostString() + ":" + address.getPort();
    }
}
