package io.unibus.cluster.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.CallException;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.client.call.CallRequest;
import io.unibus.cluster.Await;
import io.unibus.cluster.BusMember;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.Http;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.ReleasedTree;
import io.unibus.cluster.Retries;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SetbackException;
import io.unibus.cluster.Settings;
import io.unibus.cluster.Unibus;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests what becomes of the peers of node 3, which yields them when its link to node 1 fails. */
@Tag("alone")
final class MissingRouteIT {
    private static final String ROOM = "team";
    private static final String YIELDS = "this node sends its peers to the others";

    /** The times of a flapping link. */
    private static final Duration DOWN = Duration.ofSeconds(12);

    private static final Duration UP = Duration.ofSeconds(8);
    private static final int MAX_FLAPS = 3;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void peersMoveIfTheyCanAndAreServedIfTheyCannot() throws IOException {
        Path seed = scenario.directory("admin.seed");
        Unibus.runInProcess("identity", "new", seed.toString());
        Identity admin = Identity.load(seed);
        Cluster cluster = start(admin);
        ClusterNode yielding = cluster.node(3);
        BusRoom caller = connect(cluster.node(1), admin).createRoom(Optional.of(new Subject(ROOM)), RoomPolicy.DEFAULT);
        Process early = serveWithLastRelease(yielding, seed, "early");
        awaitAnswer(caller, "early");
        BusMember confined = BusMember.of(yielding.nats(), admin);
        scenario.closeAfterwards(confined);
        awaitServed(confined, admin);

        cut(cluster);
        Await.until("the disconnection", HangLimit.DURATION, () -> confined.losses() > 0);

        awaitServed(confined, admin);
        int losses = confined.losses(); // its logins can fail during the elections
        awaitAnswer(caller, "early");
        Process late = serveWithLastRelease(yielding, seed, "late");
        awaitAnswer(caller, "late");
        assertThat(Http.get(yielding.url(), "/readyz").status()).isEqualTo(503);
        assertThat(confined.isConnected()).isTrue();
        assertThat(confined.losses()).isEqualTo(losses);
        List.of(early, late).forEach(Process::destroyForcibly);
    }

    @Test
    void flappingLinkMovesPlainClientsToo() {
        Identity admin = Identity.generate(Randoms.secure(Settings.random()));
        Cluster cluster = start(admin);
        ClusterNode yielding = cluster.node(3);
        BusRoom speaker =
                connect(cluster.node(1), admin).createRoom(Optional.of(new Subject(ROOM)), new RoomPolicy(false));
        BusMember plain =
                BusMember.inOrder(List.of(yielding.nats(), cluster.node(2).nats()), admin);
        scenario.closeAfterwards(plain);
        awaitServed(plain, admin);

        for (int flap = 0; flap < MAX_FLAPS && plain.losses() == 0; flap++) {
            cut(cluster);
            Await.pause(DOWN);
            cluster.heal();
            Await.pause(UP);
        }

        assertThat(yielding.log()).contains(YIELDS);
        awaitServed(plain, admin);
        int losses = plain.losses();
        assertThat(losses).isPositive();
        cut(cluster);
        plain.awaitHearing(speaker, ROOM);
        assertThat(plain.losses()).isEqualTo(losses);
    }

    private Cluster start(Identity admin) {
        Cluster cluster = scenario.aCluster()
                .withNodes(3)
                .withPartitions()
                .with("--bus-auth", "enforce")
                .start()
                .awaitReady();
        cluster.awaitReplicas(3);
        cluster.addAdmin(admin.endpoint());
        cluster.awaitKnown(admin);
        return cluster;
    }

    private static void awaitServed(BusMember member, Identity user) {
        Await.until("a login", HangLimit.DURATION, () -> member.isConnected() && member.hearsOwnInbox(user));
    }

    private static void cut(Cluster cluster) {
        cluster.network().cut(1, 3);
        cluster.network().cut(3, 1);
    }

    private UnibusClient connect(ClusterNode node, Identity user) {
        UnibusClient client =
                UnibusClient.builder(node.url()).identity(user).stateless().connect();
        scenario.closeAfterwards(client);
        return client;
    }

    private Process serveWithLastRelease(ClusterNode node, Path seed, String service) throws IOException {
        Path jar = ReleasedTree.provide(scenario.unibus()).resolve("node/target/unibus.jar");
        ProcessBuilder command = scenario.unibus()
                .builder(List.of(
                        "serve",
                        ROOM,
                        service,
                        "--url=" + node.url(),
                        "--identity=" + seed,
                        "--wait-for-node=1m",
                        "--",
                        "cat"))
                .redirectErrorStream(true)
                .redirectOutput(scenario.logs().resolve(service + ".log").toFile());
        command.environment().put("UNIBUS_JAR", jar.toString());
        Process server = command.start();
        scenario.closeAfterwards(() -> server.destroyForcibly().waitFor());
        return server;
    }

    private static void awaitAnswer(BusRoom caller, String service) {
        CallRequest request = CallRequest.to(service).text("hello").timeout(Duration.ofSeconds(3));
        assertThat(Retries.value("an answer of " + service, () -> {
                    try {
                        return caller.request(request).text();
                    } catch (CallException e) {
                        throw new SetbackException("the call", e);
                    }
                }))
                .isEqualTo("hello");
    }
}
