package io.unibus.node.health;

import io.unibus.bootstrap.PeerId;
import io.unibus.bootstrap.health.ReplicaGroup;
import io.unibus.bootstrap.health.ReplicaSurvey;
import io.unibus.node.bus.NodeBus;
import io.unibus.node.config.NodeConfig;
import io.unibus.node.damage.DiskRequest;
import io.unibus.node.damage.KnownDamage;
import io.unibus.node.damage.ServerSurveys;
import io.unibus.store.Outcome;
import io.unibus.store.Rejection;
import io.unibus.store.kv.ConnectionSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.inject.Inject;

/** Finds out whether a node may be stopped. Asks the servers anew each time, which can take some seconds. Thread-safe. */
public final class StopCheck {
    private final String ownName;
    private final KnownDamage damage;
    private final ConnectionSource control;
    private final Optional<ServerSurveys> cluster;

    @Inject
    public StopCheck(NodeConfig config, KnownDamage damage, NodeBus bus) {
        this.control = bus.child()::controlConnection;
        this.damage = damage;
        this.ownName = config.name();
        this.cluster = config.cluster().map(it -> new ServerSurveys(bus.child()::systemConnection));
    }

    /**
     * Judges the stop of a node, which is given by its name or id. Refuses one that the cluster does not have.
     *
     * @param takesLease whether a yes must also keep the other nodes from beginning a repair for a minute
     */
    public Outcome<StopVerdict> judge(String node, boolean takesLease) {
        if (cluster.isEmpty()) {
            return node.equals(ownName)
                    ? unsafe(node, "This is the only node, so the bus stops with it.")
                    : Outcome.refused(new Rejection.NodeNotFound(node));
        }
        try {
            ServerSurveys survey = cluster.get();
            ReplicaSurvey buckets = survey.buckets();
            if (buckets.meta().filter(meta -> isKnownToLack(meta, node)).isPresent()) {
                return Outcome.refused(new Rejection.NodeNotFound(node));
            }
            ReplicaSurvey histories = survey.histories(buckets.servers());
            List<String> reasons = new ArrayList<>(DamageFindings.againstStop(node, damage.all(), buckets, histories));
            reasons.addAll(StopVerdict.of(node, buckets, histories).reasons());
            return takesLease && reasons.isEmpty()
                    ? lease(node, buckets.servers())
                    : new Outcome.Done<>(new StopVerdict(node, reasons));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return unsafe(node, "The node that was asked is stopping.");
        }
    }

    /** Takes the lease, and judges again, since a repair may have begun just before. */
    private Outcome<StopVerdict> lease(String node, Set<String> running) throws InterruptedException {
        List<String> others = running.stream()
                .filter(other -> !PeerId.of(other).equals(PeerId.of(node)))
                .toList();
        return DiskRequest.of(DiskRequest.Action.LEASE)
                .busyAmong(others, control)
                .map(busy -> unsafe(node, "Node " + busy + " is about to restart its nats-server, or does not answer."))
                .orElseGet(() -> judge(node, false));
    }

    /** Returns whether the meta group lacks a node. Only its leader knows all members. */
    private static boolean isKnownToLack(ReplicaGroup meta, String node) {
        return meta.leader().isPresent()
                && meta.replicas().stream()
                        .noneMatch(member -> PeerId.of(member.server()).equals(PeerId.of(node)));
    }

    private static Outcome<StopVerdict> unsafe(String node, String reason) {
        return new Outcome.Done<>(new StopVerdict(node, List.of(reason)));
    }
}
