package io.unibus.cluster.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.BusRoom;
import io.unibus.client.ClientListener;
import io.unibus.client.From;
import io.unibus.client.Identity;
import io.unibus.client.MessageLoss;
import io.unibus.client.UnibusClient;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.DamageReports;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Unibus;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Takes the folders of streams away from a stopped cluster. */
final class LostStreamIT {
    private static final Identity ALICE = Identity.generate(new SecureRandom());
    private static final HistoryPolicy KEPT = new HistoryPolicy(Duration.ofDays(1), 16 << 20);
    private static final String LOST = "the whole stream was lost";

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void streamIsALossOnlyIfAllReplicasHaveLostIt() throws IOException {
        scenario.expectError("is damaged on this node's disk: " + LOST);
        Cluster cluster = scenario.aCluster().withNodes(3).start().awaitReady();
        ClusterNode first = cluster.node(1);
        cluster.awaitReplicas(3);
        RoomId lost;
        RoomId copied;
        RoomId deleted;
        try (UnibusClient client = connect(first)) {
            lost = queueWithAJob(client, "lost");
            copied = queueWithAJob(client, "copied");
            deleted = queueWithAJob(client, "deleted");
            cluster.awaitSafeToStop(first);
            client.room(deleted).delete();
        }
        cluster.stop();
        for (ClusterNode node : cluster.nodes()) {
            deleteFolders(node, lost);
        }
        deleteFolders(first, copied);
        assertThat(run(1, first, "verify")).contains(LOST);

        cluster.start();
        cluster.awaitReady();

        Await.until("the copy", HangLimit.DURATION, () -> first.log().contains(copied + " is whole again"));
        assertThat(run(2, first, "check")).contains("CRITICAL", LOST);
        assertThat(run(1, first, "snapshot", "export", file("partial"))).contains("partial: ");
        try (UnibusClient client = connect(first)) {
            assertThatThrownBy(() -> client.room(lost).jobs().list()).hasMessageContaining("is damaged");
            assertThat(client.room(copied).jobs().list()).hasSize(1);
        }

        assertThat(run(0, first, "verify", "--accept-loss")).contains("Accepted loss");
        assertThat(run(0, first, "snapshot", "export", file("complete"))).doesNotContain("partial");
        cluster.nodes().forEach(node -> run(0, node, "verify"));
        Await.until(
                "the replicas to count as whole",
                HangLimit.DURATION,
                () -> cluster.nodes().stream().allMatch(DamageReports::showsNone));
        assertThat(DamageReports.logged(cluster)).noneMatch(line -> line.contains(deleted.value()));
    }

    @Test
    void savedReaderSkipsNothingThatFollowsALostHistory() throws IOException {
        scenario.expectError("is damaged on this node's disk: " + LOST);
        Cluster cluster = scenario.aCluster().withNodes(3).start().awaitReady();
        ClusterNode first = cluster.node(1);
        cluster.awaitReplicas(3);
        List<String> read = new CopyOnWriteArrayList<>();
        List<MessageLoss> losses = new CopyOnWriteArrayList<>();
        RoomId id;
        try (UnibusClient client = connectWithState(first, losses)) {
            BusRoom room = client.createRoom(Optional.empty(), RoomPolicy.DEFAULT.withHistory(KEPT));
            id = room.id();
            room.subscribe(From.saved("reader"), message -> read.add(message.text()));
            publish(room, "old 1", "old 2");
            Await.until("the old messages", HangLimit.DURATION, () -> read.size() == 2);
            cluster.awaitSafeToStop(first);
        }
        cluster.stop();
        for (ClusterNode node : cluster.nodes()) {
            deleteFolders(node, id);
        }
        cluster.start();
        cluster.awaitReady();
        Await.until(
                "the loss", HangLimit.DURATION, () -> run(1, first, "verify").contains("No whole copy is left"));
        assertThat(run(0, first, "verify", "--accept-loss")).contains("Accepted loss");

        try (UnibusClient client = connectWithState(first, losses)) {
            BusRoom room = client.room(id);
            publish(room, "new 1", "new 2", "new 3");
            room.subscribe(From.saved("reader"), message -> read.add(message.text()), loss -> {});
            Await.until("the new messages", HangLimit.DURATION, () -> read.contains("new 3"));
        }

        assertThat(read).containsExactly("old 1", "old 2", "new 1", "new 2", "new 3");
        assertThat(losses).extracting(MessageLoss::cause).contains(MessageLoss.Cause.ROLLED_BACK);
    }

    private UnibusClient connectWithState(ClusterNode node, List<MessageLoss> losses) {
        return UnibusClient.builder(node.url())
                .identity(ALICE)
                .state(scenario.directory("state"))
                .listener(new ClientListener() {
                    @Override
                    public void onLoss(MessageLoss loss) {
                        losses.add(loss);
                    }
                })
                .connect();
    }

    private static void publish(BusRoom room, String... texts) {
        for (String text : texts) {
            assertThat(room.publish(text)).succeedsWithin(HangLimit.DURATION);
        }
    }

    private static UnibusClient connect(ClusterNode node) {
        return UnibusClient.builder(node.url()).identity(ALICE).stateless().connect();
    }

    private static RoomId queueWithAJob(UnibusClient client, String subject) {
        BusRoom room = client.createRoom(Optional.of(new Subject(subject)), RoomPolicy.DEFAULT.withQueue(KEPT));
        room.jobs().submit("pay", "one");
        return room.id();
    }

    /** Deletes the folder of a log and that of its Raft group. */
    private static void deleteFolders(ClusterNode node, RoomId room) throws IOException {
        String stream = BusSubjects.historyStream(room);
        Path accounts = node.dataDirectory().resolve("jetstream/jetstream");
        Scenario.delete(accounts.resolve("HISTORY/streams").resolve(stream));
        try (Stream<Path> groups = Files.list(accounts.resolve("SYS/_js_"))) {
            for (Path group : groups.toList()) {
                Path description = group.resolve("meta.inf");
                if (Files.exists(description) && Files.readString(description).contains(stream)) {
                    Scenario.delete(group);
                }
            }
        }
    }

    private String file(String name) {
        return scenario.directory(name + ".unibus").toString();
    }

    private String run(int exitCode, ClusterNode node, String... command) {
        List<String> arguments = Stream.concat(Stream.of(command), Stream.of("--data-dir=" + node.dataDirectory()))
                .toList();
        Unibus.Result result = scenario.unibus().run(scenario.unibus().builder(arguments), HangLimit.DURATION);
        assertThat(result.exitCode()).as("%s: %s", arguments, result).isEqualTo(exitCode);
        return result.output();
    }
}
