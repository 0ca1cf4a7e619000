package io.unibus.node.health;

import io.unibus.bootstrap.PeerId;
import io.unibus.bootstrap.health.ReplicaGroup;
import io.unibus.bootstrap.health.ReplicaSurvey;
import io.unibus.node.cluster.ClusterKeeper;
import io.unibus.node.cluster.ClusterSurvey;
import io.unibus.node.config.NodeConfig;
import io.unibus.node.damage.KnownDamage;
import io.unibus.store.Outcome;
import io.unibus.store.Rejection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.inject.Inject;

/** Finds out whether a node may be stopped. Asks the servers anew each time, which can take some seconds. Thread-safe. */
public final class StopCheck {
    private final String ownName;
    private final KnownDamage damage;
    private final Optional<ClusterKeeper> cluster;

    @Inject
    public StopCheck(NodeConfig config, Optional<ClusterKeeper> cluster, KnownDamage damage) {
        this.damage = damage;
        this.ownName = config.name();
        this.cluster = cluster.filter(keeper -> config.cluster().isPresent());
    }

    /** Judges the stop of a node, which is given by its name or id. Refuses one that the cluster does not have. */
    public Outcome<StopVerdict> judge(String node) {
        if (cluster.isEmpty()) {
            return node.equals(ownName)
                    ? unsafe(node, "This is the only node, so the bus stops with it.")
                    : Outcome.refused(new Rejection.NodeNotFound(node));
        }
        try {
            ClusterSurvey survey = cluster.get().survey();
            ReplicaSurvey buckets = survey.buckets();
            if (buckets.meta().filter(meta -> isKnownToLack(meta, node)).isPresent()) {
                return Outcome.refused(new Rejection.NodeNotFound(node));
            }
            ReplicaSurvey histories = survey.histories(buckets.servers());
            List<String> reasons = new ArrayList<>(DamageFindings.againstStop(node, damage.all(), buckets, histories));
            reasons.addAll(StopVerdict.of(node, buckets, histories).reasons());
            return new Outcome.Done<>(new StopVerdict(node, reasons));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return unsafe(node, "The node that was asked is stopping.");
        }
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
