package io.unibus.node;

import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.StatusClient;
import io.unibus.node.cli.operator.HostNode;
import io.unibus.node.config.NodeConfigLoader;
import io.unibus.node.config.NodeOption;
import io.unibus.node.config.OptionValues;
import io.unibus.node.storage.NodeStore;
import io.unibus.protocol.Handle;
import io.unibus.protocol.User;
import io.unibus.protocol.UserRole;
import io.unibus.store.Store;
import io.unibus.testsupport.HangLimit;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.EnumMap;
import java.util.Map;

/** A node in this process, on ports that it chooses. Closed by the test. */
public final class TestNode implements AutoCloseable {
    /** Long enough for a busy machine, and short enough for a failed operation to be repeated within a wait. */
    public static final Duration OP_TIMEOUT = HangLimit.DURATION.dividedBy(4);

    private final Node node;
    private final Path dataDir;
    private final String ready;

    private TestNode(Node node, Path dataDir, String ready) {
        this.node = node;
        this.dataDir = dataDir;
        this.ready = ready;
    }

    /**
     * Starts a node. Unless the options set bus-auth, it believes the names that callers give.
     *
     * @param options additional options
     */
    public static TestNode start(Path dataDir, Map<NodeOption, String> options) {
        return start(dataDir, options, Map.of());
    }

    /** Starts a node that sees these environment variables. */
    public static TestNode start(Path dataDir, Map<NodeOption, String> options, Map<String, String> environment) {
        Map<NodeOption, String> all = new EnumMap<>(Map.of(
                NodeOption.DATA_DIR, dataDir.toString(),
                NodeOption.NAME, "node-1",
                NodeOption.BUS_AUTH, "off",
                NodeOption.HTTP, "127.0.0.1:0",
                NodeOption.NATS, "127.0.0.1:0",
                NodeOption.OP_TIMEOUT, OP_TIMEOUT.toSeconds() + "s"));
        all.putAll(options);
        Node node = new Node(NodeConfigLoader.load(OptionValues.resolve(all, environment)));
        try {
            return new TestNode(node, dataDir, node.start());
        } catch (RuntimeException | Error e) {
            node.stop();
            throw e;
        }
    }

    public Node node() {
        return node;
    }

    /** Returns the line {@code node ready ...}. */
    public String ready() {
        return ready;
    }

    public URI http() {
        return URI.create(ready.replaceFirst(".* http=(\\S+).*", "$1"));
    }

    /** Returns the URL of the bus. */
    public String bus() {
        return ready.replaceFirst(".* nats=(\\S+).*", "$1");
    }

    public ControlPlaneClient client(Identity identity) {
        return ControlPlaneClient.of(http(), identity);
    }

    public Path dataDir() {
        return dataDir;
    }

    /** Returns a client that shows the node's token, as a command on the host does. */
    public StatusClient statusClient() {
        return new HostNode().findRunning(dataDir).orElseThrow().address().statusClient();
    }

    /** Adds a user to the allowlist in the store, as a command on the host does, not through the node. */
    public void addUser(Identity identity, String handle, UserRole role) {
        try (Store store = store()) {
            store.addUser(User.active(identity.endpoint(), new Handle(handle), role, now()));
        }
    }

    /** Revokes a user in the store, as a command on the host does, not through the node. */
    public void revoke(Identity identity) {
        try (Store store = store()) {
            store.revokeUser(identity.endpoint(), now());
        }
    }

    private Store store() {
        return NodeStore.open(dataDir, OP_TIMEOUT);
    }

    private static Instant now() {
        return Instant.now().truncatedTo(ChronoUnit.MILLIS);
    }

    @Override
    public void close() {
        node.stop();
    }
}
