package io.unibus.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.NodeJsProgram;
import io.unibus.client.ProblemException;
import io.unibus.client.UnibusClient;
import io.unibus.cluster.Await;
import io.unibus.cluster.BusMember;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.protocol.AddUserRequest;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.UserRole;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Clients of three nodes with bus-auth enforce: jnats and nats.js with their defaults, and the client library. After the loss of a quorum,
 * or of a node that hangs, all of them are connected again without being restarted.
 *
 * <p>Long variant: {@code -Dunibus.quorum.seconds=30} (decisions and clients without a quorum).
 */
final class ClientReturnIT {
    private static final int EACH = 20;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Random random = Settings.random();
    private final Identity admin = newIdentity();
    private final Identity jnatsUser = newIdentity();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final List<BusMember> bare = new ArrayList<>();
    private final List<BusRoom> rooms = new ArrayList<>();
    private final Set<String> heard = ConcurrentHashMap.newKeySet();

    private Cluster cluster;
    private NodeJsCrowd nodeJs;

    private Identity newIdentity() {
        return Identity.generate(Randoms.secure(random));
    }

    @BeforeEach
    void connect() throws IOException, InterruptedException {
        NodeJsProgram.install();
        cluster = scenario.aCluster()
                .withNodes(3)
                .with("--bus-auth", "enforce")
                .start()
                .awaitReady();
        cluster.awaitReplicas(3);
        cluster.addAdmin(admin.endpoint());
        List<String> servers =
                cluster.nodes().stream().map(node -> "nats://" + node.nats()).toList();
        addUser("jnats", jnatsUser);
        for (int i = 0; i < EACH; i++) {
            BusMember member = BusMember.withDefaults(servers, jnatsUser);
            opened.add(member);
            bare.add(member);
        }
        Path seed = scenario.directory("nats-js.seed");
        addUser("nats-js", Identity.create(seed));
        nodeJs = NodeJsCrowd.of(EACH, seed, servers);
        opened.add(nodeJs);
        Await.until(
                "all connections",
                HangLimit.DURATION,
                this::areAllConnected); // an invitation ends logins that are under way
        connectClients();
        Await.until("the first message", HangLimit.DURATION, () -> isHeardByAll("first"));
    }

    private void addUser(String handle, Identity identity) {
        ControlPlaneClient.of(cluster.node(1).url(), admin)
                .addUser(new AddUserRequest(identity.endpoint(), new Handle(handle), UserRole.MEMBER));
        for (ClusterNode node : cluster.nodes()) {
            Await.until(
                    "the user to be known at " + node,
                    HangLimit.DURATION,
                    () -> isServed(node, identity, api -> {
                        api.roomsOf(identity.endpoint());
                    }));
        }
    }

    private static boolean isServed(ClusterNode node, Identity identity, Consumer<ControlPlaneClient> request) {
        try {
            request.accept(ControlPlaneClient.of(node.url(), identity));
            return true;
        } catch (ProblemException e) {
            return false;
        }
    }

    /** Connects clients of the library to all nodes; they share one room. */
    private void connectClients() {
        for (int i = 0; i < EACH; i++) {
            Identity identity = newIdentity();
            addUser("client-" + i, identity);
            ClusterNode node = cluster.node(1 + i % 3);
            UnibusClient client = UnibusClient.builder(node.url())
                    .identity(identity)
                    .stateless()
                    .connect();
            opened.add(client);
            if (rooms.isEmpty()) {
                rooms.add(client.createRoom(Optional.empty(), new RoomPolicy(false)));
            } else {
                RoomId room = rooms.get(0).id();
                rooms.get(0).invite(identity.endpoint());
                Await.until(
                        "the room to be known at " + node,
                        HangLimit.DURATION,
                        () -> isServed(node, identity, api -> {
                            api.room(room);
                        }));
                rooms.add(client.room(room));
            }
            Endpoint listener = identity.endpoint();
            rooms.get(i).subscribe(message -> heard.add(message.text() + listener));
        }
    }

    private boolean areAllConnected() {
        return bare.stream().allMatch(BusMember::isConnected) && nodeJs.connected() == EACH;
    }

    /** Makes two of the library's clients say a text in their room, and returns whether all have heard both by now. */
    private boolean isHeardByAll(String text) {
        rooms.subList(0, 2).forEach(room -> {
            var unused = room.publish(text + " " + rooms.indexOf(room) + " ");
        });
        Await.pause(Duration.ofMillis(200));
        return heard.stream().filter(entry -> entry.startsWith(text)).count() == 2 * EACH;
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable client : opened) {
            client.close();
        }
    }

    @Test
    void allAreBackAfterALostQuorum() {
        cluster.node(2).killHost();
        cluster.node(3).killHost();
        Await.pause(Settings.quorumLoss());
        cluster.start();
        cluster.awaitReady();
        awaitAll("after a lost quorum");
    }

    /** Its server ends meanwhile, and nobody starts it again until the node goes on. */
    @Test
    void allAreBackAfterANodeHung() {
        cluster.node(2).pauseJvm();
        try {
            cluster.node(2).process().killChild();
            Await.pause(Settings.quorumLoss());
        } finally {
            cluster.node(2).resume();
        }
        awaitAll("after a node hung");
    }

    private void awaitAll(String when) {
        Duration first = Await.until("all connections", HangLimit.DURATION, this::areAllConnected);
        Duration second = Await.until("a message to all", HangLimit.DURATION, () -> isHeardByAll("back"));
        assertThat(bare).allMatch(member -> member.hearsOwnInbox(jnatsUser));
        System.out.printf(
                "ClientReturnIT: %s, %d of each kind are back after %d ms, and hear each other after %d ms more%n",
                when, EACH, first.toMillis(), second.toMillis());
    }
}
