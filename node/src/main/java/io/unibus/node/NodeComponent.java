package io.unibus.node;

import dagger.BindsInstance;
import dagger.Component;
import io.unibus.embeddednats.StateListener;
import io.unibus.node.audit.AuditLog;
import io.unibus.node.backup.BackupKeeper;
import io.unibus.node.bus.NodeBus;
import io.unibus.node.cluster.ClusterKeeper;
import io.unibus.node.cluster.NodeDirectory;
import io.unibus.node.config.NodeConfig;
import io.unibus.node.control.ControlPlane;
import io.unibus.node.history.RoomHistories;
import io.unibus.node.host.NodeInfo;
import io.unibus.node.http.HttpModule;
import io.unibus.node.http.HttpServer;
import io.unibus.node.tls.NodeTls;
import io.unibus.store.Store;
import java.util.Optional;
import javax.inject.Singleton;

/** The object graph of a node. Each part is created when first requested, and started by {@link Node}. */
@Singleton
@Component(
        modules = {
            PlatformModule.class,
            BusModule.class,
            StoreModule.class,
            ClusterModule.class,
            ControlModule.class,
            BackupModule.class,
            HttpModule.class
        })
interface NodeComponent {
    NodeBus bus();

    NodeTls tls();

    Optional<ClusterKeeper> clusterKeeper();

    NodeDirectory nodeDirectory();

    Store store();

    RoomHistories histories();

    Optional<BackupKeeper> backups();

    AuditLog auditLog();

    ControlPlane controlPlane();

    HttpServer httpServer();

    @Component.Factory
    interface Factory {
        /** @param childListener is told every change of the nats-server child's state */
        NodeComponent create(
                @BindsInstance NodeConfig config,
                @BindsInstance NodeInfo info,
                @BindsInstance StateListener childListener);
    }
}
