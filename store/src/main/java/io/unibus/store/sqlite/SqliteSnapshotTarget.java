package io.unibus.store.sqlite;

import io.unibus.store.snapshot.Comparison;
import io.unibus.store.snapshot.ProgressListener;
import io.unibus.store.snapshot.Revocations;
import io.unibus.store.snapshot.SnapshotRecord;
import io.unibus.store.snapshot.SnapshotSource;
import io.unibus.store.snapshot.SnapshotTarget;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;

/** Imports a snapshot into a SQLite file in one transaction. Thread-safe; whoever opened it closes it. */
public final class SqliteSnapshotTarget implements SnapshotTarget, AutoCloseable {
    private final DatabaseFile database;
    private final SqliteErrors errors;
    private final TransactionWriter writer;

    private SqliteSnapshotTarget(DatabaseFile database, SqliteErrors errors, TransactionWriter writer) {
        this.database = database;
        this.errors = errors;
        this.writer = writer;
    }

    /** Opens the store like {@link SqliteStore#open}, creating it if necessary. */
    public static SqliteSnapshotTarget open(Path file, Duration operationTimeout) {
        Path path = file.toAbsolutePath().normalize();
        SqliteErrors errors = new SqliteErrors(path);
        DatabaseFile database = new DatabaseFile(path, errors, operationTimeout);
        return new SqliteSnapshotTarget(
                database, errors, new TransactionWriter(database, errors, operationTimeout, database.prepare()));
    }

    /**
     * {@inheritDoc}
     *
     * <p>An import into an empty store is not recorded as changes. Listeners of that store are told that changes are
     * missing.
     */
    @Override
    public Comparison importFrom(SnapshotSource given, ProgressListener progress, Runnable first) {
        return writer.write(session -> {
            // The state before this transaction. It stays current, because this transaction blocks other writers.
            try (SqliteSnapshotSource before = SqliteSnapshotSource.of(database, errors)) {
                SnapshotSource source = Revocations.in(before).appliedTo(given);
                if (before.count() == 0 && source.count() > 0) {
                    first.run();
                    return importIntoEmpty(session, source, before, progress);
                }
                Comparison comparison = Comparison.between(source, before, progress);
                if (comparison.isConflict()) {
                    return comparison;
                }
                first.run();
                return comparison.isEqual()
                        ? comparison
                        : write(session, source, before, comparison.missing(), progress);
            }
        });
    }

    /**
     * Imports in one pass, since nothing can conflict, and without recording changes. For a million records, recording
     * would take a third of the time, and few of the changes would be kept.
     */
    private Comparison importIntoEmpty(
            SqliteSession session, SnapshotSource source, SqliteSnapshotSource before, ProgressListener progress)
            throws SQLException {
        SqliteSchema.suspendChanges(session);
        Comparison written = write(session, source, before, source.count(), progress);
        SqliteSchema.resumeChanges(session, written.missing());
        return written;
    }

    private Comparison write(
            SqliteSession session,
            SnapshotSource source,
            SqliteSnapshotSource before,
            long total,
            ProgressListener progress) {
        long[] done = {0};
        return Comparison.between(source, before, ProgressListener.NONE, record -> {
            insert(session, record);
            progress.at(ProgressListener.Step.WRITE, ++done[0], total);
        });
    }

    /** Takes a snapshot of the store. */
    public SqliteSnapshotSource snapshot() {
        return SqliteSnapshotSource.of(database, errors);
    }

    private void insert(SqliteSession session, SnapshotRecord record) {
        try {
            if (record instanceof SnapshotRecord.OfUser user) {
                UserRows.insert(session, user.user());
            } else if (record instanceof SnapshotRecord.OfRoom room) {
                RoomRows.insertRoom(session, room.room(), room.shard());
                if (room.head().isPresent()) {
                    RoomRows.setHead(session, room.room().roomId(), room.head().get());
                }
            } else if (record instanceof SnapshotRecord.OfMember member) {
                RoomRows.insertMember(session, member.room(), member.member());
            } else if (record instanceof SnapshotRecord.OfKey key) {
                RoomRows.insertKey(session, key.key());
            } else if (record instanceof SnapshotRecord.OfLink link) {
                RoomRows.insertLink(session, link.link());
            } else if (record instanceof SnapshotRecord.OfDeletedRoom deleted) {
                RoomRows.insertDeleted(session, deleted);
            } else if (record instanceof SnapshotRecord.OfInvitation invitation) {
                InvitationRows.put(session, invitation.invitation());
            }
        } catch (SQLException e) {
            throw errors.notCommitted(e);
        }
    }

    /** Closes the store like {@link SqliteStore#close}. */
    @Override
    public void close() {
        writer.close();
    }
}
