package io.unibus.node.snapshot;

import io.nats.client.Connection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds the name of a cluster. The result is empty for a single node. */
public final class ClusterName {
    private static final Pattern IN_CONFIGURATION = Pattern.compile("(?m)^cluster \\{\\s+name: \"([\\w-]+)\"");

    private ClusterName() {}

    /** Returns the name of the cluster of the server that a connection leads to. */
    public static Optional<String> of(Connection connection) {
        return Optional.ofNullable(connection.getServerInfo().getCluster()).filter(name -> !name.isEmpty());
    }

    /** Returns the name with which nats-server last ran in a data directory, if its configuration is still there. */
    static Optional<String> lastIn(Path dataDir) {
        try {
            return IN_CONFIGURATION
                    .matcher(Files.readString(dataDir.resolve("nats-server.conf")))
                    .results()
                    .map(match -> match.group(1))
                    .findFirst();
        } catch (IOException e) {
            return Optional.empty(); // the name serves only a warning, so a rescue does without it
        }
    }
}
