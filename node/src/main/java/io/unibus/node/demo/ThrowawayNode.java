package io.unibus.node.demo;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.client.Identity;
import io.unibus.node.Node;
import io.unibus.node.config.NodeConfig;
import io.unibus.node.config.NodeConfigLoader;
import io.unibus.node.config.NodeOption;
import io.unibus.node.config.OptionValues;
import io.unibus.node.host.DataDirectory;
import io.unibus.node.storage.NodeStore;
import io.unibus.protocol.Handle;
import io.unibus.protocol.User;
import io.unibus.protocol.UserRole;
import io.unibus.store.Store;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;

/** A temporary node in this process, on free ports of loopback, that admits only added users. Closing it stops it. */
final class ThrowawayNode implements AutoCloseable {
    private static final Duration OP_TIMEOUT = Duration.ofSeconds(5);

    private final Node node;
    private final Path dataDir;

    private ThrowawayNode(Node node, Path dataDir) {
        this.node = node;
        this.dataDir = dataDir;
    }

    /**
     * Creates a node. Call {@link #start} to begin.
     *
     * @param otherName another name by which clients may reach it, as behind a proxy
     */
    static ThrowawayNode in(Path dataDir, String otherName) {
        return in(dataDir, otherName, 0, 0);
    }

    private static ThrowawayNode in(Path dataDir, String otherName, int httpPort, int natsPort) {
        NodeConfig config = NodeConfigLoader.load(OptionValues.resolve(
                Map.of(
                        NodeOption.DATA_DIR,
                        dataDir.toString(),
                        NodeOption.NAME,
                        "demo",
                        NodeOption.HTTP,
                        "127.0.0.1:" + httpPort,
                        NodeOption.HTTP_NAMES,
                        otherName,
                        NodeOption.NATS,
                        "127.0.0.1:" + natsPort,
                        NodeOption.OP_TIMEOUT,
                        OP_TIMEOUT.toSeconds() + "s"),
                Map.of()));
        return new ThrowawayNode(new Node(config), dataDir);
    }

    /** Adds a user to the allowlist, as a command on the host does; works whether or not the node runs. */
    void addUser(Identity identity, String handle, UserRole role) {
        try (DataDirectory directory = DataDirectory.open(dataDir);
                Store store = NodeStore.open(directory.path(), OP_TIMEOUT)) {
            store.addUser(User.active(
                    identity.endpoint(),
                    new Handle(handle),
                    role,
                    Clock.systemUTC().instant().truncatedTo(ChronoUnit.MILLIS)));
        }
    }

    /** Starts the node. Returns when it serves requests. */
    void start() {
        node.start();
    }

    /** Stops the node, and returns one with its data and ports that is not yet started and has no other name. */
    ThrowawayNode replace() {
        ThrowawayNode next =
                in(dataDir, "localhost", http().getPort(), URI.create(bus()).getPort());
        close();
        return next;
    }

    URI http() {
        return URI.create(announcement().http());
    }

    /** Returns the URL of the bus. */
    String bus() {
        return announcement().nats();
    }

    private DataDirectory.RunningNode announcement() {
        return DataDirectory.findRunning(dataDir)
                .orElseThrow(() -> new FatalException(
                        ExitCode.UNAVAILABLE, "the temporary node has ended: try again, or start `unibus node`"));
    }

    @Override
    public void close() {
        node.stop();
    }
}
