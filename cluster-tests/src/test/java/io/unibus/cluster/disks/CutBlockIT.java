package io.unibus.cluster.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.StreamConfiguration;
import io.unibus.client.BusRoom;
import io.unibus.client.ClientListener;
import io.unibus.client.From;
import io.unibus.client.Identity;
import io.unibus.client.MessageLoss;
import io.unibus.client.RoomSubscription;
import io.unibus.client.UnibusClient;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.ControlLogin;
import io.unibus.cluster.NodeProcess;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.StoredRecord;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A running server reads a flipped sequence before the node's check does, and cuts the block off there without a word. */
final class CutBlockIT {
    /** The server reads a block from the disk only after it has rested for 10 s, and nothing shows when that is. */
    private static final Duration CACHE_LIFETIME = Duration.ofSeconds(25);

    private static final List<String> TEXTS = List.of("1", "2", "3", "4", "5", "6");
    private static final String STREAMS = "jetstream/jetstream/HISTORY/streams";
    private static final String FINDING = "is damaged on this node's disk";

    private static final int LOW_BYTE = 1;

    /** A flip in this byte of a sequence makes the server hang, and take 16 GiB if nobody ends it. */
    private static final int HIGH_BYTE = 4;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final List<MessageLoss> losses = new CopyOnWriteArrayList<>();

    @BeforeEach
    void expectDamage() {
        scenario.expectError(FINDING);
    }

    @Test
    void singleNodeTellsItsReaderAndUsesNoPositionAgain() throws IOException {
        cutBlockOfSingleNode("1", "ROOM_", 4);
    }

    /** The first record of a shared history is a marker. */
    @Test
    void singleNodeTellsTheReaderOfASharedHistory() throws IOException {
        cutBlockOfSingleNode("0", "SHARED_", 5);
    }

    private void cutBlockOfSingleNode(String ownStreams, String stream, int fourth) throws IOException {
        Path data = scenario.directory("single");
        NodeProcess node = scenario.aNode()
                .withStableBusPort()
                .in(data)
                .with("--history-streams", ownStreams)
                .start();
        try (UnibusClient client = connect(node.awaitReady().http())) {
            BusRoom room = rested(newRoom(client));
            flipSequence(data, stream, fourth, LOW_BYTE);

            List<String> texts = new CopyOnWriteArrayList<>();
            room.subscribe(From.beginning(), message -> texts.add(message.text()));

            Await.until("the reader to be told", HangLimit.DURATION, () -> !losses.isEmpty());
            assertThat(losses.get(0).cause()).isEqualTo(MessageLoss.Cause.DAMAGED);
            assertThat(losses.get(0).frames()).as("the upper limit of the loss").isBetween(3L, 9L);
            assertThat(room.publish("7").thenApply(receipt -> receipt.position().orElseThrow()))
                    .succeedsWithin(HangLimit.DURATION)
                    .matches(position -> position > TEXTS.size(), "is a new position");
            Await.until("the reader to go on", HangLimit.DURATION, () -> texts.contains("7"));
            assertThat(texts).containsExactly("1", "2", "3", "7");
        }
        assertThat(node.log()).contains(FINDING);
    }

    @ParameterizedTest
    @CsvSource({
        "true, false, " + LOW_BYTE,
        "false, false, " + LOW_BYTE,
        "true, false, " + HIGH_BYTE,
        "false, true, " + LOW_BYTE
    })
    void clusterGivesAllMessagesAndHealsTheReplica(boolean isLeader, boolean isFirstOfRenewed, int flipped)
            throws Exception {
        Cluster cluster = scenario.aCluster().withNodes(3).start().awaitReady();
        cluster.awaitReplicas(3);
        ClusterNode victim;
        try (UnibusClient client = connect(cluster.node(1).url())) {
            BusRoom room = rested(
                    isFirstOfRenewed ? renewedRoom(client, cluster.node(1).nats(), cluster.key()) : newRoom(client));
            String leader = leaderOf(room, cluster);
            victim = cluster.nodes().stream()
                    .filter(node -> node.name().equals(leader) == isLeader)
                    .findFirst()
                    .orElseThrow();
            File block = flipSequence(victim.dataDirectory(), "ROOM_", isFirstOfRenewed ? 1 : 4, flipped)
                    .toFile();
            long size = block.length();

            Await.until("a read to meet the damaged replica", HangLimit.DURATION, () -> {
                assertAllAreRead(room);
                return block.length() < size || victim.log().contains(FINDING);
            });

            assertAllAreRead(room);
            Await.until("the repair", HangLimit.DURATION, () -> victim.log().contains("is whole again"));
            assertAllAreRead(room);
        }
        assertThat(victim.log()).contains(FINDING);
        assertThat(cluster.others(victim)).noneMatch(node -> node.log().contains("is set aside"));
        assertThat(losses).isEmpty();
    }

    @Test
    void singleNodeEndsItsHangingServerAndLosesOneMessage() throws IOException {
        Path data = scenario.directory("single");
        NodeProcess node = scenario.aNode().withStableBusPort().in(data).start();
        try (UnibusClient client = connect(node.awaitReady().http())) {
            BusRoom room = rested(newRoom(client));
            flipSequence(data, "ROOM_", 4, HIGH_BYTE);
            List<String> texts = new CopyOnWriteArrayList<>();
            room.subscribe(From.beginning(), message -> texts.add(message.text()));

            Await.until("the reader to go on", HangLimit.DURATION, () -> texts.contains("6"));
            assertThat(texts).containsExactly("1", "2", "3", "5", "6");
            assertThat(losses).map(MessageLoss::cause).contains(MessageLoss.Cause.DAMAGED);
        }
        assertThat(node.log()).contains("hangs in a damaged block");
    }

    /** A block keeps the records that were trimmed, also when it is cut off after them. */
    @Test
    void singleNodeEndsTheServerThatHasEmptiedATrimmedBlockOfHighPositions() throws Exception {
        Path data = scenario.directory("single");
        NodeProcess node = scenario.aNode().withStableBusPort().in(data).start();
        NodeProcess.Ready ready = node.awaitReady();
        String bus = ready.nats().replace("nats://", "");
        try (UnibusClient client = connect(ready.http())) {
            BusRoom room = renewedRoom(client, bus, data.resolve("cluster.key"));
            keepNewest(TEXTS.size() - 2, room, bus, data.resolve("cluster.key"));
            rested(room);
            long last = recordOf(data, "ROOM_", TEXTS.size()).sequence();
            flipSequence(data, "ROOM_", 3, LOW_BYTE);
            List<String> texts = new CopyOnWriteArrayList<>();
            room.subscribe(From.beginning(), message -> texts.add(message.text()));

            Await.until("the restart", HangLimit.DURATION, () -> node.log().contains("hangs in a damaged block"));
            assertThat(room.publish("7").thenApply(receipt -> receipt.position().orElseThrow()))
                    .succeedsWithin(HangLimit.DURATION)
                    .matches(position -> position > last, "is a new position");
            Await.until("the reader to go on", HangLimit.DURATION, () -> texts.contains("7"));
            Await.until("the reader to be told", HangLimit.DURATION, () -> !losses.isEmpty());
            assertThat(losses).map(MessageLoss::cause).contains(MessageLoss.Cause.DAMAGED);
        }
        assertThat(node.log()).contains(FINDING);
    }

    @Test
    void badFirstRecordOfHighPositionsIsSetAsideBeforeTheStart() throws Exception {
        Cluster cluster = scenario.aCluster().withNodes(3).start().awaitReady();
        cluster.awaitReplicas(3);
        ClusterNode victim = cluster.node(3);
        try (UnibusClient client = connect(cluster.node(1).url())) {
            BusRoom room = renewedRoom(client, cluster.node(1).nats(), cluster.key());
            fill(room);
            Path folder = victim.dataDirectory().resolve(STREAMS).resolve("ROOM_" + room.id());
            Polling.everyMillis(50)
                    .await(
                            "a record in the replica",
                            HangLimit.DURATION,
                            () -> StoredRecord.nearest(folder, 1).isPresent());
            victim.stop();
            flipSequence(victim.dataDirectory(), "ROOM_", 1, LOW_BYTE);

            victim.restart();

            Await.until("the repair", HangLimit.DURATION, () -> victim.log().contains("is whole again"));
            assertAllAreRead(room);
        }
        assertThat(victim.log()).contains("is set aside").doesNotContain("restarts its nats-server");
        assertThat(losses).isEmpty();
    }

    private static String leaderOf(BusRoom room, Cluster cluster) throws Exception {
        Connection connection = ControlLogin.toHistory(cluster.node(1).nats(), cluster.key());
        try {
            return String.valueOf(Objects.requireNonNull(connection
                            .jetStreamManagement()
                            .getStreamInfo("ROOM_" + room.id())
                            .getClusterInfo())
                    .getLeader());
        } finally {
            connection.close();
        }
    }

    private static void assertAllAreRead(BusRoom room) {
        List<String> texts = new CopyOnWriteArrayList<>();
        RoomSubscription reader = room.subscribe(From.beginning(), message -> texts.add(message.text()));
        try (reader) {
            Await.until("all messages", HangLimit.DURATION, () -> texts.size() >= TEXTS.size());
        }
        assertThat(texts).isEqualTo(TEXTS);
    }

    private UnibusClient connect(URI node) {
        return UnibusClient.builder(node)
                .identity(Identity.generate(new SecureRandom()))
                .stateless()
                .listener(new ClientListener() {
                    @Override
                    public void onLoss(MessageLoss loss) {
                        losses.add(loss);
                    }
                })
                .connect();
    }

    private static BusRoom newRoom(UnibusClient client) {
        return client.createRoom(
                Optional.empty(), RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofDays(1), 16 << 20)));
    }

    /** Returns a room whose lost history the node has made anew. Its positions are beyond 10^15, as after a restore without histories. */
    private static BusRoom renewedRoom(UnibusClient client, String bus, Path key) throws Exception {
        BusRoom room = newRoom(client);
        String stream = "ROOM_" + room.id();
        Connection connection = ControlLogin.toHistory(bus, key);
        try {
            JetStreamManagement streams = connection.jetStreamManagement();
            awaitHistory(streams, stream);
            streams.deleteStream(stream);
            awaitHistory(streams, stream);
        } finally {
            connection.close();
        }
        return room;
    }

    private static void keepNewest(int messages, BusRoom room, String bus, Path key) throws Exception {
        Connection connection = ControlLogin.toHistory(bus, key);
        try {
            JetStreamManagement streams = connection.jetStreamManagement();
            StreamConfiguration present =
                    streams.getStreamInfo("ROOM_" + room.id()).getConfiguration();
            streams.updateStream(
                    StreamConfiguration.builder(present).maxMessages(messages).build());
        } finally {
            connection.close();
        }
    }

    private static void awaitHistory(JetStreamManagement streams, String stream) {
        Await.until("the history", HangLimit.DURATION, () -> {
            try {
                return streams.getStreamNames().contains(stream);
            } catch (IOException | JetStreamApiException withoutLeader) {
                return false;
            }
        });
    }

    private static void fill(BusRoom room) {
        TEXTS.forEach(text -> assertThat(room.publish(text)).succeedsWithin(HangLimit.DURATION));
    }

    private static BusRoom rested(BusRoom room) {
        fill(room);
        Await.pause(CACHE_LIFETIME);
        return room;
    }

    /** Damages a record, and returns its block. */
    private static Path flipSequence(Path data, String stream, int number, int flipped) throws IOException {
        StoredRecord record = recordOf(data, stream, number);
        byte[] bytes = Files.readAllBytes(record.file());
        bytes[record.offset() + Integer.BYTES + flipped] ^= 1;
        return Files.write(record.file(), bytes, StandardOpenOption.WRITE);
    }

    /** Returns a record of the one stream whose name has this beginning. The first has the number 1, whatever its sequence. */
    private static StoredRecord recordOf(Path data, String stream, int number) throws IOException {
        try (Stream<Path> streams = Files.list(data.resolve(STREAMS))) {
            Path folder = streams.filter(it -> it.toFile().getName().startsWith(stream))
                    .findAny()
                    .orElseThrow();
            long first = StoredRecord.nearest(folder, 1).orElseThrow().sequence();
            return StoredRecord.nearest(folder, first + number - 1).orElseThrow();
        }
    }
}
