package io.unibus.node.bus.system;

import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
import java.time.Instant;
import java.time.OffsetDateTime;

/** A client's connection, as its server lists it. */
public record OpenConnection(ConnectionId id, String name, boolean isWebSocket, Instant since) {
    /** Reads an entry of the answer to a {@code CONNZ} request. */
    static OpenConnection of(String serverId, JsonValue entry) {
        return new OpenConnection(
                new ConnectionId(serverId, JsonValueUtils.readLong(entry, "cid", 0)),
                JsonValueUtils.readString(entry, "name", ""),
                "websocket".equals(JsonValueUtils.readString(entry, "type")),
                OffsetDateTime.parse(JsonValueUtils.readString(entry, "start")).toInstant());
    }
}
