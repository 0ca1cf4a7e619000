package io.unibus.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.node.config.BackupConfig;
import io.unibus.node.snapshot.SnapshotStores;
import io.unibus.node.storage.NodeStore;
import io.unibus.protocol.RoomId;
import io.unibus.store.snapshot.HistoryFailure;
import io.unibus.store.snapshot.HistorySource;
import io.unibus.store.snapshot.ProgressListener;
import io.unibus.store.snapshot.SnapshotException;
import io.unibus.store.snapshot.SnapshotFile;
import io.unibus.store.snapshot.SnapshotHistory;
import io.unibus.store.snapshot.SnapshotSource;
import io.unibus.testsupport.HangLimit;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SuppressWarnings("NullAway.Init")
class BackupKeeperTest {
    private static final Duration EVERY = Duration.ofHours(6);
    private static final String FIRST = "a-20261121T000000Z.unibus";

    @TempDir
    private Path directory;

    @TempDir
    private Path dataDir;

    private Instant now = Instant.parse("2026-11-21T00:00:00Z");
    private BackupSource source = this::writeWhole;
    private List<HistoryFailure> failures = List.of();
    private int attempts;

    @Test
    void oldestBackupsAreDeletedAndNoOtherFiles() throws IOException {
        List<String> others = List.of("a-b-20200101T000000Z.unibus", "a-manual.unibus", ".a-b.unverified");
        for (String name : others) {
            Files.createFile(directory.resolve(name));
        }
        Files.createFile(directory.resolve(".a.unverified"));
        BackupKeeper keeper = keeper(2);

        keeper.backUpIfDue();
        after(EVERY, keeper);
        after(EVERY, keeper);

        assertThat(names())
                .hasSize(5)
                .containsAll(others)
                .contains("a-20261121T060000Z.unibus", "a-20261121T120000Z.unibus");
    }

    @Test
    void restartKeepsTheScheduleAndTheAge() {
        keeper(2).backUpIfDue();
        BackupKeeper restarted = keeper(2);

        after(EVERY.minusSeconds(1), restarted);
        assertThat(attempts).isOne();
        assertThat(restarted.state().age()).contains(EVERY.minusSeconds(1));

        after(Duration.ofSeconds(1), restarted);
        assertThat(restarted.state().age()).contains(Duration.ZERO);
    }

    @Test
    void damagedBackupDoesNotCountAndDisplacesNone() throws IOException {
        BackupKeeper keeper = keeper(1);
        keeper.backUpIfDue();
        source = (out, progress) -> {
            ByteArrayOutputStream whole = new ByteArrayOutputStream();
            writeWhole(whole, progress);
            out.write(whole.toByteArray(), 0, whole.size() / 2);
        };

        after(EVERY, keeper);

        assertThat(names()).containsExactly(FIRST);
        assertThat(keeper.state().age()).contains(EVERY);
        assertThat(keeper.state().problem()).isPresent();

        source = this::writeWhole;
        after(Duration.ofMinutes(1), keeper);
        assertThat(names()).containsExactly("a-20261121T060100Z.unibus");
        assertThat(keeper.state().problem()).isEmpty();
    }

    @Test
    void partialBackupSaysSoAndDisplacesNoCompleteOne() throws IOException {
        keeper(1).backUpIfDue();
        failures = List.of(new HistoryFailure(new RoomId("r"), "it has no leader"));
        after(EVERY, keeper(1));
        BackupKeeper restarted = keeper(1);

        after(Duration.ofMinutes(1), restarted);

        assertThat(names()).containsExactlyInAnyOrder(FIRST, "a-20261121T060100Z.unibus.partial");
        assertThat(restarted.state().age()).contains(EVERY.plusMinutes(1));
        assertThat(restarted.state().problem().orElseThrow()).contains("is partial", "room r (it has no leader)");

        failures = List.of();
        after(Duration.ofMinutes(1), restarted);
        assertThat(names()).containsExactly("a-20261121T060200Z.unibus");
        assertThat(restarted.state().problem()).isEmpty();
    }

    @Test
    void pausesBetweenFailuresGrow() {
        source = (out, progress) -> {
            throw new SnapshotException("no quorum");
        };
        BackupKeeper keeper = keeper(1);

        for (int minute = 0; minute < 16; minute++) {
            after(Duration.ofMinutes(1), keeper);
        }

        assertThat(attempts).as("after pauses of 1, 2, 4 and 8 minutes").isEqualTo(5);
        assertThat(keeper.state().age()).isEmpty();
        assertThat(keeper.state().problem()).contains("no quorum");
    }

    @Test
    void backupsGoOnAfterTheClockWasSetBack() throws IOException {
        BackupKeeper keeper = keeper(1);
        keeper.backUpIfDue();

        after(Duration.ofDays(-1), keeper);

        assertThat(names()).containsExactly("a-20261120T000000Z.unibus");
    }

    @Test
    void backupFromTheFutureDisplacesNoLaterOne() throws IOException {
        BackupKeeper keeper = keeper(2);
        after(Duration.ofDays(365), keeper);
        after(Duration.ofDays(-365), keeper);
        after(EVERY, keeper);

        assertThat(names()).hasSize(2).allMatch(name -> name.startsWith("a-2026"));
    }

    private BackupKeeper keeper(int keep) {
        BackupSource counted = (out, progress) -> {
            attempts++;
            source.write(out, progress);
        };
        return new BackupKeeper(new BackupConfig(directory, EVERY, keep), "a", counted, () -> now);
    }

    private void after(Duration time, BackupKeeper keeper) {
        now = now.plus(time);
        keeper.backUpIfDue();
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }

    private void writeWhole(OutputStream out, ProgressListener progress) throws IOException {
        NodeStore.open(dataDir, HangLimit.DURATION).close();
        try (SnapshotSource records = SnapshotStores.ofDatabase(dataDir.resolve("unibus.db"))) {
            SnapshotFile.write(
                    out, SnapshotFile.Coding.PLAIN, records, new UnreadHistories(List.of(), 0, failures), progress);
        }
    }

    private record UnreadHistories(List<SnapshotHistory> histories, long count, List<HistoryFailure> failures)
            implements HistorySource {
        @Override
        public Reader open() {
            return NONE.open();
        }
    }
}
