package io.unibus.client.internal.bus;

import java.net.URI;

/** The two ways to a server of the bus. */
public enum BusTransport {
    /** The bus's own port, at a URL with {@code nats:} or {@code tls:}. */
    NATS,
    /** {@code /bus} on the HTTP port, at a URL with {@code ws:} or {@code wss:}. */
    WEBSOCKET;

    static BusTransport of(URI address) {
        return address.getScheme().equals("ws") || address.getScheme().equals("wss") ? WEBSOCKET : NATS;
    }
}
