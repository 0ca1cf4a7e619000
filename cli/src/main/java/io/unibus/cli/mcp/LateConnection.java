package io.unibus.cli.mcp;

import io.unibus.client.UnibusClient;
import io.unibus.mcp.RemoteServer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects when a server is first needed, and again after a failure: an assistant starts its commands once, maybe without a network.
 * One thread asks it; any may close it.
 */
final class LateConnection implements Supplier<RemoteServer>, AutoCloseable {
    private final Supplier<UnibusClient> connect;
    private final Function<UnibusClient, RemoteServer> find;
    private volatile @Nullable UnibusClient bus;
    private volatile boolean isClosed;
    private @Nullable RemoteServer server;

    LateConnection(Supplier<UnibusClient> connect, Function<UnibusClient, RemoteServer> find) {
        this.connect = connect;
        this.find = find;
    }

    @Override
    public RemoteServer get() {
        UnibusClient connected = bus;
        if (connected == null) {
            connected = connect.get();
            bus = connected;
            if (isClosed) {
                connected.close();
            }
        }
        if (server == null) {
            server = find.apply(connected);
        }
        return server;
    }

    @Override
    public void close() {
        isClosed = true;
        UnibusClient connected = bus;
        if (connected != null) {
            connected.close();
        }
    }
}
