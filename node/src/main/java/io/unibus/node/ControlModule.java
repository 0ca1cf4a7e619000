package io.unibus.node;

import dagger.Module;
import dagger.Provides;
import io.unibus.bootstrap.health.RecordGate;
import io.unibus.bootstrap.health.RecordKind;
import io.unibus.node.audit.AuditLog;
import io.unibus.node.cluster.ClusterKeeper;
import io.unibus.node.config.NodeConfig;
import io.unibus.node.control.ControlPlane;
import io.unibus.node.control.DenialCounter;
import io.unibus.node.control.GuestExpiry;
import io.unibus.node.control.InvitationRedeemer;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import io.unibus.store.Store;
import io.unibus.streams.history.RoomHistories;
import io.unibus.streams.keeper.NodeClock;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import javax.inject.Singleton;

/** Provides the control plane and the log of what it changes. */
@Module
final class ControlModule {
    private ControlModule() {}

    @Provides
    @Singleton
    static ControlPlane controlPlane(
            Store store,
            InstantSource clock,
            LongSupplier nanoTime,
            SecureRandom random,
            NodeConfig config,
            DenialCounter denials,
            AuditLog auditLog,
            BiConsumer<RoomId, Set<Endpoint>> hints,
            RoomHistories histories,
            Optional<ClusterKeeper> cluster) {
        return new ControlPlane(
                store,
                clock,
                nanoTime,
                random,
                config.opTimeout(),
                config.busAuth(),
                denials,
                auditLog,
                hints,
                histories,
                config.userLimits(),
                () -> cluster.map(ClusterKeeper::recordGate).orElseGet(() -> RecordGate.standalone(RecordKind.KNOWN)));
    }

    @Provides
    @Singleton
    static InvitationRedeemer invitationRedeemer(
            Store store,
            InstantSource clock,
            LongSupplier nanoTime,
            NodeConfig config,
            AuditLog auditLog,
            Consumer<Set<Endpoint>> hints) {
        return new InvitationRedeemer(store, clock, nanoTime, config.busAuth(), auditLog, hints);
    }

    @Provides
    @Singleton
    static GuestExpiry guestExpiry(Store store, NodeClock clock) {
        // A revocation is final, so a clock in doubt must not cause one.
        return new GuestExpiry(store, () -> clock.isChecked() ? clock.earliest() : Instant.EPOCH);
    }

    @Provides
    @Singleton
    static AuditLog auditLog(NodeConfig config, InstantSource clock) {
        return AuditLog.ofNode(config.dataDir(), config.name(), clock);
    }
}
