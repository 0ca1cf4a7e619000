package io.unibus.store.sqlite;

import static io.unibus.store.StoreFixtures.NOW;
import static io.unibus.store.StoreFixtures.done;
import static io.unibus.store.StoreFixtures.endpoint;
import static io.unibus.store.StoreFixtures.member;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.store.AccessRecorder;
import io.unibus.store.StoreFixtures;
import io.unibus.store.errors.StoreUnusableException;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Puts a database beside streams of other times, as an operator or a crash can. */
@SuppressWarnings("NullAway.Init")
final class StreamPairingTest {
    @TempDir
    private Path directory;

    private Path file;
    private PairedStreams streams;

    @BeforeEach
    void serveOnce() throws Exception {
        file = directory.resolve("unibus.db");
        streams = new PairedStreams(Files.createDirectory(directory.resolve("jetstream")), () -> true);
        Files.createFile(streams.path().resolve("stream"));
        Files.createFile(file);
        try (SqliteStore store = open()) {
            done(store.addUser(member(endpoint(1))));
        }
        serve();
    }

    @Test
    void databaseFromBeforeACommandIsRefusedAndNotChanged() throws IOException {
        Path older = keep(file);
        revoke();
        Files.copy(older, file, REPLACE_EXISTING);

        assertRefused("it is older than the streams");
        assertThat(file).hasSameBinaryContentAs(older);
    }

    @Test
    void databaseFromBeforeTheChangeOfAnInvitationIsRefused() throws IOException {
        Path older = keep(file);
        try (SqliteStore store = open()) {
            StoreFixtures.add(store, StoreFixtures.registered(1, Optional.empty()));
        }
        Files.copy(older, file, REPLACE_EXISTING);

        assertRefused("it is older than the streams");
    }

    @Test
    void databaseOfAnotherNodeIsRefusedAlthoughItHasMoreChanges() throws IOException {
        Files.delete(file);
        try (SqliteStore other = SqliteStore.open(file, HangLimit.DURATION)) {
            done(other.addUser(member(endpoint(1))));
            done(other.addUser(member(endpoint(2))));
        }

        assertRefused("it does not belong to the streams");
    }

    @Test
    void streamsFromBeforeTheLastRunAreRefused() throws Exception {
        Path older = keep(streams.note());
        serve();
        Files.copy(older, streams.note(), REPLACE_EXISTING);

        assertRefused("are older than it");
    }

    @Test
    void missingDatabaseIsNotCreated() throws IOException {
        Files.delete(file);

        assertThatThrownBy(this::open).hasMessageContaining("it is missing, while its streams are in");
        assertThat(file).doesNotExist();
    }

    @Test
    void unreadableNoteIsRefusedUntilItIsDeleted() throws IOException {
        Files.writeString(streams.note(), "{");
        assertRefused("is unreadable");

        Files.delete(streams.note());
        open().close();
        assertThat(streams.note()).exists();
    }

    @Test
    void crashBetweenACommitAndItsNoteRefusesNothing() throws IOException {
        Path behind = keep(streams.note());
        revoke();
        Files.copy(behind, streams.note(), REPLACE_EXISTING);
        Files.writeString(streams.path().resolve("database.json.tmp"), "{");

        open().close();
        assertThat(Files.mismatch(streams.note(), behind)).isNotNegative();
    }

    @Test
    void crashBetweenTheNoteOfARunAndItsCommitRefusesNothing() throws Exception {
        Path behind = keep(file);
        serve();
        Files.copy(behind, file, REPLACE_EXISTING);

        open().close();
    }

    @Test
    void changesOfAReleaseThatKeepsNoNoteRefuseNothing() {
        try (SqliteStore store = SqliteStore.open(file, HangLimit.DURATION)) {
            done(store.revokeUser(endpoint(1), NOW));
        }

        open().close();
    }

    @Test
    void runningNodeNotesAChangeAndVouchesForNoExchangedFolder() throws Exception {
        Path older = keep(streams.note());
        try (SqliteStore store = open()) {
            long revision = noted().revision();
            store.addListener(new AccessRecorder());
            done(store.revokeUser(endpoint(1), NOW));
            Polling.everyMillis(10).await("the note", () -> noted().revision() > revision);

            Files.copy(older, streams.note(), REPLACE_EXISTING);
            done(store.addUser(member(endpoint(2))));
        }

        assertRefused("are older than it");
    }

    private SqliteStore open() {
        return SqliteStore.open(file, streams, HangLimit.DURATION);
    }

    private DatabaseMark noted() throws IOException {
        return DatabaseMark.read(streams.note()).orElseThrow();
    }

    private void serve() throws Exception {
        long runs = noted().runs();
        try (SqliteStore store = open()) {
            store.addListener(new AccessRecorder());
            Polling.everyMillis(10).await("the run", () -> noted().runs() > runs);
        }
    }

    private void revoke() {
        try (SqliteStore store = open()) {
            done(store.revokeUser(endpoint(1), NOW));
        }
    }

    private Path keep(Path original) throws IOException {
        return Files.copy(original, directory.resolve("kept"));
    }

    private void assertRefused(String reason) {
        assertThatThrownBy(this::open)
                .isInstanceOf(StoreUnusableException.class)
                .hasMessageContainingAll(reason, "restore a backup", "delete " + streams.note());
    }
}
