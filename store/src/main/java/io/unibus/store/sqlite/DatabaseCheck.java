package io.unibus.store.sqlite;

import io.unibus.protocol.RoomId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Looks for damage in a database: in its pages and indexes, and by the checksums of its rows. Works beside a running
 * node and on a stopped one, and changes nothing.
 *
 * <p><b>Not found:</b> a changed value in a row without a checksum or in the table of changes, and damage to the
 * write-ahead log of a process that was killed, which SQLite takes for the end of that log.
 */
public final class DatabaseCheck {
    private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(10);
    /** The most faults that are named of the file's structure, and of each table. */
    private static final int MAX_NAMED = 3;

    private DatabaseCheck() {}

    /**
     * Returns clauses that say what is damaged; none if the database is whole.
     *
     * @throws io.unibus.store.errors.StoreUnavailableException when the file is locked or may not be read, or the thread
     *     is interrupted
     */
    public static List<String> faultsOf(Path database) {
        Path path = database.toAbsolutePath().normalize();
        if (Files.notExists(path)) {
            return List.of("the file is missing");
        }
        SqliteErrors errors = new SqliteErrors(path);
        List<String> faults = new ArrayList<>();
        try {
            SqliteSession session = new DatabaseFile(path, errors, LOCK_TIMEOUT).connectToCheck();
            try {
                check(session, path, faults);
            } finally {
                session.close();
            }
        } catch (SQLException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw errors.unavailable("its check was interrupted", "check it again", e);
            }
            if (!SqliteErrors.isDamage(e)) {
                throw errors.notCommitted(e);
            }
            faults.add("SQLite cannot read it: " + e.getMessage());
        }
        return faults.stream().map(SqliteErrors::printable).toList();
    }

    /**
     * Checks that a database belongs to the streams beside it.
     *
     * @throws io.unibus.store.errors.StoreUnusableException when one of them is missing, or older than the other
     */
    public static void requirePaired(Path database, PairedStreams streams) {
        PairingCheck check = new PairingCheck(streams, new SqliteErrors(database));
        check.requireDatabase(database);
        if (Files.exists(database)) {
            read(database, session -> {
                check.run(session);
                return true;
            });
        }
    }

    public static boolean hasRoom(Path database, RoomId room) {
        return read(database, session -> session.exists("SELECT 1 FROM rooms WHERE room_id = ?", room.value()));
    }

    private static <T> T read(Path database, TransactionWriter.Work<T> query) {
        Path path = database.toAbsolutePath().normalize();
        SqliteErrors errors = new SqliteErrors(path);
        try {
            SqliteSession session = new DatabaseFile(path, errors, LOCK_TIMEOUT).connectToCheck();
            try {
                return query.run(session);
            } finally {
                session.close();
            }
        } catch (SQLException e) {
            throw errors.notCommitted(e);
        }
    }

    /** Gives each query a transaction of its own, since no checkpoint can pass one. */
    private static void check(SqliteSession session, Path path, List<String> faults) throws SQLException {
        session.stopWhenInterrupted();
        if (!SqliteSchema.isKnown(session)) {
            faults.add("it holds no store of this or an earlier release");
            return;
        }
        if (path.toFile().length() % session.number("PRAGMA page_size") != 0) {
            faults.add("the file is cut within a page"); // SQLite would read zeros there
        }
        faults.addAll(session.list("PRAGMA integrity_check(" + MAX_NAMED + ")", row -> row.getString(1)));
        faults.remove("ok");
        if (SqliteSchema.hasChecksums(session)) {
            for (RecordTable table : RecordTable.values()) {
                faults.addAll(session.list(
                        "SELECT " + table.fault() + " AS fault FROM " + table.table()
                                + " WHERE fault IS NOT NULL LIMIT " + MAX_NAMED,
                        row -> row.getString(1)));
            }
        }
    }
}
