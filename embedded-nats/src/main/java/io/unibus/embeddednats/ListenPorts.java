package io.unibus.embeddednats;

import java.util.Optional;
import java.util.OptionalInt;

/** The ports on which a server listens, read from its ports file. */
record ListenPorts(int clientPort, OptionalInt monitoringPort, OptionalInt webSocketPort) {
    /** Reads the ports file. Returns nothing while the file is incomplete. */
    static Optional<ListenPorts> parse(String text) {
        if (!text.stripTrailing().endsWith("}")) {
            return Optional.empty();
        }
        JsonScanner json = JsonScanner.parse(text);
        OptionalInt monitoring = port(json, "monitoring");
        OptionalInt clients = port(json, "nats");
        return clients.isPresent()
                ? Optional.of(new ListenPorts(clients.getAsInt(), monitoring, port(json, "websocket")))
                : Optional.empty();
    }

    private static OptionalInt port(JsonScanner json, String name) {
        Optional<String> url = json.firstOfArray(name);
        return url.isPresent() && url.get().matches(".*:\\d{1,5}")
                ? OptionalInt.of(Integer.parseInt(url.get().substring(url.get().lastIndexOf(':') + 1)))
                : OptionalInt.empty();
    }
}
