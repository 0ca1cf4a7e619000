package io.unibus.cluster.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import io.unibus.cluster.Await;
import io.unibus.cluster.BusMember;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNetwork;
import io.unibus.cluster.Proc;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.ReleasedTree;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.cluster.Unibus;
import io.unibus.testsupport.HangLimit;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that clusters of several set-ups form, and get their routes back after each cut at round trips of 600 ms. */
@Tag("alone")
final class RouteReturnIT {
    private static final int CUTS = 3;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void routesOfThreeNodesReturn() {
        formAndCut(prepare(3));
    }

    @Test
    void routesOfFiveNodesWithWildcardAddressesReturn() {
        Cluster cluster = prepare(5);
        cluster.nodes().forEach(node -> node.option("--cluster", "0.0.0.0:" + ClusterNetwork.CLUSTER_PORT));
        formAndCut(cluster);
    }

    @Test
    void routesReturnThroughOneWayFirewallsOfBothDirections() {
        Cluster cluster = prepare(3);
        cluster.network().forbidDialing(1, 2);
        cluster.network().forbidDialing(3, 2);
        formAndCut(cluster);
    }

    @Test
    void routesToANodeOfTheLastReleaseReturn() {
        Path released = ReleasedTree.provide(scenario.unibus()).resolve("node/target/unibus.jar");
        Cluster cluster = prepare(3);
        cluster.nodes().forEach(node -> node.install(released));
        cluster.start();
        cluster.awaitReady();
        cluster.stop();
        cluster.others(cluster.node(2)).forEach(node -> node.install(Unibus.jar()));
        formAndCut(cluster);
    }

    private Cluster prepare(int size) {
        return scenario.aCluster()
                .withNodes(size)
                .withPartitions()
                .with("--bus-auth", "enforce")
                .prepare();
    }

    private void formAndCut(Cluster cluster) {
        cluster.start();
        cluster.awaitReady();
        assertThat(cluster.nodes())
                .allSatisfy(node -> assertThat(node.status()
                                .orElseThrow()
                                .object("cluster")
                                .orElseThrow()
                                .requiredLong("servers"))
                        .isEqualTo(cluster.size()));
        List<Proc> servers =
                cluster.nodes().stream().map(node -> node.process().child()).toList();
        List<BusMember> foreign = pinOneToEachNode(cluster);
        LastingRoutes routes = new LastingRoutes(scenario, cluster);
        for (int cut = 0; cut < CUTS; cut++) {
            cluster.nodes().forEach(node -> cluster.mute(node.number()));
            routes.awaitNone();
            cluster.slowAll();
            routes.requireReturn();
        }
        cluster.awaitRecovered();
        assertThat(servers).allMatch(Proc::isRunning);
        Await.until(
                "the held logins", HangLimit.DURATION, () -> foreign.stream().allMatch(BusMember::isConnected));
    }

    /** Connects plain NATS clients. They give up for good if the reloads of a server refuse their logins twice. */
    private List<BusMember> pinOneToEachNode(Cluster cluster) {
        Identity admin = Identity.generate(Randoms.secure(Settings.random()));
        cluster.addAdmin(admin.endpoint());
        cluster.awaitKnown(admin);
        List<BusMember> members = cluster.nodes().stream()
                .map(node -> BusMember.of(node.nats(), admin))
                .toList();
        members.forEach(scenario::closeAfterwards);
        Await.until("the logins", HangLimit.DURATION, () -> members.stream().allMatch(BusMember::isConnected));
        return members;
    }
}
