package io.unibus.cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.NodeProcess;
import io.unibus.cluster.NodeView;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.cluster.Unibus;
import io.unibus.protocol.AddUserRequest;
import io.unibus.protocol.CreateRoomRequest;
import io.unibus.protocol.Handle;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.UserRole;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Empties data directories of a cluster that has served, while all nodes are down, and tests that no node then serves
 * less than was acknowledged. With {@code -Dunibus.identity.all=true} it tries every subset of three nodes, and of five
 * nodes one subset of each size, in several orders of start.
 */
final class ClusterIdentityIT {
    private static final boolean ALL = Boolean.getBoolean("unibus.identity.all");
    /**
     * The time for which the test checks that no node serves. When an empty cluster could still come back, it took
     * less.
     */
    private static final Duration WATCHED = Duration.ofSeconds(8);

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Random random = Settings.random();
    private final Identity admin = Identity.generate(Randoms.secure(random));
    private final Identity revoked = Identity.generate(Randoms.secure(random));

    @Test
    void diskOfOneNodeGivesBackWhatTheClusterHeld() {
        Cluster cluster = scenario.aCluster().withNodes(3).start().awaitReady();
        serveSomething(cluster);
        String running = digest("export", "--data-dir=" + cluster.node(1).dataDirectory());
        cluster.stop();
        for (ClusterNode node : cluster.nodes()) {
            assertThat(digest("rescue", "--data-dir=" + node.dataDirectory()))
                    .as("what the disk of %s holds", node)
                    .isEqualTo(running);
            assertThat(node.dataDirectory().toFile().list()).noneMatch(name -> name.startsWith("rescue-"));
        }
    }

    private String digest(String command, String... options) {
        List<String> words = new ArrayList<>(List.of("snapshot", command, "--json"));
        words.add(scenario.directory(scenario.nextName("snapshot")).toString());
        words.addAll(List.of(options));
        Unibus.Result result = scenario.unibus().run(words.toArray(String[]::new));
        assertThat(result.exitCode()).as(result.errors()).isZero();
        if (command.equals("rescue")) {
            assertThat(result.errors()).contains("\"Restore a cluster\"");
        }
        return JsonObject.parse(result.output().getBytes(StandardCharsets.UTF_8))
                .requiredString("digest");
    }

    /**
     * A start after data directories were emptied.
     *
     * @param emptied the numbers of the nodes whose data directories are empty
     * @param late the numbers of the nodes that are started after the others
     */
    record Loss(int nodes, List<Integer> emptied, List<Integer> late, int secondsLater) {
        boolean leavesAMajority() {
            return nodes - emptied.size() > nodes / 2;
        }

        List<Integer> kept() {
            return numbers(nodes).filter(number -> !emptied.contains(number)).toList();
        }

        /** Returns this loss in several orders of start. */
        Stream<Loss> inEveryOrder() {
            return Stream.concat(
                    Stream.of(this),
                    Stream.of(5, 15)
                            .flatMap(seconds ->
                                    Stream.of(emptied, kept()).map(late -> new Loss(nodes, emptied, late, seconds))));
        }
    }

    private static Stream<Integer> numbers(int nodes) {
        return IntStream.rangeClosed(1, nodes).boxed();
    }

    /** Returns every non-empty subset of three nodes. */
    private static Stream<List<Integer>> subsets() {
        return IntStream.range(1, 1 << 3)
                .mapToObj(bits -> numbers(3)
                        .filter(number -> ((bits >> (number - 1)) & 1) == 1)
                        .toList());
    }

    static Stream<Loss> losses() {
        if (!ALL) {
            return Stream.of(new Loss(3, List.of(1, 2), List.of(1, 2), 5));
        }
        Stream<List<Integer>> anyOfFive = numbers(5).map(count -> {
            List<Integer> nodes = new ArrayList<>(numbers(5).toList());
            Collections.shuffle(nodes, Settings.random());
            return nodes.stream().limit(count).sorted().toList();
        });
        return Stream.concat(
                        subsets().map(emptied -> new Loss(3, emptied, List.of(), 0)),
                        anyOfFive.map(emptied -> new Loss(5, emptied, List.of(), 0)))
                .flatMap(Loss::inEveryOrder);
    }

    @Test
    void nobodyServesAfterTwoOfThreeDisksWereEmptied() {
        startAfter(new Loss(3, List.of(2, 3), List.of(), 0), scenario.aCluster().withLongOpTimeout());
    }

    @ParameterizedTest
    @MethodSource("losses")
    void nobodyServesLessThanWasAcknowledged(Loss loss) {
        startAfter(loss, scenario.aCluster());
    }

    private void startAfter(Loss loss, Cluster.Builder builder) {
        Cluster cluster = builder.withNodes(loss.nodes()).start().awaitReady();
        serveSomething(cluster);
        cluster.stop();
        loss.emptied().forEach(number -> cluster.node(number).wipeData());

        cluster.nodes().stream()
                .filter(node -> !loss.late().contains(node.number()))
                .forEach(ClusterNode::start);
        Await.pause(Duration.ofSeconds(loss.secondsLater()));
        cluster.start();

        requireAllOrNothing(cluster, loss);
    }

    private void requireAllOrNothing(Cluster cluster, Loss loss) {
        if (loss.leavesAMajority()) {
            cluster.awaitReady().awaitRecovered();
            cluster.nodes().forEach(this::requireEverything);
        } else if (loss.emptied().size() == cluster.size()) {
            cluster.awaitReady();
        } else {
            requireReasons(cluster, loss);
        }
    }

    static Stream<Arguments> lossesBehindACut() {
        return ALL
                ? subsets().flatMap(emptied -> numbers(3).map(cutOff -> Arguments.of(emptied, cutOff)))
                : Stream.of(Arguments.of(List.of(1), 2));
    }

    @ParameterizedTest
    @MethodSource("lossesBehindACut")
    void nobodyServesLessWhileANodeIsCutOff(List<Integer> emptied, int cutOff) {
        Cluster cluster =
                scenario.aCluster().withNodes(3).withPartitions().start().awaitReady();
        serveSomething(cluster);
        cluster.stop();
        emptied.forEach(number -> cluster.node(number).wipeData());
        cluster.isolate(cutOff);
        cluster.start();

        Loss loss = new Loss(3, emptied, List.of(), 0);
        List<Integer> connected =
                loss.kept().stream().filter(number -> number != cutOff).toList();
        if (connected.size() == 2) {
            connected.forEach(number -> cluster.node(number).awaitReady());
            connected.forEach(number -> requireEverything(cluster.node(number)));
        } else {
            requireNobodyServes(cluster);
        }
        cluster.heal();
        requireAllOrNothing(cluster, loss);
    }

    @Test
    void nodesServeOnWithTheDisksOfEachOther() {
        Cluster cluster = scenario.aCluster().withNodes(3).start().awaitReady();
        serveSomething(cluster);
        cluster.stop();
        Path aside = scenario.directory("aside");
        move(cluster.node(1).dataDirectory(), aside);
        move(cluster.node(2).dataDirectory(), cluster.node(1).dataDirectory());
        move(cluster.node(3).dataDirectory(), cluster.node(2).dataDirectory());
        move(aside, cluster.node(3).dataDirectory());
        cluster.start();
        cluster.awaitReady().awaitRecovered();
        cluster.nodes().forEach(this::requireEverything);
        cluster.awaitReplicas(3);
    }

    /** nats-server deletes its copies of all buckets when it is started under a name that has none. */
    @Test
    void nodesDoNotStartUnderNewNames() {
        Cluster cluster = scenario.aCluster().withNodes(3).start().awaitReady();
        serveSomething(cluster);
        cluster.awaitReplicas(3);
        cluster.stop();
        for (ClusterNode node : cluster.nodes()) {
            node.option("--name", "renamed-" + node.name()).start();
        }
        for (ClusterNode node : cluster.nodes()) {
            assertThat(node.process().awaitExit(HangLimit.DURATION)).isEqualTo(78);
            assertThat(node.log()).contains(node.name(), "--name");
            node.option("--name", node.name());
        }
        cluster.start();
        cluster.awaitReady().awaitRecovered();
        cluster.nodes().forEach(this::requireEverything);
    }

    @Test
    void aNodeWhoseStoreIsNotMountedWaitsForIt() {
        Cluster cluster = scenario.aCluster().withNodes(3).start().awaitReady();
        serveSomething(cluster);
        cluster.stop();
        ClusterNode unmounted = cluster.node(3);
        Path store = unmounted.dataDirectory().resolve("jetstream");
        Path aside = scenario.directory("aside");
        move(store, aside);
        cluster.start();
        assertThat(unmounted.process().awaitExit(HangLimit.DURATION)).isEqualTo(75);
        assertThat(unmounted.log()).contains("mount");

        delete(store);
        move(aside, store);
        unmounted.start();
        cluster.awaitReady().awaitRecovered();
        cluster.nodes().forEach(this::requireEverything);
    }

    @Test
    void oldCopyOfADiskCatchesUp() {
        Cluster cluster = scenario.aCluster().withNodes(3).start().awaitReady();
        ClusterNode restored = cluster.node(3);
        restored.stop();
        restored.copyData();
        restored.restart();
        cluster.awaitRecovered();
        serveSomething(cluster);
        cluster.stop();
        restored.restoreData();
        cluster.start();
        cluster.awaitReady().awaitRecovered();
        cluster.nodes().forEach(this::requireEverything);
    }

    @Test
    void oldCopiesOfTwoDisksDoNotOutvoteTheThird() {
        Cluster cluster = clusterWithOldCopiesOfTwoDisks();
        cluster.start();
        cluster.awaitReady().awaitRecovered();
        cluster.nodes().forEach(this::requireEverything);
    }

    @Test
    void nodeDoesNotJoinOldCopiesOfTheOtherDisks() {
        Cluster cluster = clusterWithOldCopiesOfTwoDisks();
        ClusterNode newest = cluster.node(1);
        String held = digest("rescue", "--data-dir=" + newest.dataDirectory());
        List.of(cluster.node(2), cluster.node(3)).forEach(ClusterNode::start);
        List.of(cluster.node(2), cluster.node(3)).forEach(ClusterNode::awaitReady);

        newest.start();

        assertThat(newest.process().awaitExit(HangLimit.DURATION)).isEqualTo(78);
        assertThat(newest.process().log()).contains("lack data that this node has served");
        cluster.stop();
        cluster.start();
        assertThat(newest.process().awaitExit(HangLimit.DURATION))
                .as("after all were started again")
                .isEqualTo(78);
        assertThat(digest("rescue", "--data-dir=" + newest.dataDirectory())).isEqualTo(held);
    }

    /** Returns a stopped cluster in which two disks hold only what they held before the last changes. */
    private Cluster clusterWithOldCopiesOfTwoDisks() {
        Cluster cluster = scenario.aCluster().withNodes(3).start().awaitReady();
        List<ClusterNode> restored = List.of(cluster.node(2), cluster.node(3));
        awaitMarks(cluster, Instant.MIN);
        cluster.stop();
        restored.forEach(ClusterNode::copyData);
        Instant copied = Instant.now();
        cluster.start();
        cluster.awaitReady();
        serveSomething(cluster);
        awaitMarks(cluster, copied);
        cluster.stop();
        restored.forEach(ClusterNode::restoreData);
        restored.forEach(ClusterIdentityIT::makeAnHourOlder);
        return cluster;
    }

    /** Waits until each node has recorded a write that a quorum acknowledged after the given time. */
    private static void awaitMarks(Cluster cluster, Instant since) {
        cluster.nodes()
                .forEach(node -> Await.until(
                        node + " to record a write in its data directory",
                        HangLimit.DURATION,
                        () -> markTime(clusterRecord(node))
                                .filter(time -> Instant.parse(time).isAfter(since))
                                .isPresent()));
    }

    private static void makeAnHourOlder(ClusterNode node) {
        String record = clusterRecord(node);
        String time = markTime(record).orElseThrow();
        String earlier = Instant.parse(time).minus(Duration.ofHours(1)).toString();
        try {
            Files.writeString(clusterFile(node), record.replace(time, earlier));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Optional<String> markTime(String clusterRecord) {
        return JsonObject.parse(clusterRecord.getBytes(StandardCharsets.UTF_8))
                .object("mark")
                .map(mark -> mark.requiredString("at"));
    }

    private static String clusterRecord(ClusterNode node) {
        try {
            return Files.readString(clusterFile(node));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path clusterFile(ClusterNode node) {
        return node.dataDirectory().resolve("cluster.json");
    }

    private static void delete(Path directory) {
        try {
            Files.delete(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void move(Path from, Path to) {
        try {
            Files.move(from, to);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void serveSomething(Cluster cluster) {
        cluster.addAdmin(admin.endpoint());
        ControlPlaneClient api = ControlPlaneClient.of(cluster.node(1).url(), admin);
        create(api, "kept");
        api.addUser(new AddUserRequest(revoked.endpoint(), new Handle("gone"), UserRole.MEMBER));
        api.revokeUser(revoked.endpoint());
        cluster.awaitReplicas(cluster.size());
    }

    private static Room create(ControlPlaneClient api, String id) {
        return api.createRoom(
                new CreateRoomRequest(Optional.of(new RoomId(id)), Optional.empty(), new RoomPolicy(false), Map.of()));
    }

    private void requireEverything(ClusterNode node) {
        assertThat(new NodeView(node.url(), List.of(admin)).roomsOf(admin.endpoint()))
                .as("rooms that %s shows", node)
                .containsExactly(new RoomId("kept"));
        assertThat(refusesRevoked(node)).as("%s refuses who was revoked", node).isTrue();
    }

    private boolean refusesRevoked(ClusterNode node) {
        try {
            ControlPlaneClient api = ControlPlaneClient.of(node.url(), revoked);
            NodeView.found(() -> create(api, "by-revoked-" + node.number()));
            return false;
        } catch (ProblemException e) {
            return e.status() == 403;
        }
    }

    /** Requires that no node serves when only a minority of the disks is left, and that each node says why. */
    private static void requireReasons(Cluster cluster, Loss loss) {
        for (ClusterNode node : cluster.nodes()) {
            String reason = loss.emptied().contains(node.number())
                    ? "has served a cluster|peers not connected"
                    : "empty data directories|are needed";
            Await.until(
                    "the server of " + node,
                    HangLimit.DURATION,
                    () -> node.process().log().contains("nats-server"));
            Await.until(
                    node + " to say why it cannot go on",
                    HangLimit.DURATION,
                    () -> node.process().log().lines().anyMatch(line -> line.matches(".*(" + reason + ").*")));
        }
        requireNobodyServes(cluster);
        for (int number : loss.kept()) {
            assertThat(cluster.node(number).process().awaitExit(HangLimit.DURATION))
                    .isEqualTo(78);
        }
        cluster.nodes().stream().filter(ClusterNode::isRunning).forEach(node -> {
            node.process().terminate();
            node.process().awaitExit(NodeProcess.STOP_LIMIT);
        });
    }

    private static void requireNobodyServes(Cluster cluster) {
        long begin = System.nanoTime();
        while (System.nanoTime() - begin < WATCHED.toNanos()) {
            cluster.nodes()
                    .forEach(node -> assertThat(node.process().isReady())
                            .as("%s serves", node)
                            .isFalse());
            Await.pause(Duration.ofMillis(100));
        }
    }
}
