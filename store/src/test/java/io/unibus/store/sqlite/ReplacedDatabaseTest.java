package io.unibus.store.sqlite;

import static io.unibus.store.StoreFixtures.done;
import static io.unibus.store.StoreFixtures.endpoint;
import static io.unibus.store.StoreFixtures.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.store.AccessRecorder;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.errors.StoreUnusableException;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Properties;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.sqlite.JDBC;
import org.sqlite.SQLiteConnection;

/**
 * Tests stores whose files are moved, removed or replaced by others, while the store is open and while it is closed.
 */
final class ReplacedDatabaseTest {
    @TempDir
    private Path directory;

    private Path file;

    @BeforeEach
    void nameFile() {
        file = directory.resolve("unibus.db");
    }

    // Open stores

    @ParameterizedTest
    @ValueSource(strings = {"unibus.db", "unibus.db-wal"})
    void nothingIsAcknowledgedOnceAFileIsGone(String name) throws IOException {
        Path away = directory.resolve("away");
        try (SqliteStore store = SqliteStore.open(file, HangLimit.DURATION)) {
            done(store.addUser(member(endpoint(1))));
            Files.move(directory.resolve(name), away);
            assertThatThrownBy(() -> store.addUser(member(endpoint(2))))
                    .isInstanceOf(StoreUnavailableException.class)
                    .hasMessageContaining(name + " was removed or replaced");
            assertThatThrownBy(store::confirmWritable).isInstanceOf(StoreUnavailableException.class);
            assertThat(directory.resolve(name)).doesNotExist();

            Files.move(away, directory.resolve(name));
            done(store.addUser(member(endpoint(2))));
        }
        assertThat(users()).isEqualTo(2);
    }

    @Test
    void replacedFileIsNotRead() throws IOException {
        try (SqliteStore store = SqliteStore.open(file, HangLimit.DURATION)) {
            done(store.addUser(member(endpoint(1))));
            assertThat(store.users()).hasSize(1);
            Files.copy(file, directory.resolve("other"));
            Files.move(directory.resolve("other"), file, StandardCopyOption.REPLACE_EXISTING);
            assertThatThrownBy(store::users)
                    .isInstanceOf(StoreUnavailableException.class)
                    .hasMessageContaining("restart");
            assertThatThrownBy(() -> store.addUser(member(endpoint(2)))).isInstanceOf(StoreUnavailableException.class);
        }
    }

    // Closed stores

    @ParameterizedTest
    @ValueSource(strings = {"stopped", "vacuum", "backup"})
    void backupBesideTheLogOfAKilledProcessIsLeftAsItIs(String kind) throws Exception {
        Path backup = directory.resolve("copy");
        addUsers(1, 3);
        if (kind.equals("stopped")) {
            Files.copy(file, backup);
        }
        Path killed = directory.resolve("killed");
        try (SqliteStore store = SqliteStore.open(file, HangLimit.DURATION)) {
            FileTime stopped = Files.getLastModifiedTime(file);
            store.addListener(new AccessRecorder()); // like a node, which starts the checkpoints
            while (Files.getLastModifiedTime(file).equals(stopped)) {
                Thread.sleep(5);
            }
            done(store.addUser(member(endpoint(4))));
            copyAlive(kind, backup);
            IntStream.range(5, 9).forEach(number -> done(store.addUser(member(endpoint(number)))));
            copyAsKilled(killed);
        }
        Path restored = killed.resolve("unibus.db");
        Files.copy(backup, restored, StandardCopyOption.REPLACE_EXISTING);
        byte[] before = Files.readAllBytes(restored);

        assertThatThrownBy(() -> SqliteStore.open(restored, HangLimit.DURATION))
                .isInstanceOf(StoreUnusableException.class)
                .hasMessageContaining("unibus.db-wal")
                .hasMessageContaining("move");
        assertThatThrownBy(() -> SqliteSnapshotSource.open(restored, HangLimit.DURATION))
                .isInstanceOf(StoreUnusableException.class);
        assertThat(Files.readAllBytes(restored)).isEqualTo(before);

        Files.delete(killed.resolve("unibus.db-wal"));
        try (SqliteStore store = SqliteStore.open(restored, HangLimit.DURATION)) {
            assertThat(store.users()).hasSize(kind.equals("stopped") ? 3 : 4);
        }
    }

    /**
     * Tests that the stale log check accepts a log and its file in every state, whatever part of the log was already
     * applied.
     */
    @Test
    void everyStateThatAKilledProcessLeavesIsOpened() throws Exception {
        int users = 0;
        for (int round = 0; round < 4; round++) {
            try (SqliteStore store = SqliteStore.open(file, HangLimit.DURATION)) {
                for (int i = 0; i < 3; i++) {
                    done(store.addUser(member(endpoint(++users))));
                    if (i == round) {
                        store.writer().checkpoint(HangLimit.DURATION);
                    }
                    Path killed = directory.resolve("killed-" + users);
                    copyAsKilled(killed);
                    try (SqliteStore again = SqliteStore.open(killed.resolve("unibus.db"), HangLimit.DURATION)) {
                        assertThat(again.users()).hasSize(users);
                    }
                }
            }
        }
    }

    private void copyAlive(String kind, Path backup) throws SQLException {
        if (kind.equals("vacuum")) {
            sql("VACUUM INTO '" + backup + "'");
        } else if (kind.equals("backup")) {
            sql("backup to '" + backup + "'");
        }
    }

    private void sql(String statement) throws SQLException {
        try (SQLiteConnection connection = JDBC.createConnection(JDBC.PREFIX + file, new Properties());
                Statement running = connection.createStatement()) {
            running.execute(statement);
        }
    }

    private void copyAsKilled(Path target) throws IOException {
        Files.createDirectory(target);
        for (String name : List.of("unibus.db", "unibus.db-wal")) {
            Files.copy(directory.resolve(name), target.resolve(name));
        }
    }

    private void addUsers(int first, int last) {
        try (SqliteStore store = SqliteStore.open(file, HangLimit.DURATION)) {
            IntStream.rangeClosed(first, last).forEach(number -> done(store.addUser(member(endpoint(number)))));
        }
    }

    private int users() {
        try (SqliteStore store = SqliteStore.open(file, HangLimit.DURATION)) {
            return store.users().size();
        }
    }
}
