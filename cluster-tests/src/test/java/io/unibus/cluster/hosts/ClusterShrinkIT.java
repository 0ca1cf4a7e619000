package io.unibus.cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.api.ClusterInfo;
import io.nats.client.api.Replica;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.cluster.Await;
import io.unibus.cluster.BucketStatus;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNetwork;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.ControlLogin;
import io.unibus.cluster.Http;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Unibus;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.CreateRoomRequest;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testsupport.HangLimit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Removes nodes without replacing them. {@link ReplacementDrillIT} replaces one. */
final class ClusterShrinkIT {
    private static final int HOSTS = 3;
    private static final RoomId KEPT = new RoomId("kept");

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private Path seed;
    private Identity admin;

    @BeforeEach
    void makeAdmin() {
        seed = scenario.directory("admin.seed");
        assertThat(scenario.unibus().run("identity", "new", seed.toString()).exitCode())
                .isZero();
        admin = Identity.load(seed);
    }

    @Test
    void fiveHostsBecomeThree() {
        Cluster cluster = scenario.aCluster().withNodes(5).start().awaitReady();
        cluster.addAdmin(admin.endpoint());
        cluster.awaitReplicas(5);
        createRoomWithHistory(cluster.node(1), KEPT);
        cluster.nodes().forEach(node -> {
            node.option("--replicas", "3").stop();
            node.restart();
            cluster.awaitRecovered();
        });
        cluster.awaitReplicas(HOSTS);
        // Unlike the first, these histories are on only three of the hosts, so that some have to move.
        List<RoomId> later =
                IntStream.range(0, 5).mapToObj(i -> new RoomId("later" + i)).toList();
        later.forEach(room -> createRoomWithHistory(cluster.node(1), room));

        List<ClusterNode> members = new ArrayList<>(cluster.nodes());
        while (members.size() > HOSTS) {
            ClusterNode surplus = members.remove(HOSTS);
            surplus.stop();
            ClusterNode asked = members.get(0);
            removeStopped(asked, surplus);
            assertThat(BucketStatus.of(asked))
                    .as("buckets when the command has ended, and the next node is stopped at once")
                    .flatExtracting(BucketStatus::replicas)
                    .noneMatch(replica -> replica.name().equals(surplus.name()));
        }
        for (ClusterNode node : members) {
            node.option("--routes", routes(members)).stop();
            node.restart();
            awaitTolerance(node);
        }
        requireReplicasOn(members);
        awaitHistoryOn(cluster, members, KEPT);
        later.forEach(room -> awaitHistoryOn(cluster, members, room));
    }

    @Test
    void removalDoesNotWaitForAReplacementThatIsNotThere() {
        Cluster cluster = scenario.aCluster().withNodes(HOSTS).start().awaitReady();
        cluster.addAdmin(admin.endpoint());
        cluster.awaitReplicas(HOSTS);
        cluster.node(3).stop();

        assertThat(removeStopped(cluster.node(1), cluster.node(3)).output())
                .contains("removed node node3", "works, and the loss of one more node stops it", "start another node");
    }

    private void createRoomWithHistory(ClusterNode node, RoomId room) {
        RoomPolicy policy = new RoomPolicy(false).withHistory(new HistoryPolicy(Duration.ofHours(1), 1L << 20));
        ControlPlaneClient.of(node.url(), admin)
                .createRoom(new CreateRoomRequest(Optional.of(room), Optional.empty(), policy, Map.of()));
    }

    private static void awaitHistoryOn(Cluster cluster, List<ClusterNode> members, RoomId room) {
        Set<String> names = members.stream().map(ClusterNode::name).collect(Collectors.toSet());
        ClusterNode newest = members.get(members.size() - 1);
        Await.until(
                "the history of " + room + " to be on " + names,
                HangLimit.DURATION,
                () -> historyServers(cluster, newest, room).equals(names));
    }

    private static void requireReplicasOn(List<ClusterNode> members) {
        assertThat(BucketStatus.of(members.get(0)))
                .allSatisfy(bucket -> assertThat(bucket.replicas())
                        .extracting(BucketStatus.Replica::name)
                        .containsExactlyInAnyOrderElementsOf(
                                members.stream().map(ClusterNode::name).toList()));
    }

    private static String routes(List<ClusterNode> nodes) {
        return nodes.stream()
                .map(node -> node.url().getHost() + ":" + ClusterNetwork.CLUSTER_PORT)
                .collect(Collectors.joining(","));
    }

    private static JsonObject status(ClusterNode node) {
        return Http.get(node.url(), "/status").json().object("cluster").orElseThrow();
    }

    /** Waits until the cluster would survive the loss of any one node, and reports no problems. */
    private static void awaitTolerance(ClusterNode node) {
        Await.until("the cluster to survive the loss of a node", HangLimit.DURATION, () -> {
            Await.pause(Duration.ofMillis(200));
            JsonObject cluster = status(node);
            return cluster.requiredLong("failure_tolerance") == 1
                    && cluster.strings("problems").isEmpty();
        });
    }

    /** Removes a node as soon as the others no longer take it for alive. */
    private Unibus.Result removeStopped(ClusterNode asked, ClusterNode stopped) {
        return Await.value(stopped.name() + " to be removed", HangLimit.DURATION, () -> {
            Unibus.Result removed = remove(asked, stopped.name());
            assertThat(removed.errors()).matches("|.*node-alive\\)\n");
            return Optional.of(removed).filter(answer -> answer.exitCode() == 0);
        });
    }

    /** Asks a node to remove another. Asks again while there is no quorum, as during an election. */
    private Unibus.Result remove(ClusterNode asked, String name) {
        List<String> arguments =
                List.of("cluster", "remove", name, "--yes", "--identity=" + seed, "--url=" + asked.url());
        try {
            return Await.value("an answer about " + name, HangLimit.DURATION, () -> {
                Unibus.Result result = scenario.unibus().run(scenario.unibus().builder(arguments), HangLimit.DURATION);
                return Optional.of(result).filter(answer -> !answer.errors().contains("quorum-unconfirmed"));
            });
        } catch (AssertionError e) {
            throw new AssertionError(
                    e.getMessage() + "; " + asked.name() + " reports "
                            + status(asked).strings("problems"),
                    e);
        }
    }

    /** Returns the servers that have a current replica of the room's history. */
    private static Set<String> historyServers(Cluster cluster, ClusterNode asked, RoomId room) {
        Connection history = ControlLogin.toHistory(asked.nats(), cluster.key());
        try {
            ClusterInfo stream = history.jetStreamManagement()
                    .getStreamInfo(BusSubjects.historyStream(room))
                    .getClusterInfo();
            return Stream.concat(
                            Stream.of(stream.getLeader()),
                            stream.getReplicas().stream()
                                    .filter(Replica::isCurrent)
                                    .map(Replica::getName))
                    .collect(Collectors.toCollection(TreeSet::new));
        } catch (Exception e) {
            return Set.of();
        } finally {
            close(history);
        }
    }

    private static void close(Connection connection) {
        try {
            connection.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }
}
