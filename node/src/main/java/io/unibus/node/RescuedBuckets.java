package io.unibus.node;

import io.unibus.embeddednats.StreamFiles;
import io.unibus.node.bus.NodeBus;
import io.unibus.node.config.NodeConfig;
import io.unibus.node.config.NodeConfigLoader;
import io.unibus.node.config.NodeOption;
import io.unibus.node.config.OptionValues;
import io.unibus.node.control.DenialCounter;
import io.unibus.node.host.DataDirectory;
import io.unibus.node.host.ExitCode;
import io.unibus.node.host.FatalException;
import io.unibus.node.host.ScratchDirectory;
import io.unibus.node.tls.NodeTls;
import io.unibus.store.records.Bucket;
import io.unibus.store.snapshot.SnapshotSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Map;
import java.util.function.Function;

/**
 * Reads the replicated store from the disk of one node when the other nodes of its cluster are lost. It copies the
 * buckets and opens the copy with a standalone nats-server, which needs no quorum.
 */
public final class RescuedBuckets {
    private static final String STREAMS = "jetstream/jetstream/" + NodeBus.CONTROL + "/streams";

    private RescuedBuckets() {}

    /**
     * Applies a function to the records in a data directory, which is not changed.
     *
     * @throws FatalException when a node runs there, or a bucket is missing or damaged
     */
    public static <T> T read(Path dataDir, Function<SnapshotSource, T> work) {
        if (!Files.isDirectory(dataDir.resolve(STREAMS))) {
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
                            dataDir.resolve(STREAMS).resolve(bucket.stream()),
                            copy.resolve(STREAMS).resolve(bucket.stream()));
                }
                return readCopy(copy, work);
            }
        } catch (IOException e) {
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    "the replicated store in " + dataDir + " cannot be read (" + e.getMessage()
                            + "); nothing was changed: try the data directory of another node",
                    e);
        }
    }

    private static <T> T readCopy(Path copy, Function<SnapshotSource, T> work) {
        NodeConfig config = NodeConfigLoader.load(OptionValues.resolve(
                Map.of(
                        NodeOption.DATA_DIR, copy.toString(),
                        NodeOption.NAME, "rescue",
                        NodeOption.NATS, "127.0.0.1:0",
                        NodeOption.STORE, "kv"),
                Map.of()));
        Clock clock = Clock.systemUTC();
        NodeBus bus = new NodeBus(
                config,
                new NodeTls(config, clock),
                new SecureRandom(),
                clock,
                System::nanoTime,
                (state, reason) -> {},
                new DenialCounter(clock));
        try {
            bus.start();
            return SnapshotStores.readCluster(bus.controlConnection(), work);
        } finally {
            bus.close();
        }
    }
}
