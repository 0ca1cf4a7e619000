package io.unibus.node.bus.system;

import io.nats.client.AuthHandler;
import io.nats.client.Options;
import io.unibus.client.FilteredDataPort;

/** The options that every jnats connection of the node and of its commands begins with. */
public final class ConnectionOptions {
    private ConnectionOptions() {}

    /**
     * Returns the options of a connection that survives the headers of any member, and never sends a message late.
     *
     * @param name shown by the server in its list of connections
     */
    public static Options.Builder of(String url, String name, AuthHandler login) {
        return Options.builder()
                .server(url)
                .connectionName(name)
                .authHandler(login)
                .dataPortType(FilteredDataPort.class.getName())
                .reconnectBufferSize(0)
                .reportNoResponders();
    }
}
