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
import java.util.ArrayList;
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
    private long nanos;
    private boolean hasUsers = true;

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
    void storeWithoutUsersGetsItsFirstBackupWhenItHasSome() throws IOException {
        keeper(1).backUpIfDue();
        hasUsers = false;
        BackupKeeper emptied = keeper(1);
        after(Duration.ofHours(1), emptied);
        assertThat(attempts).isOne();
        assertThat(emptied.state().age()).isEmpty();

        hasUsers = true;
        after(Duration.ofSeconds(1), keeper(1));

        assertThat(names()).containsExactlyInAnyOrder(FIRST, "a-20261121T010001Z.unibus");
    }

    @Test
    void backupAfterAnImportComesAtOnceAndDisplacesNone() throws IOException {
        BackupKeeper keeper = keeper(1);
        keeper.backUpIfDue();

        new BackupRequest(dataDir).place();
        after(Duration.ofSeconds(1), keeper);
        after(Duration.ofSeconds(1), keeper);
        assertThat(names()).containsExactlyInAnyOrder(FIRST, "a-20261121T000001Z.unibus");

        after(EVERY, keeper);
        assertThat(names()).containsExactly("a-20261121T060002Z.unibus");
    }

    @Test
    void jumpsOfTheClockMakeNoBackupAndDelayNone() throws IOException {
        BackupKeeper keeper = keeper(1);
        keeper.backUpIfDue();

        for (int days : List.of(30, -60, 30, -1)) {
            now = now.plus(Duration.ofDays(days));
            keeper.backUpIfDue();
        }
        assertThat(names()).containsExactly(FIRST);

        after(EVERY, keeper);
        assertThat(names()).containsExactly("a-20261120T060000Z.unibus");
    }

    @Test
    void backupsAreDeletedInTheOrderOfTheirMakingWhateverTheClockSaid() throws IOException {
        List<String> made = new ArrayList<>();
        for (int days : List.of(0, 365, -730, 366, -1, 400)) {
            now = now.plus(Duration.ofDays(days));
            keeper(2).backUpIfDue();
            made.add("a-" + now.toString().replaceAll("[-:]", "") + ".unibus");

            assertThat(names()).hasSameElementsAs(made.subList(Math.max(0, made.size() - 2), made.size()));
        }
    }

    @Test
    void backupThatAnEarlierReleaseMadeSinceOutlastsTheOlderOnes() throws IOException {
        keeper(2).backUpIfDue();
        Files.copy(directory.resolve(FIRST), directory.resolve("a-20261122T000000Z.unibus"));

        after(Duration.ofDays(2), keeper(2));

        assertThat(names()).containsExactlyInAnyOrder("a-20261122T000000Z.unibus", "a-20261123T000000Z.unibus");
    }

    private BackupKeeper keeper(int keep) {
        BackupSource counted = (out, progress) -> {
            attempts++;
            source.write(out, progress);
        };
        return new BackupKeeper(
                new BackupConfig(directory, EVERY, keep),
                "a",
                new BackupRequest(dataDir),
                () -> hasUsers,
                counted,
                () -> now,
                () -> nanos);
    }

    private void after(Duration time, BackupKeeper keeper) {
        now = now.plus(time);
        nanos += time.toNanos();
        keeper.backUpIfDue();
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> !name.equals(".a.order"))
                    .toList();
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
