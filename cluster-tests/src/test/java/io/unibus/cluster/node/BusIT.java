package io.unibus.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Subscription;
import io.unibus.cluster.Await;
import io.unibus.cluster.Http;
import io.unibus.cluster.NodeProcess;
import io.unibus.cluster.Peer;
import io.unibus.cluster.Scenario;
import io.unibus.protocol.JsonObject;
import io.unibus.testsupport.HangLimit;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests what peers can do on the bus, and what they cannot. */
final class BusIT {
    private static final int FORBIDDEN_MESSAGES = 20_000;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void peersReachEachOtherWithoutCredentialsAlsoAfterTheChildDied() {
        NodeProcess node = scenario.aNode().withStableBusPort().start();
        try (Peer alice = Peer.connectedTo(node);
                Peer bob = Peer.connectedTo(node)) {
            Subscription heard = bob.subscribe("team.chat");
            alice.publish("team.chat", "hello");
            assertThat(Peer.next(heard, HangLimit.DURATION)).contains("hello");
            node.killChild();
            Await.until(
                    "both to be on the bus again", HangLimit.DURATION, () -> alice.isOnTheBus() && bob.isOnTheBus());
            alice.publish("team.chat", "again");
            assertThat(Peer.next(heard, HangLimit.DURATION)).contains("again");
        }
    }

    @Test
    void aPeerHasNoJetStreamAndNoSystemAccount() {
        NodeProcess node = scenario.aNode().start();
        try (Peer peer = Peer.connectedTo(node)) {
            for (String subject : List.of(
                    "$JS.API.INFO",
                    "$JS.API.STREAM.NAMES",
                    "$JS.API.STREAM.INFO.KV_UNIBUS_users",
                    "$KV.UNIBUS_users.alice",
                    "$SYS.REQ.SERVER.PING",
                    "$SYS.REQ.ACCOUNT.CONTROL.INFO",
                    "$SYS.REQ.USER.AUTH")) {
                assertThat(peer.ask(subject))
                        .as("the answer to a request on %s", subject)
                        .isEmpty();
            }
        }
    }

    @Test
    void aPeerCannotFillTheLog() {
        NodeProcess node = scenario.aNode().start();
        try (Peer peer = Peer.connectedTo(node);
                Peer other = Peer.connectedTo(node)) {
            long before = node.log().lines().count();
            for (int i = 0; i < FORBIDDEN_MESSAGES; i++) {
                peer.publish("$SYS.anything", "forbidden");
            }
            Subscription heard = other.subscribe("team.chat");
            peer.publish("team.chat", "after all of them");
            assertThat(Peer.next(heard, HangLimit.DURATION)).contains("after all of them");
            Await.until(
                    "the first of the complaints",
                    HangLimit.DURATION,
                    () -> node.log().contains("Publish Violation"));
            assertThat(node.log().lines().count() - before).isLessThan(20);
        }
    }

    /** nats-server would answer these to every account, about the clients of that account. */
    @Test
    void aPeerLearnsNothingOfOtherClientsFromTheServer() {
        NodeProcess node = scenario.aNode().start();
        try (Peer peer = Peer.connectedTo(node)) {
            for (String subject :
                    List.of("$SYS.REQ.SERVER.PING.CONNZ", "$SYS.REQ.ACCOUNT.PING.CONNZ", "$SYS.REQ.USER.INFO")) {
                assertThat(peer.ask(subject))
                        .as("the answer to a request on %s", subject)
                        .isEmpty();
            }
        }
    }

    @Test
    void aPeerThatListensToEverythingHearsNothingOfTheNodes() {
        NodeProcess node = scenario.aNode().start();
        try (Peer peer = Peer.connectedTo(node)) {
            Subscription everything = peer.subscribe(">");
            Subscription system = peer.subscribe("$SYS.>");
            Peer.connectedTo(node).close(); // is let in by a request and its answer in the account of nodes
            assertThat(Http.isReady(node.awaitReady().http())).isTrue();
            peer.publish("end", "of what was before");
            assertThat(Peer.next(everything, HangLimit.DURATION)).contains("of what was before");
            assertThat(Peer.next(system, Duration.ofMillis(1))).isEmpty();
        }
    }

    @Test
    void monitoringIsOpenOnLoopbackWhenDebugging() {
        NodeProcess node =
                scenario.aNode().environment("UNIBUS_NATS_DEBUG", "1").start();
        URI url = node.awaitReady().http();
        String monitoring =
                Http.get(url, "/status").json().object("nats").orElseThrow().requiredString("monitoring");
        assertThat(monitoring).startsWith("http://127.0.0.1:");
        assertThat(Http.get(URI.create(monitoring), "/varz").status()).isEqualTo(200);
        assertThat(node.child().listeningAddresses())
                .hasSize(3)
                .allSatisfy(address -> assertThat(address).startsWith("0100007F:")); // 127.0.0.1
    }

    @Test
    void onlyTheBusIsOpenOtherwise() {
        NodeProcess node = scenario.aNode().start();
        JsonObject nats = Http.get(node.awaitReady().http(), "/status")
                .json()
                .object("nats")
                .orElseThrow();
        assertThat(nats.string("monitoring")).isEmpty();
        assertThat(node.child().listeningAddresses())
                .as("for NATS, and for the WebSockets that the node relays")
                .hasSize(2)
                .allSatisfy(address -> assertThat(address).startsWith("0100007F:"));
    }
}
