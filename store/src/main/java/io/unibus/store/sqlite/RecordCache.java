package io.unibus.store.sqlite;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.User;
import io.unibus.store.RoomState;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches single users and rooms without ever returning stale records. Before each answer, {@code PRAGMA data_version}
 * tells whether anything was committed, without reading a page. Commits of this process invalidate single records, and
 * commits of other processes invalidate everything. Thread-safe; closed by the store.
 */
final class RecordCache implements AutoCloseable {
    private static final int MAX_USERS = 20_000;
    /** The maximum number of rooms and members together; a member takes about 250 bytes. */
    private static final int MAX_MEMBERS = 100_000;
    /**
     * The time for which the result of {@link DatabaseFile#requireInUse} is reused. Commits are detected immediately
     * all the same.
     */
    private static final Duration IN_USE_VALIDITY = Duration.ofMillis(10);

    private final DatabaseFile file;
    private final SqliteErrors errors;
    private final Duration timeout;
    private final ReadConnections readers;
    private final TransactionWriter writer;
    /** Guards all fields below. It is also held while a check waits for the disk. */
    private final ReentrantLock lock = new ReentrantLock();

    private final LatestRecords<Endpoint, User> users = new LatestRecords<>(user -> 0, MAX_USERS);
    private final LatestRecords<RoomId, RoomState> rooms =
            new LatestRecords<>(room -> room.members().size(), MAX_MEMBERS);
    /** The connection that detects commits of all other connections, including the writer. */
    private @Nullable SqliteSession versionSession;
    /** The time until which the last result of {@link DatabaseFile#requireInUse} is valid. */
    private LockDeadline inUseUntil = LockDeadline.in(Duration.ZERO);

    private long foreignCommits;
    /** The number of invalidations. A record that was read from the file before the latest one is not cached. */
    private long invalidations;
    /**
     * The time at which the last successful check began. A read can rely on any check that began after the read, also
     * on that of another thread.
     */
    private long checkedNanos = System.nanoTime();
    /** True while a detected commit is not attributed to a writer yet, see {@link #attributeCommits}. */
    private boolean commitDetected;

    private boolean closed;

    /** @param timeout how long a check may wait for locks of other processes */
    RecordCache(
            DatabaseFile file,
            SqliteErrors errors,
            Duration timeout,
            ReadConnections readers,
            TransactionWriter writer) {
        this.file = file;
        this.errors = errors;
        this.timeout = timeout;
        this.readers = readers;
        this.writer = writer;
    }

    Optional<User> user(Endpoint endpoint) {
        return find(users, endpoint, () -> readers.read(session -> UserRows.find(session, endpoint)));
    }

    Optional<RoomState> room(RoomId id) {
        return find(rooms, id, () -> readers.readSnapshot(session -> RoomRows.find(session, id)));
    }

    /**
     * Invalidates a user. Call this after each commit that may have changed it, before the writer begins another
     * transaction.
     */
    void forget(Endpoint user) {
        forget(users, user);
    }

    /**
     * Invalidates a room. Call this after each commit that may have changed it, before the writer begins another
     * transaction.
     */
    void forget(RoomId room) {
        forget(rooms, room);
    }

    private <K> void forget(LatestRecords<K, ?> records, K key) {
        lock.lock();
        try {
            invalidations++;
            records.forget(key);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Attributes all commits so far. Without this, the cache could not be used while one write follows the other.
     *
     * @param found the writer's count of foreign commits; see {@link TransactionWriter#onBegin}
     */
    void transactionBegun(long found) {
        lock.lock();
        try {
            if (versionSession != null) {
                hasNewCommits(versionSession, Duration.ZERO);
                attributeCommits(found);
            }
        } catch (SQLException e) {
            commitDetected = true; // the next check finds out, or reports the failure
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            forgetAll();
            closeVersionSession();
        } finally {
            lock.unlock();
        }
    }

    private <K, V> Optional<V> find(LatestRecords<K, V> records, K key, Supplier<Optional<V>> reading) {
        long arrived = System.nanoTime();
        long before;
        lock.lock();
        try {
            if ((isCheckedSince(arrived) || check()) && records.knows(key)) {
                return records.get(key);
            }
            before = invalidations;
        } finally {
            lock.unlock();
        }
        Optional<V> found = reading.get();
        lock.lock();
        try {
            if (invalidations == before) {
                records.put(key, found);
            }
        } finally {
            lock.unlock();
        }
        return found;
    }

    private boolean isCheckedSince(long arrived) {
        return checkedNanos - arrived > 0;
    }

    /**
     * Checks for commits since the last check, and returns whether the cache may be used. It may not while the writer is
     * busy with a commit whose records it has not invalidated yet. If the check fails, everything is invalidated.
     */
    private boolean check() {
        long begun = System.nanoTime();
        boolean sound = false;
        try {
            if (closed) {
                throw errors.closed(null);
            }
            if (inUseUntil.hasPassed()) {
                file.requireInUse();
                inUseUntil = LockDeadline.in(IN_USE_VALIDITY);
            }
            commitDetected |= hasNewCommits(versionSession(), timeout);
            if (commitDetected) {
                writer.foreignCommits().ifPresent(this::attributeCommits);
            }
            if (!commitDetected) {
                checkedNanos = begun;
            }
            sound = true;
            return !commitDetected;
        } catch (SQLException e) {
            closeVersionSession();
            throw errors.notCommitted(e);
        } finally {
            if (!sound) {
                forgetAll();
            }
        }
    }

    private static boolean hasNewCommits(SqliteSession session, Duration timeout) throws SQLException {
        session.setLockTimeout(timeout);
        return session.hasForeignCommits();
    }

    /**
     * Invalidates everything if other processes have committed. This process's writer invalidates its records itself.
     *
     * @param found the writer's count of foreign commits, taken after the last commit that was detected here
     */
    private void attributeCommits(long found) {
        if (found != foreignCommits) {
            forgetAll();
        }
        foreignCommits = found;
        commitDetected = false;
    }

    private SqliteSession versionSession() {
        SqliteSession present = versionSession;
        if (present == null) {
            present = file.openReader();
            versionSession = present;
        }
        return present;
    }

    private void forgetAll() {
        invalidations++;
        users.clear();
        rooms.clear();
    }

    private void closeVersionSession() {
        if (versionSession != null) {
            versionSession.close();
            versionSession = null;
        }
    }
}
