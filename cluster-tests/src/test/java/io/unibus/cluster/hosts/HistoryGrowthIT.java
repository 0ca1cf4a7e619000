package io.unibus.cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.ClusterInfo;
import io.nats.client.api.Replica;
import io.nats.client.api.StreamInfo;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.RawHistory;
import io.unibus.client.Rooms;
import io.unibus.cluster.Await;
import io.unibus.cluster.BusMember;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.ControlLogin;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests that histories of rooms get more replicas when the buckets do, and can be read and written when a node is lost.
 */
final class HistoryGrowthIT {
    private static final int MESSAGES = 200;
    private static final int SHARDS = 16;
    private static final RoomPolicy KEPT =
            new RoomPolicy(false).withHistory(new HistoryPolicy(Duration.ofHours(1), 8L << 20));

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Identity admin = Identity.generate(Randoms.secure(Settings.random()));

    @SuppressWarnings("NullAway.Init") // begun by the test
    private Cluster cluster;

    private boolean isShared;

    @Test
    void streamGrowsWithTheBucketsAndLosesNothingWithANode() {
        growAndLoseANode("64");
    }

    @Test
    void sharedStreamGrowsWithTheBucketsAndLosesNothingWithANode() {
        growAndLoseANode("0");
    }

    private void growAndLoseANode(String ownStreams) {
        isShared = ownStreams.equals("0");
        cluster = scenario.aCluster()
                .withNodes(3)
                .with("--bus-auth", "enforce")
                .with("--replicas", "1")
                .with("--history-streams", ownStreams)
                .start()
                .awaitReady();
        cluster.addAdmin(admin.endpoint());
        Room room = create("team.a");
        Room other = create("team.b");
        assertThat(RawHistory.isShared(api(1), room.roomId())).isEqualTo(isShared);
        assertThat(replicas(room)).isEqualTo(1);
        publish(2, room, other, 0, MESSAGES);
        assertThat(read(3, room)).isEqualTo(texts(0, MESSAGES));

        for (ClusterNode node : cluster.nodes()) {
            node.stop();
            node.option("--replicas", "3").restart();
            cluster.awaitRecovered();
        }
        cluster.awaitReplicas(3);
        Await.until(
                "the histories to have three replicas",
                HangLimit.DURATION,
                () -> replicas(room) == 3 && replicas(other) == 3);
        Await.until(
                "all servers to have the histories",
                HangLimit.DURATION,
                () -> isEverywhere(room, MESSAGES) && isEverywhere(other, 0));
        assertThat(create("team.c"))
                .satisfies(made -> assertThat(replicas(made)).isEqualTo(3));
        publish(1, room, other, MESSAGES, 2 * MESSAGES);
        assertThat(read(2, room)).isEqualTo(texts(0, 2 * MESSAGES));

        cluster.node(1).killHost();
        publish(2, room, other, 2 * MESSAGES, 3 * MESSAGES);
        Await.until(
                "the survivors to have the whole history",
                HangLimit.DURATION,
                () -> List.of(2, 3).stream()
                        .allMatch(node -> tryRead(node, room)
                                .map(texts -> texts.stream().sorted().toList())
                                .equals(Optional.of(
                                        texts(0, 3 * MESSAGES).stream().sorted().toList()))));
        Await.until(
                "the history of the other room to have a leader, and nothing in it",
                HangLimit.DURATION,
                () -> tryRead(2, other).equals(Optional.of(List.of())));
    }

    private Room create(String subject) {
        return new Rooms(api(1), admin).create(Optional.of(new Subject(subject)), KEPT);
    }

    private String streamOf(Room room) {
        return isShared
                ? "SHARED_" + Math.floorMod(room.roomId().value().hashCode(), SHARDS)
                : BusSubjects.historyStream(room.roomId());
    }

    private ControlPlaneClient api(int node) {
        return ControlPlaneClient.of(cluster.node(node).url(), admin);
    }

    private static List<String> texts(int from, int to) {
        return IntStream.range(from, to).mapToObj(number -> "m" + number).toList();
    }

    /**
     * Publishes messages, and repeats each until it is heard as stored, as a client does. Each message asks for an
     * answer on the subject of another room, which must not get there.
     */
    private void publish(int node, Room room, Room other, int from, int to) {
        try (BusMember member = BusMember.of(cluster.node(node).nats(), admin)) {
            Await.until("the bus to let its member in", HangLimit.DURATION, member::isConnected);
            ConcurrentLinkedQueue<String> heard = new ConcurrentLinkedQueue<>();
            member.subscribe(BusSubjects.logged(room.roomId()), heard::add);
            List<String> missing = new ArrayList<>(texts(from, to));
            Await.until("all messages to be stored", HangLimit.DURATION, () -> {
                missing.removeAll(heard);
                missing.forEach(text -> member.publishOnce(
                        BusSubjects.written(room.roomId()), BusSubjects.written(other.roomId()), text));
                Await.pause(Duration.ofMillis(500));
                missing.removeAll(heard);
                return missing.isEmpty();
            });
        }
    }

    private List<String> read(int node, Room room) {
        List<String> texts = new ArrayList<>();
        long after = 0;
        while (true) {
            ByteBuffer page = ByteBuffer.wrap(api(node)
                    .request("GET", "/rooms/" + room.roomId() + "/history?limit=150&after=" + after, new byte[0]));
            if (!page.hasRemaining()) {
                return texts;
            }
            while (page.hasRemaining()) {
                after = page.getLong();
                page.getLong();
                page.get(new byte[page.getShort()]);
                byte[] data = new byte[page.getInt()];
                page.get(data);
                texts.add(new String(data, StandardCharsets.UTF_8));
            }
        }
    }

    private Optional<List<String>> tryRead(int node, Room room) {
        try {
            return Optional.of(read(node, room));
        } catch (ProblemException e) { // 503
            return Optional.empty();
        }
    }

    private int replicas(Room room) {
        return info(room).map(info -> info.getConfiguration().getReplicas()).orElse(0);
    }

    /**
     * Returns whether the history is whole on all three servers. The leader's word is not enough: it calls a new follower
     * current before that has begun to fetch the messages.
     */
    private boolean isEverywhere(Room room, int messages) {
        List<Replica> followers = info(room)
                .map(StreamInfo::getClusterInfo)
                .filter(group -> group.getLeader() != null)
                .map(ClusterInfo::getReplicas) // null while there are none
                .orElse(List.of());
        return followers.size() == 2
                && followers.stream().allMatch(Replica::isCurrent)
                && cluster.nodes().stream()
                        .allMatch(node -> messagesOn(node, room)
                                        .equals(info(room)
                                                .map(info ->
                                                        info.getStreamState().getMsgCount()))
                                && messagesOn(node, room)
                                        .filter(count -> isShared ? count > messages : count == messages)
                                        .isPresent());
    }

    /** Returns the number of messages in the replica of a node, as its own server reports it. */
    private Optional<Long> messagesOn(ClusterNode node, Room room) {
        return Optional.ofNullable(ReplicaCounts.on(cluster, node).get(streamOf(room)));
    }

    private Optional<StreamInfo> info(Room room) {
        Connection history = ControlLogin.toHistory(cluster.node(2).nats(), cluster.key());
        try {
            JetStreamManagement management = history.jetStreamManagement();
            return Optional.of(management.getStreamInfo(streamOf(room)));
        } catch (IOException | JetStreamApiException e) {
            return Optional.empty();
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
