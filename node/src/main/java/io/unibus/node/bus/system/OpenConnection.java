package io.unibus.node.bus.system;

import io.unibus.store.nats.ServerJson;
import java.time.Instant;
import java.time.OffsetDateTime;

/** A client's connection, as its server lists it. */
public record OpenConnection(ConnectionId id, String name, boolean isWebSocket, Instant since) {
    /** Reads an entry of the answer to a {@code CONNZ} request. */
    static OpenConnection of(String serverId, ServerJson entry) {
        return new OpenConnection(
                new ConnectionId(serverId, entry.number("cid")),
                entry.text("name"),
                "websocket".equals(entry.text("type")),
                OffsetDateTime.parse(entry.text("start")).toInstant());
    }
}
