package io.unibus.node.cluster;

import io.unibus.bootstrap.ClusterNames;
import io.unibus.bootstrap.DiskRecord;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.embeddednats.NatsServer;
import io.unibus.embeddednats.NatsServerException;
import io.unibus.node.disk.StoreGuard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The name of the cluster that a node's store belongs to. It binds the node only once the node has served. */
final class StoredClusterName {
    private static final Logger log = LoggerFactory.getLogger(StoredClusterName.class);

    private final StoreGuard guard;
    private final DiskRecord disk;
    private final Optional<String> stored;

    private StoredClusterName(StoreGuard guard, DiskRecord disk, Optional<String> stored) {
        this.guard = guard;
        this.disk = disk;
        this.stored = stored;
    }

    /** @throws FatalException when the name cannot be read */
    static StoredClusterName read(StoreGuard guard, DiskRecord disk) {
        try {
            return new StoredClusterName(guard, disk, NatsServer.clusterOf(guard.store()));
        } catch (NatsServerException e) {
            throw new FatalException(ExitCode.CONFIGURATION, String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Returns the name under which the node first meets the others.
     *
     * @throws FatalException when the node has served a cluster that the configured name excludes
     */
    String toMeetUnder(String configured) {
        if (!disk.served()) {
            return ClusterNames.unfounded(configured);
        }
        String name = stored.orElse(configured);
        if (!ClusterNames.allows(configured, name)) {
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    "this node's data directory belongs to the cluster " + name + ", and --cluster-name is "
                            + configured + ". Nothing was changed. To do: remove that option; for a new cluster,"
                            + " start the node with an empty data directory");
        }
        return name;
    }

    /** Moves aside what an interrupted first start has stored for another cluster than the one that the node joins now. */
    void makeWayFor(String cluster) {
        Path streams = guard.store().resolve("jetstream");
        if (disk.served() || stored.orElse(cluster).equals(cluster) || !Files.exists(streams)) {
            return;
        }
        try {
            Path aside = Files.createTempDirectory(guard.store(), "never-served-");
            Files.move(streams, aside.resolve("jetstream"));
            guard.forgetAllBut(List.of());
            log.warn(
                    "this node had begun to join the cluster {}, and never served it. What it stored then is now in {},"
                            + " which you can delete",
                    stored.orElseThrow(),
                    aside);
        } catch (IOException e) {
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    streams + " is left from an interrupted first start, and cannot be moved aside (" + e
                            + "): start this node with an empty data directory",
                    e);
        }
    }
}
