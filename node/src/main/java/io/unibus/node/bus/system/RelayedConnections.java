package io.unibus.node.bus.system;

import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The connections that this node relays from its HTTP port to its child, with the addresses of their clients. The child
 * sees only the node's address. Thread-safe.
 */
public final class RelayedConnections {
    private final Map<ConnectionId, InetAddress> clients = new ConcurrentHashMap<>();

    /** Adds a connection, before its client can log in. */
    public void add(ConnectionId connection, InetAddress client) {
        clients.put(connection, client);
    }

    public void remove(ConnectionId connection) {
        clients.remove(connection);
    }

    /** Returns the address of a connection's client; empty if this node does not relay that connection. */
    public Optional<InetAddress> addressOf(ConnectionId connection) {
        return Optional.ofNullable(clients.get(connection));
    }

    public int count() {
        return clients.size();
    }
}
