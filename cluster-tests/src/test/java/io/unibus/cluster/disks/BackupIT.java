package io.unibus.cluster.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.From;
import io.unibus.client.Identity;
import io.unibus.client.RoomMessage;
import io.unibus.client.UnibusClient;
import io.unibus.cluster.Await;
import io.unibus.cluster.Command;
import io.unibus.cluster.Http;
import io.unibus.cluster.Mount;
import io.unibus.cluster.NodeProcess;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Unibus;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testsupport.HangLimit;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node backs itself up. */
final class BackupIT {
    private static final int TRY_AGAIN = 75;
    private static final RoomPolicy KEPT =
            RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofHours(1), 16 << 20));

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Identity identity = Identity.generate(new SecureRandom());

    @Test
    void backupOfADatabaseRestoresTheMessages() {
        backUpAndRestore("sqlite");
    }

    @Test
    void backupOfBucketsRestoresTheMessages() {
        backUpAndRestore("kv");
    }

    private void backUpAndRestore(String store) {
        Path backups = scenario.directory("backups");
        NodeProcess node = backingUpTo(backups).with("--store", store).start();
        RoomId room;
        try (UnibusClient client = connect(node)) {
            BusRoom created = client.createRoom(Optional.empty(), KEPT);
            assertThat(created.publish("kept")).succeedsWithin(HangLimit.DURATION);
            room = created.id();
        }
        awaitNewBackup(backups); // which may have begun before the message
        awaitNewBackup(backups);
        assertThat(scenario.aNode()
                        .in(node.dataDirectory())
                        .with("--store", store)
                        .start()
                        .awaitExit(HangLimit.DURATION))
                .as("a second node, since reading its own files must not cost the first its lock")
                .isEqualTo(TRY_AGAIN);
        node.stop();

        Path restored = scenario.directory("restored");
        Unibus.Result imported = scenario.unibus()
                .run(
                        "snapshot",
                        "import",
                        latestIn(backups).orElseThrow().toString(),
                        "--data-dir",
                        restored.toString());
        assertThat(imported.exitCode()).as(imported.errors()).isZero();
        try (UnibusClient client = connect(scenario.aNode().in(restored).start())) {
            CompletableFuture<RoomMessage> first = new CompletableFuture<>();
            client.room(room).subscribe(From.beginning(), first::complete);
            assertThat(first.thenApply(RoomMessage::text))
                    .succeedsWithin(HangLimit.DURATION)
                    .isEqualTo("kept");
        }
    }

    @Test
    void emptyNodeMakesItsFirstBackupRightAfterAnImport() {
        String old = "--data-dir=" + scenario.directory("old");
        String snapshot = scenario.root().resolve("snapshot").toString();
        assertThat(scenario.unibus()
                        .run("user", "add", identity.endpoint().nkey(), "--handle=alice", old)
                        .exitCode())
                .isZero();
        assertThat(scenario.unibus().run("snapshot", "export", snapshot, old).exitCode())
                .isZero();
        Path backups = scenario.directory("backups");
        NodeProcess node = scenario.aNode()
                .with("--store", "kv", "--bus-auth", "enforce", "--backup-dir", backups.toString())
                .start();
        node.awaitReady();
        Await.until(
                "a look at the empty store",
                HangLimit.DURATION,
                () -> Files.exists(node.dataDirectory().resolve("backup-due")));
        assertThat(latestIn(backups)).isEmpty();

        Unibus.Result imported =
                scenario.unibus().run("snapshot", "import", snapshot, "--data-dir=" + node.dataDirectory());

        assertThat(imported.exitCode()).as(imported.errors()).isZero();
        Await.until("a backup", HangLimit.DURATION, () -> latestIn(backups).isPresent());
        assertThat(latestIn(backups).orElseThrow())
                .content()
                .contains(identity.endpoint().nkey());
    }

    @Test
    void clockThatIsAheadDropsNoFileFromAnExportOrAnImport() throws IOException {
        Assumptions.assumeTrue(
                Command.problemOf(List.of("faketime", "--version")).isEmpty(), "faketime is not installed");
        NodeProcess node = backingUpTo(scenario.directory("backups")).start();
        try (UnibusClient client = connect(node)) {
            client.createRoom(Optional.empty(), KEPT).files().put("file", new ByteArrayInputStream(new byte[] {7}));
        }
        String snapshot = scenario.root().resolve("snapshot").toString();

        assertThat(inAYear("snapshot", "export", snapshot, "--data-dir=" + node.dataDirectory()))
                .contains("1 stored files");
        assertThat(inAYear("snapshot", "import", snapshot, "--data-dir=" + scenario.directory("restored")))
                .contains("1 stored files");
    }

    private String inAYear(String... arguments) {
        ProcessBuilder builder = scenario.unibus().builder(List.of(arguments));
        builder.command(Stream.concat(
                        Stream.of("faketime", "-m", "--exclude-monotonic", "-f", "+365d"), builder.command().stream())
                .toList());
        builder.environment().put("FAKETIME_FORCE_MONOTONIC_FIX", "0");
        Unibus.Result result = scenario.unibus().run(builder, HangLimit.DURATION);
        assertThat(result.exitCode()).as(result.errors()).isZero();
        return result.output();
    }

    @Test
    void fullDiskCostsNeitherTheLastBackupNorAMessage() throws IOException {
        scenario.expectError("the backup failed");
        Mount mount = Mount.at(scenario.directory("disk"), "size=4m");
        scenario.closeAfterwards(mount);
        Path backups = scenario.directory("disk").resolve("backups");
        NodeProcess node = backingUpTo(backups).start();
        try (UnibusClient client = connect(node)) {
            BusRoom room = client.createRoom(Optional.empty(), KEPT);
            awaitNewBackup(backups);
            for (int i = 0; i < 8; i++) {
                assertThat(room.publish("x".repeat(500_000))).succeedsWithin(HangLimit.DURATION);
            }
            Await.until(
                    "a failed backup",
                    HangLimit.DURATION,
                    () -> statusOf(node).contains("no space for another backup"));

            assertThat(room.publish("after")).succeedsWithin(HangLimit.DURATION);
            assertThat(Http.isReady(node.awaitReady().http())).isTrue();
            assertThat(Http.get(node.awaitReady().http(), "/metrics").body())
                    .containsPattern("unibus_backup_age_seconds \\d")
                    .contains("unibus_backup_interval_seconds 1.0");
            assertThat(scenario.unibus()
                            .run("status", "--data-dir", node.dataDirectory().toString())
                            .output())
                    .containsPattern("the last good one \\d+s ago\n")
                    .contains("The last backup failed: the disk has no space");
            assertThat(latestIn(backups)).isPresent();

            mount.change("size=32m");
            Await.until(
                    "a good backup", HangLimit.DURATION, () -> !statusOf(node).contains("\"problem\""));
            assertThat(Files.size(latestIn(backups).orElseThrow())).isGreaterThan(4_000_000);
        }
        node.stop();
    }

    private NodeProcess.Builder backingUpTo(Path directory) {
        return scenario.aNode()
                .with("--backup-dir", directory.toString(), "--backup-every", "1s", "--backup-keep", "2");
    }

    private UnibusClient connect(NodeProcess node) {
        return UnibusClient.builder(node.awaitReady().http())
                .identity(identity)
                .stateless()
                .connect();
    }

    private String statusOf(NodeProcess node) {
        return node.getAsOperator("/status").body();
    }

    private static void awaitNewBackup(Path directory) {
        Optional<Path> before = latestIn(directory);
        Await.until(
                "a new backup", HangLimit.DURATION, () -> !latestIn(directory).equals(before));
    }

    private static Optional<Path> latestIn(Path directory) {
        try (Stream<Path> files = Files.isDirectory(directory) ? Files.list(directory) : Stream.empty()) {
            return files.filter(file -> file.toString().endsWith(".unibus")).max(Path::compareTo);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
