package io.unibus.node;

import dagger.Module;
import dagger.Provides;
import io.unibus.node.backup.BackupKeeper;
import io.unibus.node.backup.BackupRequest;
import io.unibus.node.config.BusAuth;
import io.unibus.node.config.NodeConfig;
import io.unibus.node.snapshot.NodeSnapshots;
import io.unibus.store.RecordCounts;
import io.unibus.store.Store;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.LongSupplier;
import javax.inject.Singleton;

/** Provides the keeper of backups, if the node is to make any. */
@Module
final class BackupModule {
    private BackupModule() {}

    @Provides
    @Singleton
    static Optional<BackupKeeper> backups(
            NodeConfig config, NodeSnapshots snapshots, Store store, InstantSource clock, LongSupplier nanoTime) {
        return config.backup()
                .map(backup -> new BackupKeeper(
                        backup,
                        config.name(),
                        new BackupRequest(config.dataDir()),
                        () -> isInUse(store.counts(), config.busAuth()),
                        snapshots::write,
                        clock,
                        nanoTime));
    }

    /** Returns whether a store has users. Where peers need not be users, rooms count too. */
    private static boolean isInUse(RecordCounts counts, BusAuth auth) {
        return counts.users() > 0 || (auth != BusAuth.ENFORCE && counts.rooms() > 0);
    }
}
