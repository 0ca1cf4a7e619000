package io.unibus.streams.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.api.StreamState;
import io.unibus.client.BusRoom;
import io.unibus.client.From;
import io.unibus.client.Identity;
import io.unibus.client.Rooms;
import io.unibus.client.UnibusClient;
import io.unibus.node.TestNode;
import io.unibus.node.bus.ControlAccount;
import io.unibus.node.cli.CommandRun;
import io.unibus.node.config.NodeOption;
import io.unibus.node.snapshot.HistoryAccount;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.store.kv.Deadline;
import io.unibus.store.snapshot.PlacedPolicy;
import io.unibus.store.snapshot.SnapshotMessage;
import io.unibus.streams.history.shared.ShardStreams;
import io.unibus.streams.history.shared.SharedHistories;
import io.unibus.streams.history.shared.SharedRestore;
import io.unibus.streams.history.shared.SharedRoom;
import io.unibus.streams.history.stream.StreamNames;
import io.unibus.streams.history.transfer.HistoryExport;
import io.unibus.testsupport.HangLimit;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what only shared histories have: their placement, purges, budget and copies. {@code SharedRoomHistoryIT} has the contract. */
@SuppressWarnings("NullAway.Init") // each test starts its own node
final class SharedHistoriesIT {
    private static final HistoryPolicy LARGE = new HistoryPolicy(Duration.ofHours(1), 64L << 20);
    private static final HistoryPolicy BRIEF = new HistoryPolicy(Duration.ofMinutes(1), 1L << 20);

    private final Identity alice = Identity.generate(new SecureRandom());
    private final List<AutoCloseable> opened = new ArrayList<>();

    @TempDir
    private Path directory;

    private TestNode node;
    private HistoryAccount account;

    private void start(String name, Map<NodeOption, String> options) {
        Map<NodeOption, String> all = new HashMap<>(Map.of(NodeOption.HISTORY_STREAMS, "0"));
        all.putAll(options);
        node = TestNode.start(directory.resolve(name), all);
        opened.add(node);
        try (ControlAccount login =
                ControlAccount.logIn(node.bus(), directory.resolve(name + "/cluster.key"), Optional.empty())) {
            account = HistoryAccount.beside(login);
            opened.add(account);
        }
    }

    @AfterEach
    void stop() throws Exception {
        while (!opened.isEmpty()) {
            opened.remove(opened.size() - 1).close();
        }
    }

    private UnibusClient connect(Identity identity) {
        UnibusClient client =
                UnibusClient.builder(node.http()).identity(identity).stateless().connect();
        opened.add(client);
        return client;
    }

    private static BusRoom create(UnibusClient client, HistoryPolicy policy) {
        return client.createRoom(Optional.empty(), new RoomPolicy(false).withHistory(policy));
    }

    private static long send(BusRoom room, String text) throws Exception {
        return room.publish(text)
                .get(HangLimit.SECONDS, TimeUnit.SECONDS)
                .position()
                .orElseThrow();
    }

    private static List<String> read(BusRoom room) {
        try (var history = room.history(From.beginning())) {
            return StreamSupport.stream(history.spliterator(), false)
                    .map(message -> message.position().orElseThrow() + " " + message.text())
                    .toList();
        }
    }

    private StreamState shardOf(RoomId room) throws Exception {
        return account.connection()
                .jetStreamManagement()
                .getStreamInfo(StreamNames.ofShard(SharedHistories.shardFor(room)))
                .getStreamState();
    }

    private String status() {
        return run("status --data-dir " + node.dataDir()).out();
    }

    private CommandRun run(String command) {
        return CommandRun.of(command.replace("DIR/", directory + "/"));
    }

    private String succeed(String command) {
        CommandRun run = run(command);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }

    private static void await(String what, Callable<Boolean> condition) throws Exception {
        Deadline deadline = Deadline.in(HangLimit.DURATION, System::nanoTime);
        while (!condition.call()) {
            assertThat(deadline.hasPassed()).as("waited too long for " + what).isFalse();
            Thread.sleep(50);
        }
    }

    /** Replaces the empty history of a room by messages at the given positions. */
    private void restore(RoomId id, long last, Instant storedAt, long... positions) {
        ShardStreams streams = new ShardStreams(account, System::nanoTime);
        SharedRoom room = new SharedRoom(id, SharedHistories.shardFor(id));
        Iterator<SnapshotMessage> messages = Arrays.stream(positions)
                .mapToObj(position -> new SnapshotMessage(
                        position, storedAt, Optional.of("same"), "old".getBytes(StandardCharsets.UTF_8)))
                .iterator();
        streams.delete(room, Deadline.in(HangLimit.DURATION, System::nanoTime));
        assertThat(new SharedRestore(streams, room, () -> Deadline.in(HangLimit.DURATION, System::nanoTime))
                        .run(() -> messages.hasNext() ? Optional.of(messages.next()) : Optional.empty(), last))
                .isTrue();
    }

    private RoomId createUnopened(HistoryPolicy policy) {
        return new Rooms(node.client(alice), alice)
                .create(Optional.empty(), new RoomPolicy(false).withHistory(policy))
                .roomId();
    }

    @Test
    void theFirstHistoriesAndLargeOnesAndQueuesGetStreams() throws Exception {
        start("data", Map.of(NodeOption.HISTORY_STREAMS, "2", NodeOption.HISTORY_MAX_BYTES, "200M"));
        UnibusClient client = connect(alice);
        BusRoom first = create(client, LARGE);
        BusRoom pastHalf = create(client, LARGE);
        BusRoom second = create(client, BRIEF);
        BusRoom third = create(client, BRIEF);
        BusRoom large = create(client, new HistoryPolicy(LARGE.maxAge(), LARGE.maxBytes() + 1));
        BusRoom queue = client.createRoom(Optional.empty(), RoomPolicy.DEFAULT.withQueue(BRIEF));

        for (BusRoom room : List.of(first, pastHalf, second, third, large)) {
            assertThat(send(room, "one")).isOne();
            assertThat(read(room)).containsExactly("1 one");
        }
        assertThat(account.connection().jetStreamManagement().getStreamNames().stream()
                        .flatMap(name -> BusSubjects.roomOfHistory(name).stream()))
                .containsExactlyInAnyOrder(first.id(), second.id(), large.id(), queue.id());
    }

    @Test
    void aRoomWhoseMessagesHaveAllExpiredGoesOnAtItsNextPosition() throws Exception {
        start("data", Map.of());
        RoomId room = createUnopened(BRIEF);
        restore(
                room,
                100,
                Instant.now().minusSeconds(90),
                LongStream.rangeClosed(1, 64).map(number -> number + 36).toArray());
        assertThat(read(connect(alice).room(room))).isEmpty();
        await("the purge", () -> shardOf(room).getMsgCount() == 1);

        stop();
        start("data", Map.of());
        succeed("snapshot export DIR/snapshot --data-dir DIR/data");
        assertThat(send(connect(alice).room(room), "new")).isEqualTo(101);

        stop();
        succeed("snapshot import DIR/snapshot --data-dir DIR/restored");
        start("restored", Map.of());
        BusRoom restored = connect(alice).room(room);
        assertThat(send(restored, "new")).isEqualTo(101);
        assertThat(read(restored)).containsExactly("101 new");
    }

    @Test
    void exportHasTheStoredMessagesThatLookExpired() throws Exception {
        start("data", Map.of());
        RoomId room = createUnopened(LARGE);
        restore(room, 2, Instant.now().minusSeconds(90), 1, 2);
        PlacedPolicy outlived = new PlacedPolicy(
                new RoomPolicy(false).withHistory(BRIEF), OptionalInt.of(SharedHistories.shardFor(room)));

        try (HistoryExport export = HistoryExport.begin(account, Optional.of(directory))) {
            assertThat(export.count(Map.of(room, outlived))).hasValue(2);
        }
    }

    @Test
    void snapshotsAndMigrationKeepEveryPosition() throws Exception {
        start("data", Map.of());
        RoomId gaps = createUnopened(LARGE);
        RoomId empty = createUnopened(LARGE);
        RoomId many = createUnopened(LARGE);
        restore(gaps, 9, Instant.now(), 3, 4, 7);
        restore(many, 150, Instant.now(), LongStream.rangeClosed(1, 150).toArray());
        assertThat(succeed("snapshot export DIR/snapshot --data-dir DIR/data")).contains("153 messages of 3 histories");
        stop();

        start("cluster", Map.of(NodeOption.STORE, "kv", NodeOption.HISTORY_STREAMS, "64"));
        succeed("migrate-to-kv --db DIR/data/unibus.db --cluster-key DIR/cluster/cluster.key --nats-url " + node.bus());
        assertThat(succeed("snapshot import DIR/snapshot --data-dir DIR/cluster"))
                .contains("153 were there already");
        UnibusClient client = connect(alice);
        assertThat(send(client.room(gaps), "new")).isEqualTo(10);
        assertThat(read(client.room(gaps))).containsExactly("3 old", "4 old", "7 old", "10 new");
        assertThat(send(client.room(empty), "new")).isOne();
        assertThat(read(client.room(many))).hasSize(150).endsWith("150 old");
        stop();

        succeed("snapshot import DIR/snapshot --no-histories --data-dir DIR/bare");
        start("bare", Map.of());
        assertThat(send(connect(alice).room(many), "new"))
                .as("a position that no reader has passed")
                .isGreaterThan(150);
    }

    @Test
    void aFloodIsPurgedAndSoIsADeletedRoom() throws Exception {
        start("data", Map.of());
        BusRoom flooded = create(connect(alice), BRIEF);
        for (int i = 1; i <= 60; i++) {
            assertThat(send(flooded, "x".repeat(500_000))).isEqualTo(i);
            assertThat(shardOf(flooded.id()).getByteCount()).isLessThan(11L << 20);
            if (i == 3) { // the node learns the limit of a new room in the background
                await("the first purge", () -> shardOf(flooded.id()).getMsgCount() == 2);
            }
        }
        await("the purge", () -> shardOf(flooded.id()).getMsgCount() == 2);

        node.client(alice).deleteRoom(flooded.id());
        await("the deletion", () -> shardOf(flooded.id()).getMsgCount() == 0);
    }

    @Test
    void lackOfSpaceStopsNewRoomsThenTheLargestUserAndEvictsNothing() throws Exception {
        start("data", Map.of(NodeOption.SHARED_HISTORY_MAX_BYTES, "1M"));
        String percent = "x".repeat((1 << 20) / 100);
        UnibusClient bob = connect(Identity.generate(new SecureRandom()));
        BusRoom large = create(connect(alice), LARGE);
        BusRoom small = create(bob, LARGE);

        send(large, percent.repeat(82));
        await("a warning", () -> status().contains("At 90 %, new rooms with history are refused"));
        await("both histories in the status", () -> status().contains("Shared: 2 of them"));
        assertThat(status()).contains("Histories: 2, 2 with all", "Shared: 2 of them");
        create(bob, LARGE);

        send(large, percent.repeat(9));
        assertThatThrownBy(() -> create(bob, LARGE)).hasMessageContaining("--shared-history-max-bytes");

        send(large, percent.repeat(5));
        assertThatThrownBy(() -> send(large, "refused")).hasMessageContaining("--shared-history-max-bytes");
        send(small, percent.repeat(5));
        assertThatThrownBy(() -> send(small, "refused")).hasMessageContaining("--shared-history-max-bytes");
        assertThat(read(large)).hasSize(3);

        node.client(alice).deleteRoom(large.id());
        await("free space", () -> !status().contains("of their budget"));
        assertThat(send(small, "again")).isEqualTo(2);
    }

    @Test
    void statusShowsTheBudgetsThatApply() {
        start(
                "data",
                Map.of(
                        NodeOption.HISTORY_MAX_BYTES, "100M",
                        NodeOption.SHARED_HISTORY_MAX_BYTES, "1M",
                        NodeOption.FILE_MAX_BYTES, "1000000G"));
        connect(alice)
                .createRoom(
                        Optional.empty(),
                        RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(Duration.ofHours(1), 8 << 20)));

        assertThat(status())
                .contains("100.0 MiB for queues and own streams, of which 46.0 MiB are reserved")
                .contains("1.0 MiB for shared histories");
        JsonObject budgets = JsonObject.parseAnswer(
                        run("status --json --url " + node.http()).out().getBytes(StandardCharsets.UTF_8))
                .object("budgets")
                .orElseThrow();
        assertThat(budgets.requiredLong("file_max_bytes"))
                .as("what the queue and twice the shared histories leave")
                .isEqualTo(budgets.requiredLong("disk_share_bytes") - (48 << 20));
    }

    @Test
    void theLimitOfAUserCountsWhatItsSharedRoomsStore() throws Exception {
        start("data", Map.of(NodeOption.HISTORY_STREAMS, "64", NodeOption.USER_MAX_HISTORY_BYTES, "2M"));
        UnibusClient client = connect(alice);
        BusRoom own = create(client, BRIEF);
        List<BusRoom> shared = List.of(create(client, LARGE), create(client, LARGE));
        for (BusRoom room : shared) {
            send(room, "x".repeat(600_000));
        }

        await(
                "the refusal of writes",
                () -> shared.get(0)
                        .publish("more")
                        .handle((receipt, error) -> String.valueOf(error).contains("--user-max-history-bytes"))
                        .get());
        assertThatThrownBy(() -> create(client, LARGE)).hasMessageContaining("--user-max-history-bytes");
        assertThat(send(own, "reserved")).isOne();
        assertThat(send(create(connect(Identity.generate(new SecureRandom())), LARGE), "another user"))
                .isOne();
    }
}
