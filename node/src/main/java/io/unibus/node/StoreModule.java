package io.unibus.node;

import dagger.Module;
import dagger.Provides;
import io.unibus.bootstrap.health.RecordKind;
import io.unibus.embeddednats.StoreSize;
import io.unibus.node.cluster.ClusterKeeper;
import io.unibus.node.config.NodeConfig;
import io.unibus.node.history.RoomHistories;
import io.unibus.node.history.stream.HistorySubjects;
import io.unibus.node.storage.NodeStore;
import io.unibus.store.Store;
import io.unibus.store.jetstream.JetStreamStore;
import io.unibus.store.jetstream.JetStreamStoreOptions;
import io.unibus.store.kv.ConnectionSource;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.LongSupplier;
import javax.inject.Named;
import javax.inject.Singleton;

/** Provides the store of the node, and the histories of rooms beside it. */
@Module
final class StoreModule {
    private StoreModule() {}

    @Provides
    @Singleton
    static Store store(
            NodeConfig config, @Named(BusModule.CONTROL) ConnectionSource account, Optional<ClusterKeeper> cluster) {
        if (cluster.isEmpty()) {
            return NodeStore.open(config.dataDir(), config.opTimeout());
        }
        return JetStreamStore.open(
                account,
                JetStreamStoreOptions.of(config.name(), config.opTimeout(), config.maxStaleness()),
                cluster.get()::recordStoreWrite);
    }

    @Provides
    @Singleton
    static RoomHistories histories(
            NodeConfig config,
            Store store,
            @Named(BusModule.HISTORY) ConnectionSource account,
            Optional<ClusterKeeper> cluster,
            LongSupplier nanoTime,
            InstantSource clock) {
        return RoomHistories.over(
                account,
                () -> historySubjects(cluster),
                store,
                () -> cluster.map(ClusterKeeper::replicas).orElse(1),
                () -> config.cluster().isEmpty() || cluster.orElseThrow().isLeading(),
                Math.min(config.historyMaxBytes(), diskShare(config)),
                config.opTimeout(),
                nanoTime,
                clock);
    }

    private static HistorySubjects historySubjects(Optional<ClusterKeeper> cluster) {
        boolean allNodesHaveLink = cluster.map(keeper -> keeper.recordGate().mayWrite(RecordKind.ONE_WAY_HISTORIES))
                .orElse(true);
        return allNodesHaveLink ? HistorySubjects.ONE_WAY : HistorySubjects.DIRECT;
    }

    /**
     * Returns the size that all histories may reach, whatever the operator has set: if they filled the store, the server would
     * refuse the writes of the control plane too.
     */
    private static long diskShare(NodeConfig config) {
        return StoreSize.of(Optional.of(config.dataDir().resolve("jetstream"))).limit() / 4 * 3;
    }
}
