package io.unibus.node.bus.system;

import io.nats.client.Connection;
import io.nats.client.api.ServerInfo;

/**
 * Identifies a client's connection in a cluster. An id is never used again.
 *
 * @param serverId the id of the server, which changes when the server restarts
 * @param number the client id in nats-server, {@code cid}
 */
public record ConnectionId(String serverId, long number) {
    /** Returns the id that a connection has now, or had last. */
    public static ConnectionId of(Connection connection) {
        ServerInfo info = connection.getServerInfo();
        return new ConnectionId(info.getServerId(), info.getClientId());
    }
}
