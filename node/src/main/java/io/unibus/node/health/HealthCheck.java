package io.unibus.node.health;

import io.unibus.bootstrap.health.ClusterState;
import io.unibus.node.backup.BackupKeeper;
import io.unibus.node.cluster.ClusterKeeper;
import io.unibus.node.config.NodeConfig;
import io.unibus.node.damage.DamagedReplica;
import io.unibus.node.damage.KnownDamage;
import io.unibus.node.tls.NodeTls;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.inject.Inject;

/** Collects what a node knows of its health, without asking a server or the store. Thread-safe. */
public final class HealthCheck {
    private final NodeConfig config;
    private final Optional<ClusterKeeper> cluster;
    private final HistoryCensus census;
    private final NodeTls tls;
    private final Optional<BackupKeeper> backups;
    private final KnownDamage damage;
    private final InstantSource clock;

    /**
     * The verdict together with the facts that it rests on, so that an answer which shows both agrees with itself.
     *
     * @param tolerance the failure tolerance of buckets and histories; 0 without a cluster
     */
    public record Report(
            Instant at,
            Health health,
            Optional<ClusterState> cluster,
            int tolerance,
            Optional<Histories> histories,
            Optional<DiskSpace> disk,
            List<DamagedReplica> damage) {}

    @Inject
    public HealthCheck(
            NodeConfig config,
            Optional<ClusterKeeper> cluster,
            HistoryCensus census,
            NodeTls tls,
            Optional<BackupKeeper> backups,
            KnownDamage damage,
            InstantSource clock) {
        this.damage = damage;
        this.config = config;
        this.cluster = cluster;
        this.census = census;
        this.tls = tls;
        this.backups = backups;
        this.clock = clock;
    }

    /** Returns whether the last reports of the servers show that the quorum is lost. */
    public boolean showsNoQuorum() {
        return cluster.map(this::facts).filter(ClusterFacts::showsNoQuorum).isPresent();
    }

    /** @param failedChecks the results of the checks of readiness that failed, by name */
    public Report report(Map<String, String> failedChecks) {
        Instant now = clock.instant();
        Optional<ClusterFacts> facts = cluster.map(this::facts);
        Optional<Histories> histories = census.latest();
        Optional<DiskSpace> disk = DiskSpace.of(config.dataDir());
        List<DamagedReplica> damaged = damage.all();
        List<Finding> ofHost = new ArrayList<>(DamageFindings.of(damaged));
        disk.ifPresent(space -> ofHost.addAll(HostFindings.of(space)));
        histories.flatMap(all -> all.shared().lackOfSpace()).ifPresent(ofHost::add);
        census.untrimmedQueues().ifPresent(ofHost::add);
        tls.report().ifPresent(report -> ofHost.addAll(HostFindings.of(report, now)));
        backups.ifPresent(keeper -> ofHost.addAll(HostFindings.of(keeper.state())));
        return new Report(
                now,
                Health.of(failedChecks, facts, histories, ofHost),
                facts.map(ClusterFacts::state),
                facts.map(ClusterFacts::tolerance).orElse(0),
                histories,
                disk,
                damaged);
    }

    private ClusterFacts facts(ClusterKeeper keeper) {
        ClusterState state = keeper.state();
        return new ClusterFacts(
                state,
                census.tolerance(state),
                keeper.nodes(),
                keeper.heartbeats().conflicts(),
                keeper.troubles(),
                keeper.isolation());
    }
}
