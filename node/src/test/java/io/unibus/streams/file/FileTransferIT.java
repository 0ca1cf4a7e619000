package io.unibus.streams.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.ClientException;
import io.unibus.client.Identity;
import io.unibus.client.Rooms;
import io.unibus.node.TestNode;
import io.unibus.node.cli.CommandRun;
import io.unibus.node.config.NodeOption;
import io.unibus.node.snapshot.HistoryAccount;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.streams.history.queue.TestQueue;
import io.unibus.streams.jetstream.Freshness;
import io.unibus.testsupport.HangLimit;
import java.io.File;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that snapshots, backups and a migration carry stored files. */
final class FileTransferIT {
    private static final Identity ALICE = Identity.generate(new SecureRandom());

    @TempDir
    private Path directory;

    private TestNode start(String name, String store) {
        return TestNode.start(directory.resolve(name), Map.of(NodeOption.STORE, store));
    }

    private static TestFiles newRoom(TestNode node, RoomPolicy policy) {
        return new TestFiles(
                node.client(ALICE),
                new Rooms(node.client(ALICE), ALICE)
                        .create(Optional.empty(), policy)
                        .roomId());
    }

    private CommandRun attempt(String words) {
        return CommandRun.of(words.replace("DIR/", directory + "/"));
    }

    private String run(String words) {
        CommandRun run = attempt(words);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }

    @Test
    void snapshotHasTheCompleteFilesAndNeverLeavesOutThoseOfJobs() {
        try (TestNode source = start("source", "sqlite");
                TestNode target = start("target", "kv")) {
            TestFiles before = newRoom(source, RoomPolicy.DEFAULT.withQueue(TestQueue.POLICY));
            before.put(1, 3, TestFiles.WEEK);
            before.put(2, 2, TestFiles.HELD);
            before.put(3, 0, TestFiles.WEEK);
            before.reserve(4, 1, TestFiles.WEEK);
            String export = "snapshot export --data-dir DIR/source DIR/";
            assertThat(run(export + "all")).contains("3 stored files copied");
            assertThat(run(export + "jobs --no-files")).contains("1 stored files copied", "stored files left out");
            assertThat(run(export + "none --no-histories")).contains("all stored files left out");
            assertThat(run("snapshot verify DIR/all")).contains("3 stored files checked");

            run("snapshot import DIR/jobs --data-dir DIR/target");
            TestFiles after = new TestFiles(target.client(ALICE), before.room());
            after.assertWhole(2);
            assertThat(after.list("").files()).isEmpty();
            assertThat(run("snapshot import DIR/all --data-dir DIR/target"))
                    .contains("2 stored files copied and compared, 1 were there already");
            assertThat(after.list("")).isEqualTo(before.list(""));
            after.assertWhole(1);
            TestFiles.assertRefused("file-not-found", () -> after.status(4));

            loseChunks(source, new FileKey(before.room(), TestFiles.id(2)));
            CommandRun partial = attempt(export + "partial");
            assertThat(partial.exitCode()).isOne();
            assertThat(partial.err()).contains("file " + TestFiles.id(2), "chunk 0 is missing");
            assertThat(attempt("snapshot verify DIR/partial").out()).contains("2 stored files checked", "partial");
        }
    }

    private void loseChunks(TestNode source, FileKey key) {
        try (HistoryAccount account = TestQueue.logIn(source, directory.resolve("source"))) {
            FileStreams storage = new FileStreams(account, System::nanoTime, HangLimit.DURATION);
            storage.purgeChunks(storage.find(key, Freshness.CONFIRMED).orElseThrow());
        }
    }

    @Test
    void fileOfARoomWithoutHistorySurvivesRestoreBackupAndMigration() {
        RoomId room;
        try (TestNode first = start("first", "sqlite")) {
            TestFiles files = newRoom(first, RoomPolicy.DEFAULT);
            files.put(1, 2, TestFiles.WEEK);
            room = files.room();
        }
        run("snapshot export DIR/snapshot --data-dir DIR/first");
        run("snapshot import DIR/snapshot --data-dir DIR/second");
        Path backups = directory.resolve("backups");
        try (TestNode second =
                        TestNode.start(directory.resolve("second"), Map.of(NodeOption.BACKUP_DIR, backups.toString()));
                TestNode target = start("target", "kv")) {
            TestQueue.await("there is a backup", () -> backupIn(backups).isPresent());
            assertThat(run("snapshot verify " + backupIn(backups).orElseThrow()))
                    .contains("1 stored files checked");

            assertThat(run(
                            "migrate-to-kv --online --db DIR/second/unibus.db --cluster-key DIR/target/cluster.key --nats-url "
                                    + target.bus()))
                    .contains("1 stored files copied and compared");

            new TestFiles(target.client(ALICE), room).assertWhole(1);
            assertThatThrownBy(() -> new TestFiles(second.client(ALICE), room).complete(1))
                    .isInstanceOf(ClientException.class);
        }
    }

    private static Optional<File> backupIn(Path backups) {
        return Stream.ofNullable(backups.toFile().listFiles())
                .flatMap(Arrays::stream)
                .filter(file -> file.getName().endsWith(".unibus"))
                .findFirst();
    }
}
