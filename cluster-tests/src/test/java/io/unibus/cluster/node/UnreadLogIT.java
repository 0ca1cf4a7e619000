package io.unibus.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.Await;
import io.unibus.cluster.BusMember;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.NodeProcess;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.TierLimit;
import io.unibus.testsupport.HangLimit;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Nodes whose standard error is a full pipe that nobody reads, as after Ctrl-S or behind a log driver that hangs. */
final class UnreadLogIT {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void nodeStartsReplacesItsChildAndEndsWithTheReason() {
        NodeProcess node = scenario.aNode().through(unreadLog()).start();
        node.awaitReady();
        for (int failure = 1; failure < ChildKillIT.FAILURES_IN_A_ROW; failure++) {
            ChildKillIT.awaitAnotherChild(node, node.killChild());
        }
        node.killChild();
        assertThat(node.awaitExit(NodeProcess.STOP_LIMIT)).isEqualTo(69);
    }

    @Test
    void nodeStopsInOrder() {
        NodeProcess node = scenario.aNode().through(unreadLog()).start();
        node.awaitReady();
        node.stop();
    }

    /** The node must keep its peers out, also with bus-auth {@code off}, although it reports that to a log that takes nothing. */
    @Test
    void nodeThatIsCutOffKeepsItsPeersOut() {
        Cluster cluster = scenario.aCluster().withNodes(3).withPartitions().prepare();
        cluster.node(3).through(unreadLog());
        cluster.start();
        cluster.awaitReady();
        cluster.awaitReplicas(3);
        BusMember peer = BusMember.withoutIdentity(cluster.node(3).nats());
        scenario.closeAfterwards(peer);
        Await.until("the login", HangLimit.DURATION, peer::isConnected);
        cluster.isolate(3);
        Await.until("the end of the connection", TierLimit.ofSeconds(10), () -> peer.losses() > 0);
        Await.until("two logins that time out", HangLimit.DURATION, () -> {
            assertThat(peer.isConnected()).isFalse();
            return peer.losses() > 2;
        });
        cluster.heal();
        cluster.awaitRecovered();
        Await.until("the peer's return", HangLimit.DURATION, peer::isConnected);
    }

    private List<String> unreadLog() {
        return NodeProcess.withUnreadLog(scenario.directory("log.pipe"));
    }
}
