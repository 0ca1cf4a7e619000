package io.unibus.store.sqlite;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Checks that a database and the streams beside it are halves of one state, by the note that the {@link PairingRecorder} keeps.
 * Works beside a running node, and changes nothing. Its methods throw {@link io.unibus.store.errors.StoreUnusableException}.
 */
final class PairingCheck {
    private static final String RESTORE =
            "restore a backup into a new data directory that has only the old cluster.key";

    private final PairedStreams folder;
    private final SqliteErrors errors;

    PairingCheck(PairedStreams folder, SqliteErrors errors) {
        this.folder = folder;
        this.errors = errors;
    }

    /** Refuses streams without a database, before an empty one is created. */
    void requireDatabase(Path database) {
        if (Files.notExists(database)
                && (Files.exists(folder.note()) || folder.hasStreams().getAsBoolean())) {
            throw errors.unusable(
                    "it is missing, while its streams are in " + folder.path(),
                    "put it back, or " + RESTORE + ". To begin without any data, move that folder away.",
                    null);
        }
    }

    /** Compares both halves. Of each number, it first reads the side that is written last. */
    void run(SqliteSession session) throws SQLException {
        Optional<DatabaseMark> noted = readNote();
        DatabaseMark own = DatabaseMark.of(session);
        if (noted.isPresent() && (noted.get().id() != own.id() || noted.get().revision() > own.revision())) {
            String fault = noted.get().id() == own.id() ? "is older than" : "does not belong to";
            throw mismatch(
                    "it " + fault + " the streams in " + folder.path()
                            + ", so it could admit revoked users and hide messages and jobs",
                    "put their " + (noted.get().id() == own.id() ? "newest" : "own") + " database back");
        }

        Optional<DatabaseMark> latest = readNote();
        if (latest.isPresent() && latest.get().runs() < own.runs()) {
            throw mismatch(
                    "the streams in " + folder.path() + " are older than it, so they could lack messages and jobs",
                    "put its newest streams back");
        }
        if (latest.isEmpty() && lacksStreams(session, own)) {
            throw errors.unusable(
                    "its histories, queues and files are missing from " + folder.path(),
                    "put that folder back, or " + RESTORE + ". To keep only the users and rooms, run `unibus snapshot"
                            + " export FILE --no-histories`, and restore that file in the same way.",
                    null);
        }
    }

    private boolean lacksStreams(SqliteSession session, DatabaseMark own) throws SQLException {
        if (own.id() != 0) {
            return own.runs() > 0 && !folder.hasStreams().getAsBoolean() && session.exists("SELECT 1 FROM rooms");
        }
        // An import records no changes, so a room with one was created by a node that had this folder.
        return folder.isEmpty()
                && SqliteSchema.hasColumn(session, "rooms", "history_seconds")
                && session.exists("SELECT 1 FROM changes JOIN rooms USING (room_id)"
                        + " WHERE kind = 'room-created' AND history_seconds IS NOT NULL");
    }

    private Optional<DatabaseMark> readNote() {
        try {
            return DatabaseMark.read(folder.note());
        } catch (IOException e) {
            throw mismatch(
                    "it cannot be compared with its streams, since " + folder.note() + " is unreadable (" + e + ")",
                    "check the disk, and that file's owner and mode");
        }
    }

    private RuntimeException mismatch(String what, String cure) {
        return errors.unusable(
                what,
                cure + ", or " + RESTORE + ". To go on with both as they are, delete " + folder.note()
                        + ", and follow the manual's steps after a restore.",
                null);
    }
}
