package io.unibus.node.snapshot;

import io.nats.client.Connection;
import io.unibus.node.bus.NodeBus;
import io.unibus.node.config.BackupConfig;
import io.unibus.node.config.NodeConfig;
import io.unibus.node.config.StoreKind;
import io.unibus.protocol.RoomId;
import io.unibus.store.snapshot.HistoriesAndFiles;
import io.unibus.store.snapshot.PlacedPolicy;
import io.unibus.store.snapshot.ProgressListener;
import io.unibus.store.snapshot.SnapshotFile;
import io.unibus.store.snapshot.SnapshotHistory;
import io.unibus.store.snapshot.SnapshotSource;
import io.unibus.store.sqlite.SqliteLibrary;
import io.unibus.streams.file.FileScope;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import javax.inject.Inject;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes snapshots of a running node, with the histories and files of its rooms, in bounded memory. Thread-safe. */
public final class NodeSnapshots {
    private static final Logger log = LoggerFactory.getLogger(NodeSnapshots.class);

    private final NodeConfig config;
    private final NodeBus bus;

    @Inject
    NodeSnapshots(NodeConfig config, NodeBus bus) {
        this.config = config;
        this.bus = bus;
    }

    /**
     * Writes a snapshot to a stream, which stays open.
     *
     * @param progress may throw to end the work
     * @throws io.unibus.store.errors.StoreException when the records or the list of histories cannot be read now
     */
    public void write(OutputStream out, ProgressListener progress) throws IOException {
        ExportChecks checks = new ExportChecks(warning -> log.warn("backup: {}", warning));
        Path scratch = config.backup().map(BackupConfig::directory).orElse(config.dataDir());
        try (HistorySnapshot histories = HistorySnapshot.take(
                Optional.of(scratch),
                config.cluster().isEmpty() ? Optional.of(config.dataDir()) : Optional.empty(),
                () -> Optional.of(HistoryAccount.of(bus)))) {
            readRecords(checks, records -> {
                try {
                    Map<RoomId, PlacedPolicy> rooms = SnapshotHistory.placesIn(records);
                    return SnapshotFile.write(
                            out,
                            SnapshotFile.Coding.PLAIN,
                            records,
                            new DamagedHistories(
                                    new HistoriesAndFiles(histories.of(rooms), histories.files(records, FileScope.ALL)),
                                    rooms,
                                    () -> checks.ofRunning(bus.child().controlConnection())),
                            progress);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private <T> T readRecords(ExportChecks checks, Function<SnapshotSource, T> work) {
        if (config.store() == StoreKind.KV) {
            SqliteLibrary.unpackInto(config.dataDir().resolve("bin")); // the records are sorted in a temporary database
            Connection control = bus.child().controlConnection();
            return SnapshotStores.readCluster(control, checks.ofBuckets(control), work);
        }
        try (SnapshotSource records =
                SnapshotStores.salvageDatabase(config.dataDir().resolve("unibus.db"))) {
            return work.apply(records);
        }
    }
}
