package io.unibus.node.bus.peers;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import java.time.Instant;
import java.util.Optional;

/**
 * A connection of a peer to the bus.
 *
 * @param endpoint empty for a client that has not proven a key, which only bus-auth {@code enforce} refuses
 * @param way {@link #PORT} or {@link #WEBSOCKET}
 * @param address that of the client, also if the node relays its connection
 */
public record ConnectedPeer(Optional<Endpoint> endpoint, String node, String way, String address, Instant since) {
    /** The way through the port of the bus. */
    public static final String PORT = "port";

    /** The way through {@code /bus} on the HTTP port. */
    public static final String WEBSOCKET = "websocket";

    static ConnectedPeer fromJson(JsonObject json) {
        return new ConnectedPeer(
                json.string("endpoint").map(Endpoint::parse),
                json.requiredString("node"),
                json.requiredString("way"),
                json.requiredString("address"),
                json.requiredInstant("since"));
    }

    public void writeFields(JsonWriter json) {
        endpoint.ifPresent(known -> json.field("endpoint", known.nkey()));
        json.field("node", node);
        json.field("way", way);
        json.field("address", address);
        json.field("since", since);
    }
}
