package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.api.ClusterInfo;
import io.nats.client.api.Replica;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.CreateRoomRequest;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testsupport.HangLimit;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Replaces hosts that are lost with their disks, one after the other, while rooms are created. With
 * {@code -Dunibus.replaced.hosts=3} none of the first hosts is left at the end.
 */
final class HostReplacementIT {
    private static final int HOSTS = 3;
    /** The time within which a write must succeed, which is enough for an election on a busy machine. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final RoomId KEPT = new RoomId("kept");

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final ConcurrentLinkedQueue<RoomId> created = new ConcurrentLinkedQueue<>();
    private volatile boolean stopped;
    private volatile Duration longestGap = Duration.ZERO;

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
    void newNodesTakeOverTheReplicasOfThoseThatAreRemoved() throws Exception {
        Cluster cluster =
                scenario.aCluster().withNodes(HOSTS + Settings.replacedHosts()).prepare();
        List<ClusterNode> members = new ArrayList<>(cluster.nodes().subList(0, HOSTS));
        members.forEach(node -> node.option("--routes", routes(members)).start());
        members.forEach(ClusterNode::awaitReady);

        whileRoomsAreCreated(cluster, members.get(0), () -> {
            for (ClusterNode replacement : cluster.nodes().subList(HOSTS, cluster.size())) {
                ClusterNode lost = members.remove(0);
                members.add(replacement);
                lost.killHost();
                lost.wipeData();
                replacement.option("--routes", routes(members)).restart();
                remove(lost, members);
                awaitHistoryOn(cluster, members, KEPT);
                for (ClusterNode other : members.subList(0, HOSTS - 1)) {
                    other.option("--routes", routes(members)).stop();
                    other.restart();
                    awaitTolerance(other);
                }
            }
        });
        requireEverythingOn(members);
    }

    @Test
    void nodesComeBackUnderTheirNamesWithEmptyDisks() throws Exception {
        Cluster cluster = scenario.aCluster().withNodes(HOSTS).start().awaitReady();
        whileRoomsAreCreated(cluster, cluster.node(1), () -> {
            for (ClusterNode lost : cluster.nodes().subList(0, Settings.replacedHosts())) {
                lost.killHost();
                lost.wipeData();
                lost.restart();
                awaitTolerance(lost);
            }
        });
        requireEverythingOn(cluster.nodes());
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

    private void whileRoomsAreCreated(Cluster cluster, ClusterNode first, Runnable replacements) throws Exception {
        awaitTolerance(first);
        cluster.addAdmin(admin.endpoint());
        createRoomWithHistory(first, KEPT);
        try (Workers workers = new Workers()) {
            workers.begin(() -> createRooms(cluster.urls()));
            replacements.run();
            stopped = true;
            workers.awaitEnd();
        }
        System.out.printf(
                "HostReplacementIT: %d rooms created meanwhile, the longest gap %d ms%n",
                created.size(), longestGap.toMillis());
    }

    private void createRoomWithHistory(ClusterNode node, RoomId room) {
        RoomPolicy policy = new RoomPolicy(false).withHistory(new HistoryPolicy(Duration.ofHours(1), 1L << 20));
        create(ControlPlaneClient.of(node.url(), admin), room, policy);
    }

    private static void awaitHistoryOn(Cluster cluster, List<ClusterNode> members, RoomId room) {
        Set<String> names = members.stream().map(ClusterNode::name).collect(Collectors.toSet());
        ClusterNode newest = members.get(members.size() - 1);
        Await.until(
                "the history of " + room + " to be on " + names,
                HangLimit.DURATION,
                () -> historyServers(cluster, newest, room).equals(names));
    }

    private void requireEverythingOn(List<ClusterNode> members) {
        for (ClusterNode node : members) {
            assertThat(new NodeView(node.url(), List.of(admin)).roomsOf(admin.endpoint()))
                    .as("rooms that %s shows", node)
                    .contains(KEPT)
                    .containsAll(created);
        }
    }

    /** Removes the lost node with the command that the status of the others names. */
    private void remove(ClusterNode lost, List<ClusterNode> members) {
        ClusterNode survivor = members.get(0);
        Await.until(
                "the way out to be named",
                HangLimit.DURATION,
                () -> status(survivor).strings("problems").stream()
                        .anyMatch(problem -> problem.contains("unibus cluster remove " + lost.name())));
        assertThat(status(survivor).requiredLong("failure_tolerance")).isZero();

        assertThat(remove(survivor, members.get(1).name()).errors()).contains("node-alive");
        assertThat(remove(survivor, "nobody").errors()).contains("node-not-found");
        Unibus.Result removed = remove(survivor, lost.name());
        assertThat(removed.exitCode()).as(removed.errors()).isZero();
        awaitTolerance(survivor);
        requireReplicasOn(members);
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

    /** Creates rooms until it is stopped. Fails when no node takes a write for too long. */
    private void createRooms(List<URI> nodes) {
        ClusterClient client = new ClusterClient(nodes, admin, 1, TIMEOUT, new History());
        long last = System.nanoTime();
        for (int number = 1; !stopped; number++) {
            RoomId id = new RoomId("r" + number);
            try {
                client.ask("create", id, api -> create(api, id, new RoomPolicy(false)));
                created.add(id);
                Duration gap = Duration.ofNanos(System.nanoTime() - last);
                longestGap = gap.compareTo(longestGap) > 0 ? gap : longestGap;
                last = System.nanoTime();
            } catch (OutcomeUnknownException e) {
                // it may or may not be there
            }
            Await.pause(Duration.ofMillis(50));
        }
    }

    private static RoomId create(ControlPlaneClient api, RoomId id, RoomPolicy policy) {
        return api.createRoom(new CreateRoomRequest(Optional.of(id), Optional.empty(), policy, Map.of()))
                .roomId();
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
