package io.unibus.node.bus.system;

import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;

/**
 * The figures that a nats-server has counted since its start.
 *
 * @param connections the open connections of clients, those of the node itself included
 * @param storedBytes what its streams take on the disk
 */
public record ServerStatistics(
        long connections, long messagesIn, long messagesOut, long bytesIn, long bytesOut, long storedBytes) {
    /** Reads the answer to a {@code VARZ} request. */
    static ServerStatistics of(JsonValue answer) {
        JsonValue data = JsonValueUtils.readObject(answer, "data");
        JsonValue jetStream = JsonValueUtils.readObject(JsonValueUtils.readObject(data, "jetstream"), "stats");
        return new ServerStatistics(
                JsonValueUtils.readLong(data, "connections", 0),
                JsonValueUtils.readLong(data, "in_msgs", 0),
                JsonValueUtils.readLong(data, "out_msgs", 0),
                JsonValueUtils.readLong(data, "in_bytes", 0),
                JsonValueUtils.readLong(data, "out_bytes", 0),
                JsonValueUtils.readLong(jetStream, "storage", 0));
    }
}
