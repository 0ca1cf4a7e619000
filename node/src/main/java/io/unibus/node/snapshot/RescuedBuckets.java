package io.unibus.node.snapshot;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.embeddednats.StreamFiles;
import io.unibus.node.bus.NodeBus;
import io.unibus.node.host.DataDirectory;
import io.unibus.node.host.ScratchDirectory;
import io.unibus.store.kv.DamagedReplicas;
import io.unibus.store.records.Bucket;
import io.unibus.store.snapshot.SnapshotSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;

/**
 * Reads the replicated store from the disk of one node when the other nodes of its cluster are lost. It copies the
 * buckets and opens the copy with a standalone nats-server, which needs no quorum.
 */
public final class RescuedBuckets {
    private RescuedBuckets() {}

    /**
     * Applies a function to the records in a data directory, which is not changed, and is locked meanwhile.
     *
     * @throws FatalException when a node runs there, or a bucket is missing or damaged
     */
    public static <T> T read(Path dataDir, Function<SnapshotSource, T> work) {
        Path streams = StandaloneBus.streamsIn(dataDir, NodeBus.CONTROL);
        if (!Files.isDirectory(streams)) {
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    dataDir + " holds no replicated store: name the data directory of a node with --store kv");
        }
        try (DataDirectory original = DataDirectory.open(dataDir)) {
            original.lock();
            try (ScratchDirectory scratch = ScratchDirectory.in(dataDir, "rescue-")) {
                Path copy = scratch.resolve("data");
                for (Bucket bucket : Bucket.values()) {
                    StreamFiles.copyForOneServer(
                            streams.resolve(bucket.stream()),
                            StandaloneBus.streamsIn(copy, NodeBus.CONTROL).resolve(bucket.stream()));
                }
                try (NodeBus bus = StandaloneBus.start(copy, scratch.resolve("cluster.key"))) {
                    return SnapshotStores.readCluster(bus.child().controlConnection(), DamagedReplicas.NONE, work);
                }
            }
        } catch (IOException e) {
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    "the replicated store in " + dataDir + " cannot be read (" + e.getMessage()
                            + "); nothing was changed: try the data directory of another node",
                    e);
        }
    }
}
