package io.unibus.node.bus.system;

/**
 * Identifies a client's connection in a cluster. An id is never used again.
 *
 * @param serverId the id of the server, which changes when the server restarts
 * @param number the client id in nats-server, {@code cid}
 */
public record ConnectionId(String serverId, long number) {}
