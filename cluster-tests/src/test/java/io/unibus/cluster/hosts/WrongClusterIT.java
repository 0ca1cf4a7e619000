package io.unibus.cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.NodeProcess;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Unibus;
import io.unibus.testsupport.FullTier;
import io.unibus.testsupport.HangLimit;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that a node that does not fit into a cluster soon says why in its log. */
final class WrongClusterIT {
    private static final Duration DIAGNOSIS_LIMIT = Duration.ofSeconds(10);

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void aNodeWithAnotherClusterKeyIsToldSo() {
        Cluster cluster = readyPair(scenario.aCluster());
        cluster.node(3)
                .option("--cluster-key", Cluster.makeKey(scenario, "other.key").toString())
                .start();
        awaitDiagnosis(cluster.node(3), "--cluster-key");
        endUnready(cluster.node(3));
    }

    @Test
    void aNodeOfAnotherClusterNameIsToldSo() {
        Cluster cluster = readyPair(scenario.aCluster().with("--cluster-name", "here"));
        cluster.node(3).option("--cluster-name", "elsewhere").start();
        awaitDiagnosis(cluster.node(3), "--cluster-name");
        endUnready(cluster.node(3));
    }

    @Test
    void twoNodesOfOneNameAreToldSo() {
        Cluster cluster = readyPair(scenario.aCluster());
        cluster.node(3).option("--name", cluster.node(2).name()).start();
        awaitDiagnosis(cluster.node(3), "--name");
        endUnready(cluster.node(3));
    }

    @Test
    void aStoreThatWasRunAloneDoesNotJoin() {
        Cluster cluster = scenario.aCluster().withNodes(3).prepare();
        ClusterNode alone = cluster.node(3);
        NodeProcess first = scenario.aNode()
                .in(alone.dataDirectory())
                .named("alone")
                .with("--store", "kv", "--name", alone.name())
                .start();
        first.awaitReady(ClusterNode.START_LIMIT);
        first.stop();

        alone.start();
        assertThat(alone.process().awaitExit(HangLimit.DURATION)).isEqualTo(78);
        assertThat(alone.log()).contains("alone");
    }

    @Test
    void aCommandWithAnotherClusterKeyIsToldSo() {
        Cluster cluster = scenario.aCluster().withNodes(3).start().awaitReady();
        Path copy = scenario.directory("copy.unibus");
        Unibus.Result export = scenario.unibus()
                .run(
                        "snapshot",
                        "export",
                        copy.toString(),
                        "--nats-url",
                        cluster.node(1).awaitReady().nats(),
                        "--cluster-key",
                        Cluster.makeKey(scenario, "other.key").toString());
        assertThat(export.exitCode()).as(export.errors()).isEqualTo(78);
        assertThat(export.errors()).contains("is not the key of the cluster", "--cluster-key");
        assertThat(copy).doesNotExist();
    }

    /**
     * Starts two of three nodes. They are enough for the third to meet a cluster, although a new cluster waits for it.
     */
    private Cluster readyPair(Cluster.Builder builder) {
        scenario.expectError("nats-server");
        scenario.expectError("ClusterTroubles"); // the diagnosis
        Cluster cluster = builder.withNodes(3).prepare();
        cluster.node(1).start();
        cluster.node(2).start();
        return cluster;
    }

    private static void awaitDiagnosis(ClusterNode node, String word) {
        Await.until(
                "the server of " + node, HangLimit.DURATION, () -> node.log().contains("nats-server"));
        Duration time = Await.until(
                "a diagnosis with " + word, HangLimit.DURATION, () -> node.log().contains(word));
        FullTier.requireWithin("the diagnosis \"" + lineWith(node, word) + "\"", time, DIAGNOSIS_LIMIT);
    }

    private static String lineWith(ClusterNode node, String word) {
        return node.log()
                .lines()
                .filter(line -> line.contains(word))
                .findFirst()
                .orElse("");
    }

    /** Requires that a node was not ready, and ends it unless it has ended by itself, with a reason. */
    private static void endUnready(ClusterNode node) {
        assertThat(node.process().isReady()).isFalse();
        if (node.isRunning()) {
            node.process().terminate();
        }
        node.process().awaitExit(NodeProcess.STOP_LIMIT);
    }
}
