package io.unibus.node.bus.system;

import io.unibus.store.nats.ServerJson;

/**
 * The figures that a nats-server has counted since its start.
 *
 * @param connections the open connections of clients, those of the node itself included
 * @param storedBytes what its streams take on the disk
 */
public record ServerStatistics(
        long connections, long messagesIn, long messagesOut, long bytesIn, long bytesOut, long storedBytes) {
    /** Reads the answer to a {@code VARZ} request. */
    static ServerStatistics of(ServerJson answer) {
        ServerJson data = answer.object("data");
        ServerJson jetStream = data.object("jetstream").object("stats");
        return new ServerStatistics(
                data.number("connections"),
                data.number("in_msgs"),
                data.number("out_msgs"),
                data.number("in_bytes"),
                data.number("out_bytes"),
                jetStream.number("storage"));
    }
}
