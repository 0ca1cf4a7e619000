package io.unibus.store.sqlite;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.StoredFormat;
import io.unibus.protocol.internal.disk.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Tells a database from other ones, and from its own earlier states. Its rows in {@code meta} need no new schema, so earlier releases
 * can still open the file.
 *
 * @param id a random number; 0 in a database of an earlier release
 * @param revision grows with each change of a user, a room or an invitation
 * @param runs how often a node has served the database together with streams
 */
record DatabaseMark(long id, long revision, long runs) {
    private static final StoredFormat FORMAT = new StoredFormat("database-mark", 1);
    private static final String META = "SELECT value FROM meta WHERE key = ?";
    private static final String COUNT =
            "INSERT INTO meta (key, value) VALUES (?, 1) ON CONFLICT (key) DO UPDATE SET value = value + 1";

    static DatabaseMark of(SqliteSession session) throws SQLException {
        long id = SqliteSchema.hasColumn(session, "meta", "key") ? session.number(META, "id") : 0;
        if (id == 0) {
            return new DatabaseMark(0, 0, 0);
        }
        long changes = SqliteSchema.hasColumn(session, "changes", "revision")
                ? session.number("SELECT seq FROM sqlite_sequence WHERE name = 'changes'")
                : 0;
        return new DatabaseMark(id, changes + session.number(META, "invitations"), session.number(META, "runs"));
    }

    /** Gives a database its id, unless it has one. */
    static int identify(SqliteSession session) throws SQLException {
        return session.update("INSERT OR IGNORE INTO meta (key, value) VALUES ('id', (random() & 0xffffffffffff) + 1)");
    }

    /** Raises the revision for a change of an invitation, which the table of changes leaves out. */
    static void countInvitation(SqliteSession session) throws SQLException {
        session.update(COUNT, "invitations");
    }

    static void countRun(SqliteSession session) throws SQLException {
        session.update(COUNT, "runs");
    }

    /** Reads a mark from a file; empty if there is no file. */
    static Optional<DatabaseMark> read(Path file) throws IOException {
        try {
            JsonObject json = JsonObject.parse(Files.readAllBytes(file));
            Optional<String> refusal = FORMAT.refusal("it", json);
            if (refusal.isPresent()) {
                throw new IOException(refusal.get());
            }
            return Optional.of(new DatabaseMark(
                    json.requiredLong("id"), json.requiredLong("revision"), json.requiredLong("runs")));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    void write(Path file) throws IOException {
        DurableFiles.rewritePrivate(file, JsonWriter.object(json -> {
            FORMAT.writeField(json);
            json.field("id", id);
            json.field("revision", revision);
            json.field("runs", runs);
        }));
    }
}
