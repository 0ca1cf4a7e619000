package io.unibus.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.client.BusRoom;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.From;
import io.unibus.client.Identity;
import io.unibus.client.MessageHistory;
import io.unibus.client.ProblemException;
import io.unibus.client.Receipt;
import io.unibus.client.UnibusClient;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.Judge;
import io.unibus.cluster.NodeView;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.Retries;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.protocol.AddUserRequest;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.User;
import io.unibus.protocol.UserRole;
import io.unibus.store.records.Bucket;
import io.unibus.testsupport.HangLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests what a cluster of three promises: two nodes go on without the third, and one node alone denies everything.
 * The nodes have {@code enforce} and TLS. {@code FaultSuiteIT} and {@link QuorumLossIT} test the same under load.
 */
final class MajorityIT {
    private static final int UNAVAILABLE = 503;
    private static final String MESSAGE = "said while three nodes ran";
    private static final RoomPolicy KEPT =
            RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofHours(1), 1 << 20));

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Random random = Settings.random();
    private final Identity admin = Identity.generate(Randoms.secure(random));

    @Test
    void clusterGoesOnWithoutOneNodeAndDeniesWithoutTwo() {
        Cluster cluster = scenario.aCluster().onOneAddress().secured().start().awaitReady();
        cluster.awaitReplicas(3);
        cluster.addAdmin(admin.endpoint());
        cluster.awaitKnown(admin);
        Endpoint before = addUser(cluster.node(1));
        ClusterNode leader = cluster.awaitLeader(Bucket.USERS);
        List<ClusterNode> survivors = cluster.others(leader);
        RoomId room = storeMessage(leader);
        cluster.awaitSafeToStop(leader); // a replica that is still behind would be a second fault

        leader.killHost();

        for (ClusterNode writer : survivors) {
            Endpoint after = addUser(writer);
            survivors.forEach(reader -> requireUsers(reader, before, after));
        }
        assertThat(Retries.value("the history", () -> readHistory(survivors.get(0), room)))
                .containsExactly(MESSAGE);

        survivors.get(0).killHost();
        Await.pause(Judge.REVOCATION_BOUND); // for so long a node may answer from what a quorum last confirmed

        ClusterNode last = survivors.get(1);
        requireDenied(() -> api(last).user(before));
        requireDenied(() -> api(last).addUser(newUser()));
        assertThat(last.isReady()).as("the last node says that it is ready").isFalse();
    }

    private RoomId storeMessage(ClusterNode node) {
        try (UnibusClient client = connect(node)) {
            BusRoom room = Retries.value("a new room", () -> client.createRoom(Optional.empty(), KEPT));
            assertThat(room.publish(MESSAGE)).succeedsWithin(HangLimit.DURATION).matches(Receipt::isStored);
            return room.id();
        }
    }

    private List<String> readHistory(ClusterNode node, RoomId room) {
        List<String> texts = new ArrayList<>();
        try (UnibusClient client = connect(node);
                MessageHistory history = client.room(room).history(From.beginning())) {
            history.forEach(message -> texts.add(message.text()));
        }
        return texts;
    }

    private UnibusClient connect(ClusterNode node) {
        return UnibusClient.builder(node.url())
                .trust(node.trust().orElseThrow())
                .identity(admin)
                .stateless()
                .waitForNode(HangLimit.DURATION)
                .connect();
    }

    /** Adds a user through this node as soon as the buckets have leaders. */
    private Endpoint addUser(ClusterNode node) {
        return Retries.value(
                "a write through " + node, () -> api(node).addUser(newUser()).endpoint());
    }

    private void requireUsers(ClusterNode node, Endpoint... users) {
        for (Endpoint user : users) {
            Await.until(
                    node + " to show " + user,
                    Cluster.RECOVERY_LIMIT,
                    () -> NodeView.found(() -> api(node).user(user))
                            .filter(User::isActive)
                            .isPresent());
        }
    }

    private static void requireDenied(ThrowingCallable request) {
        assertThatExceptionOfType(ProblemException.class)
                .isThrownBy(request)
                .extracting(problem -> problem.status() + " " + problem.code())
                .isEqualTo(UNAVAILABLE + " quorum-unconfirmed");
    }

    private AddUserRequest newUser() {
        Endpoint endpoint = Identity.generate(Randoms.secure(random)).endpoint();
        return new AddUserRequest(endpoint, new Handle("user-" + endpoint.nkey().substring(40)), UserRole.MEMBER);
    }

    private ControlPlaneClient api(ClusterNode node) {
        return node.patientClient(admin);
    }
}
