package io.unibus.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.Await;
import io.unibus.cluster.Http;
import io.unibus.cluster.NodeProcess;
import io.unibus.cluster.Peer;
import io.unibus.cluster.Proc;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.ServerErrors;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The nats-server child dies: the node brings up another, and gives up when that does not help. */
final class ChildKillIT {
    static final int FAILURES_IN_A_ROW = 5;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void anotherChildTakesThePlaceOfAKilledOne() {
        NodeProcess node = scenario.aNode().withStableBusPort().start();
        URI url = node.awaitReady().http();
        assertThat(Http.isReady(url)).isTrue();
        try (Peer peer = Peer.connectedTo(node)) {
            Proc killed = node.killChild();
            Duration noticed = Await.until(
                    "a 503 of /readyz, which may be over before it is seen",
                    HangLimit.DURATION,
                    () -> Http.get(url, "/readyz").status() == 503 || hasAnotherChild(node, killed));
            Duration back = Await.until("/readyz to be 200 again", HangLimit.DURATION, () -> Http.isReady(url));
            Proc child = awaitAnotherChild(node, killed);
            Duration again = Await.until("the peer to be on the bus again", HangLimit.DURATION, peer::isOnTheBus);
            assertThat(Proc.serversOf(node.dataDirectory())).containsExactly(child);
            assertThat(node.announcement().orElseThrow().nats())
                    .as("peers find it where it was")
                    .isEqualTo(node.awaitReady().nats());
            System.out.printf(
                    "ChildKillIT: noticed after %d ms, ready %d ms later, a peer connected %d ms after that%n",
                    noticed.toMillis(), back.toMillis(), again.toMillis());
        }
    }

    @Test
    void theNodeFollowsAChildWhosePortWasTaken() throws IOException {
        NodeProcess node = scenario.aNode().withStableBusPort().start();
        URI url = node.awaitReady().http();
        InetSocketAddress before = Peer.addressOf(node.awaitReady().nats());
        scenario.expectError(ServerErrors.PORT_TAKEN);
        try (ServerSocket other = new ServerSocket()) {
            while (!other.isBound()) { // the next child may be quicker
                Proc killed = node.killChild();
                Await.until(
                        "the port to be free, or another child's",
                        HangLimit.DURATION,
                        () -> binds(other, before) || hasAnotherChild(node, killed));
            }
            Await.until("/readyz to be 200 again", HangLimit.DURATION, () -> Http.isReady(url));
            String after = node.announcement().orElseThrow().nats();
            assertThat(Peer.addressOf(after)).isNotEqualTo(before);
            try (Peer peer = Peer.connectedTo(after)) {
                assertThat(peer.isOnTheBus()).isTrue();
            }
        }
    }

    @Test
    void aChildThatIsPausedIsNotReady() {
        NodeProcess node = scenario.aNode().start();
        URI url = node.awaitReady().http();
        node.child().pause();
        Await.until(
                "a 503 of /readyz",
                HangLimit.DURATION,
                () -> Http.get(url, "/readyz").status() == 503);
        node.child().resume();
        Await.until("/readyz to be 200 again", HangLimit.DURATION, () -> Http.isReady(url));
    }

    @Test
    void theNodeEndsWith69WhenItsChildFailsFiveTimesInARow() {
        NodeProcess node = scenario.aNode().withStableBusPort().start();
        node.awaitReady();
        for (int failure = 1; failure < FAILURES_IN_A_ROW; failure++) {
            awaitAnotherChild(node, node.killChild());
        }
        node.killChild();
        assertThat(node.awaitExit(NodeProcess.STOP_LIMIT)).as(node.log()).isEqualTo(69);
        assertThat(node.log())
                .contains("unibus: gave up after 5 failures of nats-server in a row")
                .contains("was ended by signal 9 (KILL)")
                .doesNotContain("DO NOT USE IN PRODUCTION");
        assertThat(node.announcementFile()).doesNotExist();
    }

    private static boolean binds(ServerSocket socket, InetSocketAddress address) {
        try {
            socket.bind(address);
            return true;
        } catch (IOException e) {
            return false; // the old child is not quite gone
        }
    }

    static Proc awaitAnotherChild(NodeProcess node, Proc before) {
        Await.until(
                "node.json to name another child",
                HangLimit.DURATION,
                () -> !node.isAlive() || hasAnotherChild(node, before));
        assertThat(node.isAlive()).as(node::log).isTrue();
        return node.child();
    }

    private static boolean hasAnotherChild(NodeProcess node, Proc before) {
        return node.announcement().filter(now -> now.childPid() != before.pid()).isPresent();
    }
}
