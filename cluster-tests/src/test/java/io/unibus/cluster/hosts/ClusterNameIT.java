package io.unibus.cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.ReleasedTree;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Unibus;
import io.unibus.testsupport.HangLimit;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that each new cluster names itself, so that it stays apart from old hosts, and that new disks learn its name. */
final class ClusterNameIT {
    private static final String APART = "so they stay apart";

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void emptyNodeIgnoresOldHostsThatDialIn() {
        Cluster cluster = scenario.aCluster().withNodes(5).prepare();
        List<ClusterNode> old = route(cluster, 1, 2, 3);
        old.forEach(ClusterNode::start);
        String oldName = nameOf(old);
        ClusterNode kept = cluster.node(1);
        kept.stop();
        kept.wipeData();

        List<ClusterNode> restored = route(cluster, 1, 4, 5);
        kept.start();
        awaitLogged(kept, "a new cluster is created once all of its nodes have answered");
        cluster.start();

        assertThat(nameOf(restored)).matches("unibus-[0-9a-f]{16}").isNotEqualTo(oldName);
        assertThat(nameOf(old.subList(1, 3))).isEqualTo(oldName);
        awaitLogged(kept, APART);
        assertThat(kept.process().log().lines().filter(line -> line.contains(APART)))
                .singleElement()
                .asString()
                .contains("WARN", oldName, "stop its node for good");
    }

    @Test
    void oldDiskStaysApartWithTheSameKeyAddressAndName() {
        Cluster cluster =
                scenario.aCluster().withNodes(3).with("--cluster-name", "mine").start();
        String oldName = nameOf(cluster.nodes());
        cluster.stop();
        ClusterNode returning = cluster.node(3);
        returning.copyData();
        cluster.nodes().forEach(ClusterNode::wipeData);
        returning.withoutOption("--cluster-name");
        cluster.start();
        String name = nameOf(cluster.nodes());
        assertThat(name).startsWith("mine-").isNotEqualTo(oldName);

        returning.stop();
        returning.restoreData();
        returning.start();
        awaitLogged(returning, APART);
        assertThat(returning.process().isReady()).isFalse();
        returning.killJvm();

        returning.wipeData();
        returning.start();
        assertThat(nameOf(cluster.nodes())).isEqualTo(name);
    }

    @Test
    void foundingGoesOnAfterACrashThoughADiskWasEmptied() {
        // With too few nodes for the replicas, the founding cannot end before the crash.
        Cluster cluster =
                scenario.aCluster().withNodes(3).with("--replicas", "5").start();
        cluster.nodes().forEach(node -> awaitLogged(node, "the store is not open"));
        cluster.nodes().forEach(ClusterNode::killJvm);
        cluster.node(3).wipeData();

        cluster.nodes().forEach(node -> node.withoutOption("--replicas"));
        cluster.start();

        assertThat(nameOf(cluster.nodes())).startsWith("unibus-");
        cluster.awaitReplicas(3);
        assertThat(cluster.node(1).log()).contains("never served it");
    }

    @Test
    void lateNodeFoundsNoSecondClusterThoughItAsksForANewOne() {
        scenario.expectError("without --new-cluster");
        Cluster cluster = scenario.aCluster().withNodes(3).prepare();
        List<ClusterNode> present = cluster.nodes().subList(0, 2);
        cluster.node(1).environment("UNIBUS_NEW_CLUSTER", "true");
        present.forEach(node -> node.option("--replicas", "1").start());
        String name = nameOf(present);

        ClusterNode late = cluster.node(3).option("--replicas", "1");
        late.environment("UNIBUS_NEW_CLUSTER", "true").start();

        Await.until(
                late + " to join or to refuse",
                HangLimit.DURATION,
                () -> !late.isRunning() || late.process().isReady());
        assertThat(late.log()).contains(name).doesNotContain("which is new");
    }

    @Test
    void newDiskLearnsTheNameThoughItCanDialNobody() {
        Cluster cluster = scenario.aCluster().withNodes(3).withPartitions().prepare();
        cluster.network().forbidDialing(3, 1);
        cluster.network().forbidDialing(3, 2);
        cluster.start();
        String name = nameOf(cluster.nodes());

        cluster.node(3).stop();
        cluster.node(3).wipeData();
        cluster.start();

        assertThat(nameOf(cluster.nodes())).isEqualTo(name);
    }

    @Test
    void upgradedClusterKeepsItsNameAndTellsItToANewDisk() {
        // The release complains until the new disk has learned the name.
        scenario.expectError("cluster name from remote server conflicts");
        scenario.expectError("belongs to the cluster unibus+new");
        Path released = ReleasedTree.provide(scenario.unibus()).resolve("node/target/unibus.jar");
        Cluster cluster = scenario.aCluster()
                .withNodes(3)
                .with("--cluster-name", "second")
                .prepare();
        cluster.nodes().forEach(node -> node.install(released).start());
        cluster.awaitReady().awaitReplicas(3);

        ClusterNode replaced = cluster.node(3);
        replaced.stop();
        replaced.wipeData();
        replaced.install(Unibus.jar()).withoutOption("--cluster-name").start();
        assertThat(nameOf(List.of(replaced))).isEqualTo("second");
        cluster.awaitReplicas(3);

        ClusterNode upgraded = cluster.node(2);
        upgraded.stop();
        upgraded.install(Unibus.jar()).withoutOption("--cluster-name").start();
        assertThat(nameOf(List.of(upgraded))).isEqualTo("second");

        replaced.stop();
        replaced.install(released).option("--cluster-name", "second").start().awaitReady();
    }

    /** Gives some nodes the routes to each other, and returns them. */
    private static List<ClusterNode> route(Cluster cluster, Integer... numbers) {
        String routes =
                Stream.of(numbers).map(cluster.network()::clusterAddress).collect(Collectors.joining(","));
        return Stream.of(numbers)
                .map(number -> cluster.node(number).option("--routes", routes))
                .toList();
    }

    /** Waits until the nodes are ready, and returns the cluster name that all of them show. */
    private static String nameOf(List<ClusterNode> nodes) {
        nodes.forEach(ClusterNode::awaitReady);
        List<String> names = nodes.stream()
                .map(node -> Await.value("the status of " + node, HangLimit.DURATION, node::status))
                .map(status -> status.object("cluster").orElseThrow().requiredString("name"))
                .distinct()
                .toList();
        assertThat(names).hasSize(1);
        return names.get(0);
    }

    private static void awaitLogged(ClusterNode node, String text) {
        Await.until(
                node + " to log \"" + text + "\"",
                HangLimit.DURATION,
                () -> node.process().log().contains(text));
    }
}
