package io.unibus.streams.history.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.JetStreamManagement;
import io.nats.client.api.StreamConfiguration;
import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.node.TestNode;
import io.unibus.node.bus.ControlAccount;
import io.unibus.node.cli.CommandRun;
import io.unibus.node.config.NodeOption;
import io.unibus.node.snapshot.HistoryAccount;
import io.unibus.node.snapshot.SnapshotStores;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.snapshot.HistoryFailure;
import io.unibus.store.snapshot.HistorySource;
import io.unibus.store.snapshot.PlacedPolicy;
import io.unibus.store.snapshot.ProgressListener;
import io.unibus.store.snapshot.SnapshotFile;
import io.unibus.store.snapshot.SnapshotHistory;
import io.unibus.store.snapshot.SnapshotMessage;
import io.unibus.store.snapshot.SnapshotSource;
import io.unibus.streams.history.stream.HistoryMissingException;
import io.unibus.streams.history.stream.HistorySubjects;
import io.unibus.streams.history.stream.JetStreamHistory;
import java.io.Reader;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that one history which cannot be read or restored costs no other. */
final class FailingHistoryIT {
    private static final HistoryPolicy KEPT = new HistoryPolicy(Duration.ofHours(1), HistoryPolicy.LEAST_BYTES);

    private static Path directory;
    private static TestNode node;
    private static HistoryAccount account;
    /** The first of two rooms with one message each. */
    private static RoomId failing;

    @BeforeAll
    static void start(@TempDir Path temporary) {
        directory = temporary;
        node = TestNode.start(directory.resolve("old"), Map.of());
        account = logIn(node, "old");
        try (UnibusClient client = UnibusClient.builder(node.http())
                .identity(Identity.generate(new SecureRandom()))
                .stateless()
                .connect()) {
            List<RoomId> rooms = Stream.generate(
                            () -> client.createRoom(Optional.empty(), new RoomPolicy(true).withHistory(KEPT))
                                    .id())
                    .limit(2)
                    .sorted(Comparator.comparing(RoomId::value))
                    .toList();
            rooms.forEach(room -> client.room(room).publish("kept").join());
            failing = rooms.get(0);
        }
        assertThat(run("snapshot export DIR/complete --data-dir DIR/old").exitCode())
                .isZero();
    }

    @AfterAll
    static void stop() {
        account.close();
        node.close();
    }

    @Test
    void importRestoresEverythingElseAndAnotherCompletesIt() throws Exception {
        try (TestNode target = TestNode.start(directory.resolve("new"), Map.of(NodeOption.STORE, "kv"));
                HistoryAccount histories = logIn(target, "new")) {
            JetStreamManagement streams = histories.connection().jetStreamManagement();
            String subject = BusSubjects.written(failing);
            streams.addStream(StreamConfiguration.builder()
                    .name("IN_THE_WAY")
                    .subjects(subject, HistorySubjects.oneWay(subject))
                    .build());

            CommandRun partial = run("snapshot import DIR/complete --data-dir DIR/new");

            assertThat(partial.exitCode()).as(partial.err()).isOne();
            assertThat(partial.out()).contains("1 messages of 1 histories copied and compared", "partial: ");
            assertThat(partial.err()).contains("room " + failing + " is incomplete", "subjects overlap");

            streams.deleteStream("IN_THE_WAY");
            CommandRun again = run("snapshot import DIR/complete --data-dir DIR/new");
            assertThat(again.exitCode()).as(again.err()).isZero();
            assertThat(again.out())
                    .contains("1 messages of 2 histories", "1 were there already", "\n0 records written");
        }
    }

    @Test
    void endThatTheFirstReadingLacksIsExported() {
        RoomPolicy policy = new RoomPolicy(true).withHistory(KEPT);
        try (UnibusClient client = UnibusClient.builder(node.http())
                .identity(Identity.generate(new SecureRandom()))
                .stateless()
                .connect()) {
            BusRoom room = client.createRoom(Optional.empty(), policy);
            room.publish("seen").join();
            try (HistoryExport export = HistoryExport.begin(
                    account,
                    Optional.of(directory),
                    TransferStreams.TIMEOUT,
                    streams -> room.publish("missed").join().position().isPresent())) {
                assertThat(export.count(Map.of(room.id(), new PlacedPolicy(policy, OptionalInt.empty()))))
                        .hasValue(2);
            } finally {
                room.delete();
            }
        }
    }

    @Test
    void historyThatFailsWhileItIsReadMakesTheSnapshotPartial() throws Exception {
        JetStreamManagement streams = account.connection().jetStreamManagement();
        StreamConfiguration stream =
                streams.getStreamInfo(BusSubjects.historyStream(failing)).getConfiguration();
        HistoryExport export = HistoryExport.begin(account, Optional.of(directory), Duration.ofSeconds(3));
        streams.updateStream(
                StreamConfiguration.builder(stream).allowDirect(false).build());

        try (SnapshotSource records = SnapshotStores.ofDatabase(directory.resolve("old/unibus.db"))) {
            Map<RoomId, PlacedPolicy> rooms = SnapshotHistory.placesIn(records);
            SnapshotFile.write(
                    directory.resolve("partial"),
                    SnapshotFile.Coding.PLAIN,
                    records,
                    export.readableOf(rooms),
                    ProgressListener.NONE);
            assertThatThrownBy(() -> export.allOf(rooms)).hasMessageContaining(failing.value());
        }

        for (String command : List.of("verify DIR/partial", "import DIR/partial --data-dir DIR/rest")) {
            CommandRun run = run("snapshot " + command + " --json");
            assertThat(run.exitCode()).as(run.err()).isOne();
            assertThat(run.out())
                    .contains("\"result\":\"partial: ", "\"written\":1", "\"incomplete\":[{\"room_id\":\"" + failing);
        }
    }

    @Test
    void aHistoryWithoutAStreamIsNotTakenForEmpty() {
        JetStreamHistory streams = new JetStreamHistory(account, System::nanoTime);
        assertThatThrownBy(() -> streams.range(new RoomId("lost"), Duration.ofSeconds(20)))
                .isInstanceOf(HistoryMissingException.class);
    }

    @Test
    void restoreThatBreaksOffLeavesNoStream() throws Exception {
        RoomId room = new RoomId("broken");
        HistoryImport copying = new HistoryImport(new HistoryImport.Target(account, 1, false), ProgressListener.NONE);

        copying.copy(new RefusedHistories(List.of(new SnapshotHistory(room, KEPT, 3)), 3));

        assertThat(copying.failures()).extracting(HistoryFailure::room).containsExactly(room);
        assertThat(account.connection().jetStreamManagement().getStreamNames())
                .doesNotContain(BusSubjects.historyStream(room));
    }

    @Test
    void migrationStopsAtAHistoryThatItCannotCopy() {
        HistoryImport copying = new HistoryImport(new HistoryImport.Target(account, 1, true), ProgressListener.NONE);
        HistorySource source = new RefusedHistories(List.of(new SnapshotHistory(new RoomId("moved"), KEPT, 3)), 3);

        assertThatThrownBy(() -> copying.copy(source))
                .isInstanceOf(StoreUnavailableException.class)
                .hasMessageContaining("room moved");
    }

    /** Histories whose messages all have position 1, so that the server refuses the second. */
    private record RefusedHistories(List<SnapshotHistory> histories, long count) implements HistorySource {
        @Override
        public Reader open() {
            AtomicLong left = new AtomicLong(count);
            SnapshotMessage message = new SnapshotMessage(1, Instant.now(), Optional.empty(), new byte[1]);
            return history -> () -> left.getAndDecrement() > 0 ? Optional.of(message) : Optional.empty();
        }
    }

    private static HistoryAccount logIn(TestNode running, String name) {
        try (ControlAccount login =
                ControlAccount.logIn(running.bus(), directory.resolve(name + "/cluster.key"), Optional.empty())) {
            return HistoryAccount.beside(login);
        }
    }

    private static CommandRun run(String command) {
        return CommandRun.of(command.replace("DIR/", directory + "/"));
    }
}
