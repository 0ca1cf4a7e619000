package io.unibus.node;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.client.BusRoom;
import io.unibus.client.ClientListener;
import io.unibus.client.From;
import io.unibus.client.Identity;
import io.unibus.client.MessageLoss;
import io.unibus.client.UnibusClient;
import io.unibus.client.job.JobQueue;
import io.unibus.node.cli.CommandRun;
import io.unibus.node.config.NodeOption;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.protocol.UserRole;
import io.unibus.protocol.frame.MessageType;
import io.unibus.streams.history.shared.SharedHistories;
import io.unibus.streams.history.stream.StreamNames;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Takes parts away from a copy of a stopped single node, and starts it. */
@SuppressWarnings({"NullAway.Init", "try"}) // commands find a node by its directory
final class HalfStoreIT {
    private static final Identity ALICE = Identity.generate(new SecureRandom());
    private static final HistoryPolicy KEPT = new HistoryPolicy(Duration.ofHours(1), 4 << 20);
    private static final String LOST = "the whole stream was lost";

    private static Path original;
    private static RoomId notes;
    private static RoomId shared;
    private static RoomId jobs;
    private static RoomId checkpointed;

    @TempDir
    private Path directory;

    private Path data;

    @BeforeAll
    static void fill(@TempDir Path temporary) throws IOException {
        original = temporary.resolve("data");
        try (TestNode node = TestNode.start(original, Map.of(NodeOption.HISTORY_STREAMS, "1"));
                UnibusClient client = connect(node, new CopyOnWriteArrayList<>())) {
            node.addUser(ALICE, "alice", UserRole.MEMBER);
            BusRoom room = create(client, "notes", RoomPolicy.DEFAULT.withHistory(KEPT));
            notes = room.id();
            room.publish("first").join();
            room.files().put("file", new ByteArrayInputStream(new byte[100]));
            shared = create(client, "shared", RoomPolicy.DEFAULT.withHistory(KEPT))
                    .id();
            client.room(shared).publish("first").join();

            jobs = create(client, "jobs", RoomPolicy.DEFAULT.withQueue(KEPT)).id();
            client.room(jobs).jobs().submit("pay", "one");
            checkpointed = create(client, "checkpointed", RoomPolicy.DEFAULT.withQueue(KEPT))
                    .id();
            JobQueue queue = client.room(checkpointed).jobs();
            queue.submit("pay", "one");
            queue.work("fill", job -> job.reply(MessageType.TEXT, new byte[800_000]));
            for (int i = 0; i < 3; i++) { // two such results make a checkpoint
                queue.submit("fill", "").await(HangLimit.DURATION);
            }
        }
    }

    @BeforeEach
    void copy() throws IOException {
        data = directory.resolve("data");
        copyTree(original, data);
    }

    @Test
    void nodeWithoutItsStreamsRefusesToStartAndItsWayOutWorks() throws IOException {
        deleteTree(data.resolve("jetstream"));

        assertRefused(ExitCode.CONFIGURATION, "are missing from", "--no-histories");
        for (String command : List.of("verify", "snapshot export DIR/all", "user revoke alice --force")) {
            assertThat(run(command, ExitCode.CONFIGURATION).err()).contains("are missing from");
        }
        assertThat(directory.resolve("all")).doesNotExist();

        run("snapshot export DIR/rooms --no-histories", ExitCode.OK);
        data = directory.resolve("new");
        run("snapshot import DIR/rooms", ExitCode.OK);
        assertStartsWhole();
        assertStartsWhole();
    }

    @Test
    void streamsWithoutTheirDatabaseAreRefusedAlsoByVerify() throws IOException {
        Files.delete(data.resolve("unibus.db"));

        assertThat(run("verify", ExitCode.CONFIGURATION).err()).contains("it is missing, while its streams are in");
        assertThat(data.resolve("unibus.db")).doesNotExist();
        assertRefused(ExitCode.CONFIGURATION, "it is missing, while its streams are in");
    }

    @Test
    void databaseFromBeforeARevocationIsRefusedUntilTheNoteIsDeleted() throws IOException {
        run("user revoke alice --force", ExitCode.OK);
        Files.copy(original.resolve("unibus.db"), data.resolve("unibus.db"), REPLACE_EXISTING);

        assertRefused(ExitCode.CONFIGURATION, "is older than the streams", "database.json");
        run("snapshot export DIR/all", ExitCode.CONFIGURATION);

        Files.delete(data.resolve("jetstream/database.json"));
        assertStartsWhole();
    }

    @Test
    void copyOfTheWholeDirectoryStartsButNotWithItsOlderStreams() throws IOException {
        assertStartsWhole();

        deleteTree(data.resolve("jetstream"));
        copyTree(original.resolve("jetstream"), data.resolve("jetstream"));
        assertRefused(ExitCode.CONFIGURATION, "are older than it");
    }

    @Test
    void lostStreamsAreALossUntilThatIsAccepted() throws Exception {
        List<String> streams = List.of(
                "ROOM_" + notes,
                "ROOM_" + jobs,
                "ROOM_" + checkpointed,
                StreamNames.ofShard(SharedHistories.shardFor(shared)),
                "FILE_CHUNKS");
        for (String stream : streams) {
            deleteTree(folderOf(stream));
        }
        assertThat(run("verify", ExitCode.UNEXPECTED).out().lines().filter(line -> line.contains(LOST)))
                .hasSameSizeAs(streams);
        assertThat(run("snapshot export DIR/stopped", ExitCode.UNEXPECTED).out())
                .contains("partial");
        start().close(); // the findings outlast the new streams

        List<MessageLoss> losses = new CopyOnWriteArrayList<>();
        try (TestNode node = start();
                UnibusClient client = connect(node, losses)) {
            assertThat(run("check").out()).contains("UNIBUS CRITICAL", LOST);
            for (RoomId queue : List.of(jobs, checkpointed)) {
                assertThatThrownBy(() -> client.room(queue).jobs().list()).hasMessageContaining("is damaged");
            }
            assertThat(client.room(checkpointed).salvageJobs().jobs())
                    .anyMatch(job -> job.service().equals("pay"));
            assertThatThrownBy(() -> client.room(notes).files().download("file", directory.resolve("file")))
                    .hasMessageContaining("lost");
            client.room("shared").publish("second").join();
            client.room(notes).publish("second").join();
            client.room(notes).subscribe(From.after(1), message -> {});
            Polling.everyMillis(10).await("the loss", () -> !losses.isEmpty());
            assertThat(losses).extracting(MessageLoss::cause).containsExactly(MessageLoss.Cause.DAMAGED);
            run("snapshot export DIR/open", ExitCode.UNEXPECTED);

            run("verify --accept-loss", ExitCode.OK);
            assertThat(run("check").out()).doesNotContain(LOST);
            run("snapshot export DIR/accepted", ExitCode.OK);
        }

        deleteTree(folderOf("ROOM_" + notes));
        try (TestNode node = start()) {
            assertThat(run("verify", ExitCode.UNEXPECTED).out()).containsOnlyOnce("DAMAGED");
        }
    }

    @Test
    void streamThatVanishesUnderTheServerIsALossUntilItsRoomIsDeleted() throws IOException {
        try (TestNode node = start();
                UnibusClient client = connect(node, new CopyOnWriteArrayList<>())) {
            deleteTree(folderOf("ROOM_" + notes));
            assertThat(run("verify", ExitCode.UNEXPECTED).out()).contains(LOST, "notes");

            client.room(notes).delete();
            run("verify", ExitCode.OK);
        }
    }

    @Test
    void crashBeforeTheStreamsOfANewRoomOrAfterThoseOfADeletedOneIsNoLoss() throws Exception {
        Path inventory = data.resolve("jetstream/streams.json");
        RoomId young;
        try (TestNode node = start();
                UnibusClient client = connect(node, new CopyOnWriteArrayList<>())) {
            young = create(client, "young", RoomPolicy.DEFAULT.withQueue(KEPT)).id();
            client.room(notes).delete();
            Polling.everyMillis(10).await("the deletion", () -> Files.notExists(folderOf("ROOM_" + notes)));
        }
        deleteTree(folderOf("ROOM_" + young));
        deleteTree(folderOf("QUEUE_" + young));
        Files.delete(data.resolve("jetstream/stopped.list"));
        Files.copy(original.resolve("jetstream/streams.json"), inventory, REPLACE_EXISTING);

        run("verify", ExitCode.OK);
        try (TestNode node = start();
                UnibusClient client = connect(node, new CopyOnWriteArrayList<>())) {
            assertThat(client.room(young).jobs().list()).isEmpty();
            run("verify", ExitCode.OK);
        }
    }

    @Test
    void importThatEndedBeforeItsRecordsStartsAndCanBeRepeated() throws IOException {
        run("snapshot export DIR/all", ExitCode.OK);
        data = directory.resolve("new");
        run("snapshot import DIR/all", ExitCode.OK);
        Files.write(data.resolve("unibus.db"), new byte[0]); // it writes the streams first
        assertStartsWhole();

        run("snapshot import DIR/all", ExitCode.OK);
        assertStartsWhole();
    }

    @Test
    void firstStartThatEndedAfterEitherHalfIsRepeated() throws IOException {
        data = directory.resolve("server-first");
        Files.createDirectory(data, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Files.createDirectory(data.resolve("jetstream"));
        Files.copy(original.resolve("jetstream/nats-server.mode"), data.resolve("jetstream/nats-server.mode"));
        assertStartsWhole();

        data = directory.resolve("database-first");
        run("user add " + ALICE.endpoint() + " --handle alice", ExitCode.OK);
        assertStartsWhole();
    }

    @Test
    void nodeComesBackAfterAMigration() throws IOException {
        Path other = directory.resolve("cluster");
        try (TestNode target = TestNode.start(other, Map.of(NodeOption.STORE, "kv"))) {
            CommandRun migration = CommandRun.of("migrate-to-kv --db " + data.resolve("unibus.db") + " --nats-url "
                    + target.bus() + " --cluster-key " + other.resolve("cluster.key"));
            assertThat(migration.exitCode()).as(migration.err()).isZero();
        }
        Files.delete(data.resolve("unibus.db.migrated"));

        assertStartsWhole();
    }

    @Test
    void nodeThatHasNeverHadAStreamNeedsNoFolder() throws IOException {
        data = directory.resolve("new");
        try (TestNode node = start();
                UnibusClient client = connect(node, new CopyOnWriteArrayList<>())) {
            create(client, "live", RoomPolicy.DEFAULT);
        }
        deleteTree(data.resolve("jetstream"));

        assertStartsWhole();
    }

    @Test
    void storeOfAnEarlierReleaseNeedsItsStreamsToo() throws IOException {
        data = ReleaseFixture.unpack("0.7", "sqlite", directory.resolve("old")).dataDir();
        Files.move(data.resolve("jetstream"), directory.resolve("away"));
        assertRefused(ExitCode.CONFIGURATION, "are missing from");

        Files.move(directory.resolve("away"), data.resolve("jetstream"));
        assertStartsWhole();
    }

    @Test
    void streamThatIsLostBeforeTheUpgradeIsALoss() throws IOException {
        Files.delete(data.resolve("jetstream/streams.json"));
        deleteTree(folderOf("ROOM_" + jobs));

        try (TestNode node = start()) {
            assertThat(run("check").out()).contains("UNIBUS CRITICAL", LOST);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"damage.json", "streams.json"})
    void unreadableFindingsAreRefused(String name) throws IOException {
        Path file = Files.writeString(data.resolve("jetstream").resolve(name), "{\"streams\":[");

        assertRefused(ExitCode.CONFIGURATION, name + " cannot be read");
        run("verify", ExitCode.CONFIGURATION);
        assertThat(file).hasContent("{\"streams\":[");
    }

    @Test
    void noServerStartsOnFilesThatCannotBeChecked() throws IOException {
        Path block = folderOf("ROOM_" + notes).resolve("msgs/1.blk");
        Files.delete(block);
        Files.createSymbolicLink(block, block); // which not even root can read

        assertRefused(ExitCode.TRY_AGAIN, "cannot be checked", "1.blk");
    }

    private TestNode start() {
        return TestNode.start(data, Map.of());
    }

    private void assertStartsWhole() {
        try (TestNode node = start()) {
            assertThat(run("verify", ExitCode.OK).out()).startsWith("All data");
        }
    }

    private void assertRefused(ExitCode code, String... texts) {
        assertThatThrownBy(() -> start().close())
                .hasMessageContainingAll(texts)
                .isInstanceOfSatisfying(
                        FatalException.class, e -> assertThat(e.exitCode()).isEqualTo(code));
    }

    private CommandRun run(String command) {
        return CommandRun.of(command.replace("DIR/", directory + "/") + " --data-dir " + data);
    }

    private CommandRun run(String command, ExitCode expected) {
        CommandRun run = run(command);
        assertThat(run.exitCode()).as(command + ": " + run.out() + run.err()).isEqualTo(expected.code());
        return run;
    }

    private Path folderOf(String stream) {
        return data.resolve("jetstream/jetstream/HISTORY/streams").resolve(stream);
    }

    private static UnibusClient connect(TestNode node, List<MessageLoss> losses) {
        return UnibusClient.builder(node.http())
                .identity(ALICE)
                .stateless()
                .listener(new ClientListener() {
                    @Override
                    public void onLoss(MessageLoss loss) {
                        losses.add(loss);
                    }
                })
                .connect();
    }

    private static BusRoom create(UnibusClient client, String subject, RoomPolicy policy) {
        return client.createRoom(Optional.of(new Subject(subject)), policy);
    }

    private static void copyTree(Path source, Path target) throws IOException {
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : files.toList()) {
                Files.copy(file, target.resolve(source.relativize(file)), COPY_ATTRIBUTES);
            }
        }
    }

    private static void deleteTree(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
