package io.unibus.cluster.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.From;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.Command;
import io.unibus.cluster.DamageReports;
import io.unibus.cluster.DiskHarm;
import io.unibus.cluster.Retries;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.StoredRecord;
import io.unibus.cluster.Unibus;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A history with six messages on three nodes is damaged while something else goes wrong. */
@SuppressWarnings("NullAway.Init") // set before each test
final class OverlappingDamageIT {
    private static final List<String> TEXTS = List.of("1", "2", "3", "4", "5", "6");

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Identity identity = Identity.generate(new SecureRandom());
    private Cluster cluster;
    private ClusterNode one;
    private ClusterNode two;
    private ClusterNode three;
    private RoomId room;

    @BeforeEach
    void writeHistory() {
        scenario.expectError(DamageReports.FINDING);
        scenario.expectError("Error applying stream entries"); // of a server that fetches without a leader
        cluster = scenario.aCluster().withNodes(3).start().awaitReady();
        cluster.awaitReplicas(3);
        one = cluster.node(1);
        two = cluster.node(2);
        three = cluster.node(3);
        try (UnibusClient client = connect()) {
            BusRoom made = client.createRoom(
                    Optional.empty(), RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofDays(1), 16 << 20)));
            TEXTS.forEach(text -> assertThat(made.publish(text)).succeedsWithin(HangLimit.DURATION));
            room = made.id();
        }
        cluster.nodes().forEach(cluster::awaitSafeToStop);
    }

    @Test
    void holeIsSetAsideBeforeTheStartAndItsNodeStillVotes() throws IOException {
        one.stop();
        three.killHost();
        two.stop();
        damage(one, DiskHarm.Way.CUT);

        two.start();
        one.restart();

        awaitLog(one, "is whole again");
        assertThat(one.log()).contains("is set aside").doesNotContain("restarts its nats-server");
        assertThat(one.dataDirectory().resolve("jetstream/damaged")).isEmptyDirectory();
        assertThat(readThrough("6")).isEqualTo(TEXTS);
    }

    @Test
    void damagedReplicasComeBackToUpdateAWholeOneThatCannotLead() throws IOException {
        three.stop();
        publish("7");
        one.stop();
        two.stop();
        damage(one, DiskHarm.Way.FLIP);
        damage(two, DiskHarm.Way.FLIP);

        cluster.start();

        awaitLog(one, "is set aside");
        Await.until(
                "a replica to be put back", HangLimit.DURATION, () -> (one.log() + two.log()).contains("is put back"));
        awaitLog(one, "is whole again");
        awaitLog(two, "is whole again");
        assertThat(readThrough("7")).startsWith(TEXTS.toArray(String[]::new));
    }

    @ParameterizedTest
    @CsvSource({"FLIP, 1 2 3 5 6 7", "CUT, 1 2 3 7"})
    void restIsServedIfNoCopyIsWhole(DiskHarm.Way way, String rest) throws IOException {
        cluster.stop();
        for (ClusterNode node : cluster.nodes()) {
            damage(node, way);
        }

        one.start();
        two.start();
        cluster.others(three).forEach(node -> awaitLog(node, "is set aside"));
        three.start();

        if (way == DiskHarm.Way.FLIP) { // a copy stalls at such a record
            cluster.others(three).forEach(node -> awaitLog(node, "is put back"));
        }
        cluster.awaitReady();
        publish("7");
        assertThat(readThrough("7")).containsExactly(rest.split(" ", -1));
        assertThat(run(three, "verify").output()).contains("No whole copy is left");
    }

    @Test
    void operatorGivesUpTheWholeCopyOfADeadNode() throws IOException {
        cluster.stop();
        damage(one, DiskHarm.Way.FLIP);
        damage(two, DiskHarm.Way.FLIP);
        two.start();
        one.restart();
        two.awaitReady();

        Await.until(
                "the advice",
                HangLimit.DURATION,
                () -> run(two, "verify")
                                .output()
                                .lines()
                                .filter(line -> line.contains("Only if that does not help"))
                                .count()
                        == 2);
        Unibus.Result accepted = run(two, "verify", "--accept-loss");

        assertThat(accepted.exitCode()).as("%s", accepted).isZero();
        assertThat(accepted.output()).contains("Accepted loss");
        assertThat(one.log() + two.log()).contains("is put back");
        publish("7");
        assertThat(readThrough("7")).containsExactly("1", "2", "3", "5", "6", "7");
    }

    /** The server of node1 cannot open the stream's Raft folder, and then calls itself the leader. */
    @Test
    void acceptedLossIsNoSuccessWithoutALeader() throws IOException {
        scenario.expectError("snapshot corrupt");
        one.stop();
        three.killHost();
        two.stop();
        flipRaftSnapshot(one);
        Files.writeString(one.dataDirectory().resolve("jetstream/damage.json"), """
                {"format_version":1,"streams":[{"stream":"ROOM_%s","found_at":"2026-12-30T10:00:00Z","phase":"accepted",
                 "faults":[{"text":"block 1 was cut","first":4,"last":4},
                           {"text":"in Raft's files, a snapshot has a wrong checksum","first":1,"last":0}]}]}
                """.formatted(room));
        two.start();
        one.restart();
        two.awaitReady();
        awaitLog(one, "snapshot corrupt");

        Unibus.Result accepted = run(one, "verify", "--accept-loss", "--timeout=1s");

        assertThat(accepted.exitCode()).as("%s", accepted).isOne();
        assertThat(accepted.output())
                .contains("Accepted loss", "NO LEADER: ROOM_" + room, "Copy a stream by hand")
                .doesNotContain("is whole");
        assertThat(run(two, "verify", "--timeout=1s").exitCode()).isOne();
        Await.until(
                "the verdict",
                HangLimit.DURATION,
                () -> run(one, "check").output().contains("has no quorum"));
        assertThat(run(one, "verify", "--folders=ROOM_" + room).errors()).contains("stop it first");
    }

    @Test
    void raftFoldersWithALogAndWithASnapshotEndAlike() {
        List.of(one, two).forEach(ClusterNode::pauseChild); // so that no election adds an entry
        three.stop(); // a snapshot replaces its log
        List.of(one, two).forEach(ClusterNode::killHost);

        assertThat(raftEndOf(one)).matches("raft +sound +\\d+ +\\d+ +").isEqualTo(raftEndOf(three));
    }

    private String raftEndOf(ClusterNode node) {
        String line = run(node, "verify", "--folders=ROOM_" + room)
                .output()
                .lines()
                .toList()
                .get(1);
        return line.substring(0, line.indexOf('/'));
    }

    /** Copies only the stream's folder, which is enough where its node has a sound Raft folder. */
    @Test
    void copyOfTheWholeFolderGivesAStreamItsLeaderBack() throws IOException {
        one.stop(); // its Raft snapshot now ends at the sixth message
        one.restart();
        cluster.awaitSafeToStop(two);
        two.stop();
        publish("7");
        one.killHost();
        three.killHost();
        damage(one, DiskHarm.Way.FLIP);
        two.start();
        one.restart();
        awaitLog(one, "catchup aborted, no leader");

        copyFromWholeNode(Map.of(folderOf(two), folderOf(one)));

        publish("8");
        assertThat(readThrough("8")).containsExactly("1", "2", "3", "4", "5", "6", "7", "8");
        awaitLog(one, "is whole again");
    }

    /** Copies both folders to the one node that has set them aside. */
    @Test
    void copyOfTheRaftFolderGivesANodeItsVoteBack() throws IOException {
        one.stop();
        three.killHost();
        two.stop();
        flipRaftSnapshot(one);
        two.start();
        one.restart();
        awaitLog(one, "is set aside");

        copyFromWholeNode(Map.of(folderOf(two), folderOf(one), raftFolderOf(two), raftFolderOf(one)));

        publish("7");
        assertThat(readThrough("7")).startsWith(TEXTS.toArray(String[]::new));
    }

    private void flipRaftSnapshot(ClusterNode node) throws IOException {
        assertThat(StoredRecord.newestSnapshot(raftFolderOf(node))
                        .orElseThrow()
                        .damage(DiskHarm.Way.FLIP, new Random(1)))
                .isTrue();
    }

    private void copyFromWholeNode(Map<Path, Path> folders) throws IOException {
        one.stop();
        two.stop();
        folders.forEach((source, target) -> {
            Scenario.delete(target);
            Command.run(List.of("cp", "-a", source.toString(), target.toString()));
        });
        Files.delete(one.dataDirectory().resolve("jetstream/stopped.list"));
        two.start();
        one.restart();
    }

    private Path raftFolderOf(ClusterNode node) throws IOException {
        try (Stream<Path> groups = Files.list(node.dataDirectory().resolve("jetstream/jetstream/SYS/_js_"))) {
            for (Path group : groups.toList()) {
                if (Files.readString(group.resolve("meta.inf")).contains("ROOM_" + room)) {
                    return group;
                }
            }
        }
        throw new AssertionError(node + " has no Raft folder of the room");
    }

    @Test
    void repairWaitsForTheOperatorAndStatusTellsOfIt() throws IOException {
        assertThat(run(three, "cluster", "safe-to-stop", "--wait").exitCode()).isZero();
        damage(one, DiskHarm.Way.FLIP);

        Await.until(
                "the repair to wait",
                HangLimit.DURATION,
                () -> run(one, "verify").output().contains("an operator is about to stop"));
        assertThat(one.log()).doesNotContain("restarts its nats-server");

        awaitLog(one, "is whole again");
        assertThat(run(one, "status").output())
                .containsPattern("Restarted nats-server at .*: damaged replicas are copied again");
    }

    @Test
    void findingIsWithdrawnWhenTheRecordReadsWholeAgain() throws IOException {
        one.stop();
        one.option("--disk-repair", "manual").restart();
        damage(one, DiskHarm.Way.FLIP);
        assertThat(run(one, "verify").output()).contains("DAMAGED on node1");

        damage(one, DiskHarm.Way.FLIP); // the same bit

        awaitLog(one, "is whole again");
        assertThat(one.log()).doesNotContain("is set aside");
    }

    @Test
    void hungServerIsReplaced() {
        one.pauseChild();

        awaitLog(one, "restarts its nats-server: it has not answered");
        Await.until("the node to serve", HangLimit.DURATION, one::isReady);
        assertThat(cluster.others(one)).noneMatch(node -> node.log().contains("restarts its nats-server"));
    }

    private Path folderOf(ClusterNode node) {
        return node.dataDirectory().resolve("jetstream/jetstream/HISTORY/streams/ROOM_" + room);
    }

    private void damage(ClusterNode node, DiskHarm.Way way) throws IOException {
        assertThat(StoredRecord.nearest(folderOf(node), 4).orElseThrow().damage(way, new Random(1)))
                .isTrue();
        if (way == DiskHarm.Way.FLIP && !node.isRunning()) {
            DamageReports.noteFlip(node, "ROOM_" + room, 4);
        }
    }

    private static void awaitLog(ClusterNode node, String text) {
        Await.until(
                "\"" + text + "\" in the log of " + node,
                HangLimit.DURATION,
                () -> node.log().contains(text));
    }

    private Unibus.Result run(ClusterNode node, String... command) {
        return cluster.on(
                node,
                Stream.concat(Stream.of(command), Stream.of("--data-dir=" + node.dataDirectory()))
                        .toArray(String[]::new));
    }

    private UnibusClient connect() {
        return UnibusClient.builder(one.url()).identity(identity).stateless().connect();
    }

    private void publish(String text) {
        Await.until("the node to serve", HangLimit.DURATION, one::isReady);
        try (UnibusClient client = Retries.value("a connection", this::connect)) {
            assertThat(Retries.value("the room", () -> client.room(room)).publish(text))
                    .succeedsWithin(HangLimit.DURATION);
        }
    }

    private List<String> readThrough(String last) {
        List<String> texts = new CopyOnWriteArrayList<>();
        try (UnibusClient client = Retries.value("a connection", this::connect)) {
            Retries.value("the room", () -> client.room(room))
                    .subscribe(From.beginning(), message -> texts.add(message.text()));
            Await.until("message " + last, HangLimit.DURATION, () -> texts.contains(last));
        }
        return texts;
    }
}
