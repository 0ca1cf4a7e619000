package io.unibus.cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.Fault;
import io.unibus.cluster.FaultKind;
import io.unibus.cluster.FaultRound;
import io.unibus.cluster.Judge;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.cluster.SteadyWriter;
import io.unibus.cluster.TierLimit;
import io.unibus.cluster.Workload;
import io.unibus.cluster.WriteGaps;
import io.unibus.store.records.Bucket;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests that any two hosts of five may die at once. Five nodes keep five replicas of each bucket without being told to.
 *
 * <p>Long variant: {@code -Dunibus.rounds=20} (nodes are stopped or killed under load; prints write gaps).
 */
@Tag("alone")
final class TwoHostsLostIT {
    private static final int CLIENTS = 2;
    /** The time limit for an election on a busy machine. */
    private static final Duration FAILOVER_LIMIT = TierLimit.ofSeconds(30);

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Random random = Settings.random();

    @Test
    void theOtherThreeGoOnWriting() {
        Cluster cluster = scenario.aCluster().withNodes(5).start().awaitReady();
        cluster.awaitReplicas(5);
        try (Workload workload = Workload.on(cluster, CLIENTS, random)) {
            for (int round = 0; round < Settings.rounds(); round++) {
                ClusterNode leader = cluster.awaitLeader(Bucket.ROOMS);
                List<ClusterNode> others = cluster.others(leader);
                List<ClusterNode> victims = List.of(leader, others.get(random.nextInt(others.size())));
                Fault fault =
                        new FaultRound(cluster, FaultKind.KILL_HOST, victims).run(() -> awaitWrites(workload, victims));
                workload.history().add(fault);
                workload.requireAtWork();
            }
            workload.stop();
            WriteGaps.of(workload).print();
            assertThat(Judge.violations(workload)).isEmpty();
        }
    }

    /** Waits until each node that is left has acknowledged writes that were sent after the others had died. */
    private static void awaitWrites(Workload workload, List<ClusterNode> victims) {
        for (SteadyWriter writer : workload.writers()) {
            if (victims.stream().noneMatch(victim -> victim.number() == writer.node())) {
                int before = writer.acknowledgements().size();
                Await.until(
                        "writes through node" + writer.node(),
                        FAILOVER_LIMIT,
                        () -> writer.acknowledgements().size() > before + 1);
            }
        }
    }
}
