package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.ProblemException;
import io.unibus.protocol.AddUserRequest;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.User;
import io.unibus.protocol.UserRole;
import io.unibus.store.records.Bucket;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests what a cluster of three promises: two nodes go on without the third, and one node alone denies everything.
 * {@link NodeLossIT} and {@link QuorumLossIT} test the same under load.
 */
final class MajorityIT {
    private static final int UNAVAILABLE = 503;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Random random = Settings.random();
    private final Identity admin = Identity.generate(Randoms.secure(random));

    @Test
    void clusterGoesOnWithoutOneNodeAndDeniesWithoutTwo() {
        Cluster cluster = scenario.aCluster()
                .withNodes(3)
                .with("--bus-auth", "enforce")
                .start()
                .awaitReady();
        cluster.addAdmin(admin.endpoint());
        Endpoint before = addUser(cluster.node(1));
        cluster.awaitReplicas(3);
        ClusterNode leader = cluster.awaitLeader(Bucket.USERS);
        List<ClusterNode> survivors = cluster.others(leader);

        leader.killHost();

        for (ClusterNode writer : survivors) {
            Endpoint after = addUser(writer);
            survivors.forEach(reader -> requireUsers(reader, before, after));
        }

        survivors.get(0).killHost();
        Await.pause(Judge.REVOCATION_BOUND); // for so long a node may answer from what a quorum last confirmed

        ClusterNode last = survivors.get(1);
        requireDenied(() -> api(last).user(before));
        requireDenied(() -> api(last).addUser(newUser()));
        assertThat(last.isReady()).as("the last node says that it is ready").isFalse();
    }

    /** Adds a user through this node as soon as the buckets have leaders. */
    private Endpoint addUser(ClusterNode node) {
        return Await.value("a write through " + node, Cluster.RECOVERY_LIMIT, () -> {
            try {
                return Optional.of(api(node).addUser(newUser()).endpoint());
            } catch (ProblemException e) {
                assertThat(e.status()).as(e.getMessage()).isEqualTo(UNAVAILABLE);
                return Optional.empty();
            } catch (OutcomeUnknownException e) { // it was sent to the leader that died
                return Optional.empty();
            }
        });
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
        return ControlPlaneClient.of(node.url(), admin);
    }
}
