package io.unibus.node;

import dagger.Module;
import dagger.Provides;
import io.unibus.node.backup.BackupKeeper;
import io.unibus.node.config.NodeConfig;
import io.unibus.node.snapshot.NodeSnapshots;
import java.time.InstantSource;
import java.util.Optional;
import javax.inject.Singleton;

/** Provides the keeper of backups, if the node is to make any. */
@Module
final class BackupModule {
    private BackupModule() {}

    @Provides
    @Singleton
    static Optional<BackupKeeper> backups(NodeConfig config, NodeSnapshots snapshots, InstantSource clock) {
        return config.backup().map(backup -> new BackupKeeper(backup, config.name(), snapshots::write, clock));
    }
}
