package io.unibus.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.Scenario;
import io.unibus.protocol.JsonObject;
import io.unibus.testsupport.HangLimit;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that each node lists the peers of the whole cluster. */
final class PeersIT {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void peersOfOtherNodesAreListedAndSilentNodesAreNamed() {
        Cluster cluster = scenario.aCluster()
                .withNodes(3)
                .with("--bus-auth", "enforce")
                .start()
                .awaitReady();
        Identity admin = Identity.create(scenario.directory("admin.seed"));
        cluster.addAdmin(admin.endpoint());
        ClusterNode asked = cluster.node(1);
        ClusterNode serving = cluster.node(2);
        ClusterNode stalled = cluster.node(3);
        Await.until("the admin to be known", HangLimit.DURATION, () -> serving.knows(admin));
        scenario.closeAfterwards(UnibusClient.builder(serving.url())
                .identity(admin)
                .stateless()
                .onlyWebSocket()
                .connect());

        Await.until(
                "the peer to be listed",
                HangLimit.DURATION,
                () -> peersAt(asked).requiredLong("total") == 1);
        stalled.pauseJvm();
        Await.until(
                "the stalled node to be named",
                HangLimit.DURATION,
                () -> peersAt(asked).strings("silent_nodes").equals(List.of(stalled.name())));
        assertThat(peersAt(asked).objects("peers")).singleElement().satisfies(peer -> {
            assertThat(peer.string("endpoint")).contains(admin.endpoint().nkey());
            assertThat(peer.string("handle")).isPresent();
            assertThat(peer.string("node")).contains(serving.name());
            assertThat(peer.string("way")).contains("websocket");
        });
        stalled.resume();
        Await.until(
                "all nodes to answer again",
                HangLimit.DURATION,
                () -> peersAt(asked).strings("silent_nodes").isEmpty());
    }

    private static JsonObject peersAt(ClusterNode node) {
        return node.getAsOperator("/peers").json();
    }
}
