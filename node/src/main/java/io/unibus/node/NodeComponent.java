package io.unibus.node;

import dagger.BindsInstance;
import dagger.Component;
import io.unibus.embeddednats.StateListener;
import io.unibus.node.activity.ActivityRecorder;
import io.unibus.node.audit.AuditLog;
import io.unibus.node.backup.BackupKeeper;
import io.unibus.node.bus.NodeBus;
import io.unibus.node.cluster.ClusterKeeper;
import io.unibus.node.cluster.NodeDirectory;
import io.unibus.node.config.NodeConfig;
import io.unibus.node.control.ControlPlane;
import io.unibus.node.control.GuestExpiry;
import io.unibus.node.damage.AffectedRooms;
import io.unibus.node.damage.DamageKeeper;
import io.unibus.node.health.HistoryCensus;
import io.unibus.node.host.HostToken;
import io.unibus.node.host.NodeInfo;
import io.unibus.node.http.HttpModule;
import io.unibus.node.http.HttpServer;
import io.unibus.node.restart.ServerWatch;
import io.unibus.node.tls.NodeTls;
import io.unibus.store.Store;
import io.unibus.streams.file.NodeFiles;
import io.unibus.streams.history.RoomHistories;
import java.util.Optional;
import javax.inject.Singleton;

/**
 * The object graph of a node. Each part is created when first requested, and started by {@link Node}.
 *
 * <p>A new part is a class with an {@code @Inject} constructor, or a {@code @Provides} method in one of the modules
 * that {@code NodeComponent} lists; {@code @Singleton} if it has state. Dagger starts and closes nothing. A part with a
 * thread or a file therefore gets a method in {@code NodeComponent}, and {@code Node#start} registers its {@code close}
 * before it starts it; name its threads in {@code ARCHITECTURE.md}. {@code ServerParts} builds the HTTP classes,
 * {@code ControlPlane} and {@code NodeBus} by hand for tests, and {@code StandaloneBus} builds a {@code NodeBus}: both
 * need a new parameter too.
 */
@Singleton
@Component(
        modules = {
            PlatformModule.class,
            BusModule.class,
            StoreModule.class,
            ClusterModule.class,
            ControlModule.class,
            BackupModule.class,
            DamageModule.class,
            HttpModule.class
        })
interface NodeComponent {
    NodeBus bus();

    NodeTls tls();

    Optional<ClusterKeeper> clusterKeeper();

    NodeDirectory nodeDirectory();

    Store store();

    RoomHistories histories();

    NodeFiles files();

    ClockKeeper clockKeeper();

    GuestExpiry guestExpiry();

    HistoryCensus historyCensus();

    DamageKeeper damageKeeper();

    ServerWatch serverWatch();

    AffectedRooms affectedRooms();

    Optional<BackupKeeper> backups();

    AuditLog auditLog();

    ActivityRecorder activity();

    ControlPlane controlPlane();

    HttpServer httpServer();

    HostToken hostToken();

    @Component.Factory
    interface Factory {
        /** @param childListener is told every change of the nats-server child's state */
        NodeComponent create(
                @BindsInstance NodeConfig config,
                @BindsInstance NodeInfo info,
                @BindsInstance StateListener childListener);
    }
}
