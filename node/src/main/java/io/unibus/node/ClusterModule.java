package io.unibus.node;

import dagger.Module;
import dagger.Provides;
import io.unibus.node.bus.NodeBus;
import io.unibus.node.cluster.ClusterKeeper;
import io.unibus.node.cluster.NodeDirectory;
import io.unibus.node.config.NodeConfig;
import io.unibus.node.config.StoreKind;
import io.unibus.node.host.NodeInfo;
import io.unibus.streams.damage.StreamDamage;
import java.time.InstantSource;
import java.util.Optional;
import javax.inject.Singleton;

/** Provides what a node of a cluster has besides: the keeper of its replicated store, and the directory of the nodes. */
@Module
final class ClusterModule {
    private ClusterModule() {}

    @Provides
    @Singleton
    static Optional<ClusterKeeper> clusterKeeper(
            NodeConfig config, NodeInfo info, NodeBus bus, StreamDamage damage, InstantSource clock) {
        return config.store() == StoreKind.KV
                ? Optional.of(new ClusterKeeper(config, info, bus, damage, clock))
                : Optional.empty();
    }

    @Provides
    @Singleton
    static NodeDirectory nodeDirectory(NodeConfig config, NodeBus bus, Optional<ClusterKeeper> cluster) {
        return new NodeDirectory(config, bus.child()::clientUrl, bus.child()::serverId, cluster);
    }
}
