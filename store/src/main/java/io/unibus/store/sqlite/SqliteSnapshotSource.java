package io.unibus.store.sqlite;

import io.unibus.protocol.MalformedException;
import io.unibus.store.snapshot.ChainedCursor;
import io.unibus.store.snapshot.SnapshotCursor;
import io.unibus.store.snapshot.SnapshotRecord;
import io.unibus.store.snapshot.SnapshotSection;
import io.unibus.store.snapshot.SnapshotSource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/**
 * A consistent snapshot of a SQLite file, held by a transaction. Either a read transaction, or a write transaction that
 * writes nothing and blocks other writers. Never creates or changes the file, and reads older schemas too. Not
 * thread-safe; close it after use.
 */
public final class SqliteSnapshotSource implements SnapshotSource {
    private static final Begin READING = session -> session.run("BEGIN");

    private final SqliteErrors errors;
    private final SqliteSession session;
    private final String asCurrent;
    private final long count;
    private final Optional<String> damage;

    private SqliteSnapshotSource(
            SqliteErrors errors, SqliteSession session, String asCurrent, long count, Optional<String> damage) {
        this.errors = errors;
        this.session = session;
        this.asCurrent = asCurrent;
        this.count = count;
        this.damage = damage;
    }

    /**
     * Takes a snapshot. First checks the whole file for damage, whatever its size.
     *
     * @param timeout how long to wait for locks
     * @throws io.unibus.store.errors.StoreUnusableException when the file does not exist, is damaged, holds no store or
     *     has a newer schema
     */
    public static SqliteSnapshotSource open(Path file, Duration timeout) {
        return open(file, timeout, READING);
    }

    /**
     * Takes a snapshot like {@link #open}, and blocks all writes to the file until this is closed.
     *
     * @param onHold called as soon as writes are blocked
     */
    public static SqliteSnapshotSource openHoldingWrites(Path file, Duration timeout, Runnable onHold) {
        return open(file, timeout, session -> {
            session.run("BEGIN IMMEDIATE");
            onHold.run();
        });
    }

    /**
     * Takes a snapshot like {@link #open}, but passes over rows that fail their checksums, and tells them as its {@link #damage}.
     * The snapshot admits nobody whom those rows kept out. Where that cannot be ensured, this fails like {@link #open}.
     */
    public static SqliteSnapshotSource salvage(Path file, Duration timeout) {
        Path path = file.toAbsolutePath().normalize();
        SqliteErrors errors = new SqliteErrors(path);
        requireFile(path, errors);
        SqliteSnapshotSource all = begin(new DatabaseFile(path, errors, timeout).openForSalvage(), errors, READING);
        try {
            RowSalvage rows = RowSalvage.of(all.session);
            if (rows.isNeeded()) {
                return new SqliteSnapshotSource(
                        errors, all.session, rows.tables(), all.count, Optional.of(rows.describe()));
            }
        } catch (SQLException e) {
            all.close();
            throw errors.notCommitted(e);
        }
        all.close();
        return open(file, timeout); // which refuses a wrong value that no checksum shows
    }

    private static SqliteSnapshotSource open(Path file, Duration timeout, Begin begin) {
        Path path = file.toAbsolutePath().normalize();
        SqliteErrors errors = new SqliteErrors(path);
        requireFile(path, errors);
        DatabaseFile database = new DatabaseFile(path, errors, timeout);
        return begin(database.openExisting(), errors, begin);
    }

    /** Takes a snapshot of a store that this process has open and has therefore checked. */
    static SqliteSnapshotSource of(DatabaseFile file, SqliteErrors errors) {
        return begin(file.openReader(), errors, READING);
    }

    private static SqliteSnapshotSource begin(SqliteSession session, SqliteErrors errors, Begin begin) {
        try {
            begin.run(session);
            // The first read of the transaction fixes the state that the snapshot shows.
            String asCurrent = SqliteSchema.asCurrent(session);
            return new SqliteSnapshotSource(errors, session, asCurrent, count(session, asCurrent), Optional.empty());
        } catch (SQLException e) {
            session.close();
            throw errors.notCommitted(e);
        }
    }

    private static long count(SqliteSession session, String asCurrent) throws SQLException {
        return session.number(asCurrent + "SELECT (SELECT count(*) FROM users) + (SELECT count(*) FROM rooms)"
                + " + (SELECT count(*) FROM members) + (SELECT count(*) FROM sealed_keys)"
                + " + (SELECT count(*) FROM links) + (SELECT count(*) FROM deleted_rooms)"
                + " + (SELECT count(*) FROM invitations)");
    }

    /**
     * Checks that the file exists and can be read.
     *
     * @throws io.unibus.store.errors.StoreUnusableException when it does not exist or cannot be read
     */
    public static void requireFile(Path file) {
        Path path = file.toAbsolutePath().normalize();
        requireFile(path, new SqliteErrors(path));
    }

    static void requireFile(Path path, SqliteErrors errors) {
        if (Files.isDirectory(path)) {
            throw errors.unusable("it is a directory", "name the file in it, usually unibus.db.", null);
        }
        if (!Files.exists(path)) {
            throw errors.unusable("there is no such file", "name the file of the node, usually unibus.db.", null);
        }
        if (!Files.isReadable(path)) {
            throw errors.unusable("this process may not read it", "check its owner and its mode.", null);
        }
    }

    @Override
    public long count() {
        return count;
    }

    @Override
    public Optional<String> damage() {
        return damage;
    }

    @Override
    public SnapshotCursor from(SnapshotSection first) {
        return ChainedCursor.ofSections(first, this::open);
    }

    /** Ends the transaction and closes the connection. */
    @Override
    public void close() {
        session.close();
    }

    private SnapshotCursor open(SnapshotSection section) {
        try {
            return new Rows(query(section));
        } catch (SQLException e) {
            throw errors.notCommitted(e);
        }
    }

    /** Queries the records of a section in the order of their primary key. */
    private SqliteSession.Cursor<SnapshotRecord> query(SnapshotSection section) throws SQLException {
        return switch (section) {
            case USERS ->
                session.cursor(asCurrent + UserRows.ALL, row -> new SnapshotRecord.OfUser(UserRows.user(row)));
            case ROOMS -> session.cursor(asCurrent + RoomRows.ALL_ROOMS, RoomRows::roomWithHead);
            case MEMBERS -> session.cursor(asCurrent + RoomRows.ALL_MEMBERS, RoomRows::memberOfRoom);
            case SEALED_KEYS ->
                session.cursor(asCurrent + RoomRows.ALL_KEYS, row -> new SnapshotRecord.OfKey(RoomRows.key(row)));
            case LINKS -> session.cursor(asCurrent + RoomRows.ALL_LINKS, RoomRows::link);
            case DELETED_ROOMS -> session.cursor(asCurrent + RoomRows.ALL_DELETED, RoomRows::deletedRoom);
            case INVITATIONS ->
                session.cursor(
                        asCurrent + InvitationRows.ALL,
                        row -> new SnapshotRecord.OfInvitation(InvitationRows.invitation(row)));
        };
    }

    private final class Rows implements SnapshotCursor {
        private final SqliteSession.Cursor<SnapshotRecord> rows;

        Rows(SqliteSession.Cursor<SnapshotRecord> rows) {
            this.rows = rows;
        }

        @Override
        public Optional<SnapshotRecord> next() {
            try {
                return rows.next();
            } catch (SQLException e) {
                throw errors.notCommitted(e);
            } catch (MalformedException e) {
                throw errors.unreadable(e);
            }
        }

        @Override
        public void close() {
            rows.close();
        }
    }

    private interface Begin {
        void run(SqliteSession session) throws SQLException;
    }
}
