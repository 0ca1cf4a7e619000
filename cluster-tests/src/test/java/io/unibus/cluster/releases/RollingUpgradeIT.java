package io.unibus.cluster.releases;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.DamageReports;
import io.unibus.cluster.Fault;
import io.unibus.cluster.FaultKind;
import io.unibus.cluster.FaultRound;
import io.unibus.cluster.PeerWorkload;
import io.unibus.cluster.ReleasedTree;
import io.unibus.cluster.Retries;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SetbackException;
import io.unibus.cluster.Settings;
import io.unibus.cluster.Timeline;
import io.unibus.cluster.Unibus;
import io.unibus.cluster.Workload;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Upgrades a cluster of the {@linkplain ReleasedTree last release} host by host, by the steps of {@code upgrade.md}.
 * It has {@code --bus-auth enforce}, TLS, and the traffic of the fault suite.
 */
@Tag("alone")
final class RollingUpgradeIT {
    private static final int QUEUE_LOGS = 1;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Random random = Settings.random();

    @Test
    void workGoesOnInEachMixedStateAndNothingIsLost() throws Exception {
        Cluster cluster = startReleased();
        try (PeerWorkload peers = new PeerWorkload(cluster, scenario.directory("peers"), random)) {
            peers.prepare(QUEUE_LOGS);
            cluster.operate(
                    cluster.node(1),
                    "snapshot",
                    "export",
                    scenario.directory("backup.unibus").toString());
            try (Workload workload = Workload.besidePeers(cluster, random)) {
                LiveDeliveryProbe live = LiveDeliveryProbe.beside(workload, random);
                peers.begin();
                for (ClusterNode node : cluster.nodes()) {
                    awaitTurn(cluster, node);
                    peers.wakeAll();
                    workload.history().add(upgrade(cluster, node));
                    String when = "after the upgrade of " + node;
                    live.requireAllPaths(when);
                    peers.awaitProgress(when);
                    workload.awaitWrites(cluster.nodes(), when);
                }
                workload.stop();
                Timeline.print(peers.stopAndJudge());
                workload.judge();
            }
        }
        DamageReports.requireNoneLogged(cluster);
    }

    private Cluster startReleased() {
        Path jar = ReleasedTree.provide(scenario.unibus()).resolve("node/target/unibus.jar");
        Cluster cluster = PeerWorkload.aCluster(scenario).prepare();
        cluster.nodes().forEach(node -> node.install(jar).start());
        cluster.nodes().forEach(node -> assertThat(node.awaitReady().version()).isEqualTo(ReleasedTree.VERSION));
        cluster.awaitReplicas(cluster.size());
        return cluster;
    }

    private static void awaitTurn(Cluster cluster, ClusterNode next) {
        if (next.number() > 1) {
            cluster.operate(cluster.node(next.number() - 1), "cluster", "safe-to-stop", "--wait", next.name());
            return;
        }
        Retries.value("the cluster to survive the loss of a node", () -> {
            Unibus.Result status = cluster.on(next, "status", "--data-dir=" + next.dataDirectory());
            if (!status.output().contains("works, and survives the loss of")) {
                throw new SetbackException(status.toString());
            }
            return status;
        });
    }

    private static Fault upgrade(Cluster cluster, ClusterNode node) {
        Fault restart = new FaultRound(cluster, FaultKind.STOP, List.of(node)).run(() -> node.install(Unibus.jar()));
        assertThat(node.awaitReady().version()).isNotEqualTo(ReleasedTree.VERSION);
        return restart;
    }
}
