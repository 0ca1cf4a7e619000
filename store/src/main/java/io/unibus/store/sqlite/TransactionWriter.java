package io.unibus.store.sqlite;

import io.unibus.protocol.MalformedException;
import io.unibus.store.errors.OutcomeUnknownException;
import io.unibus.store.errors.StoreException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs write transactions one after the other, with group commit: writes that arrive while a transaction is synced to
 * disk share the next one. Thread-safe; closed by the store.
 *
 * <p>Every transaction that changes something also stores a random id. If the outcome of a COMMIT is unknown, reading
 * this id tells whether it succeeded.
 */
final class TransactionWriter {
    private static final String LAST_WRITE = "SELECT value FROM meta WHERE key = 'last_write'";
    private static final String SET_LAST_WRITE = "UPDATE meta SET value = ? WHERE key = 'last_write'";

    private final DatabaseFile file;
    private final SqliteErrors errors;
    private final Duration timeout;
    private final ReentrantLock lock = new ReentrantLock(true);
    private final Queue<WriteRequest<?>> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicLong begun = new AtomicLong();
    private volatile @Nullable SqliteSession session;
    private @Nullable Object logKey; // identifies the log that the session uses
    private long lastCommitted;
    private long foreignCommits;
    private long reportedForeignCommits;
    private volatile LongConsumer onBegin = foreignCommits -> {};
    private volatile boolean closed;

    TransactionWriter(DatabaseFile file, SqliteErrors errors, Duration timeout, SqliteSession session) {
        this.file = file;
        this.errors = errors;
        this.timeout = timeout;
        this.session = session;
        this.logKey = file.logKey();
    }

    /**
     * Sets the listener that gets the number of {@link #foreignCommits} at the begin of each transaction. No connection can
     * commit while it runs, and all earlier writes have ended. It must not throw.
     */
    void onBegin(LongConsumer listener) {
        onBegin = listener;
    }

    /** Runs {@code work} in a transaction, which is durable on return. A transaction without changes is rolled back. */
    <T> T write(Work<T> work) {
        return write(work, () -> {});
    }

    /**
     * Runs {@code work} like {@link #write(Work)}.
     *
     * @param onEnd runs after this transaction and before the next, whatever the outcome
     */
    <T> T write(Work<T> work, Runnable onEnd) {
        WriteRequest<T> request = new WriteRequest<>(work, onEnd, LockDeadline.in(timeout));
        waiting.add(request);
        while (!request.isDone()) {
            if (mayWrite() && lock.tryLock()) {
                writeWaitingAndRelease();
            } else if (!request.awaitTurn()) {
                if (waiting.remove(request)) {
                    wakeNext(); // this thread may have been woken in its place
                    throw Thread.currentThread().isInterrupted()
                            ? errors.interrupted(new InterruptedException())
                            : otherWritesTookTooLong();
                }
                break; // another thread is already writing it
            }
        }
        return request.await();
    }

    /** Writes the waiting requests. Wakes their threads last, since these would take the processors from the next writer. */
    private void writeWaitingAndRelease() {
        List<WriteRequest<?>> group = new ArrayList<>();
        try {
            for (WriteRequest<?> next = waiting.poll(); next != null; next = waiting.poll()) {
                group.add(next);
            }
            writeGroup(group);
        } finally {
            release();
            group.forEach(WriteRequest::wake);
        }
    }

    /**
     * Writes requests in one transaction, with one sync of the disk. If that fails, writes each in a transaction of its
     * own, so that each gets its own result.
     */
    private void writeGroup(List<WriteRequest<?>> group) {
        if (closed) {
            group.forEach(request -> request.fail(errors.closed(null)));
            return;
        }
        // The group is empty if another thread finished this thread's request just before it released the lock.
        if (group.size() <= 1 || !writeTogether(group)) {
            for (WriteRequest<?> request : group) {
                writeAlone(request);
                request.wake(); // the next one may wait long for a lock
            }
        }
    }

    /** Writes all requests in one transaction. Returns false if it failed and nothing was written. */
    private boolean writeTogether(List<WriteRequest<?>> group) {
        try {
            transact(
                    session -> {
                        for (WriteRequest<?> request : group) {
                            request.run(session);
                        }
                        return true;
                    },
                    group.get(0).deadline());
        } catch (OutcomeUnknownException e) {
            group.forEach(request -> request.fail(e));
            return true;
        } catch (RuntimeException | Error e) { // occurs again when the request that caused it is written alone
            return false;
        }
        group.forEach(WriteRequest::succeed);
        return true;
    }

    private void writeAlone(WriteRequest<?> request) {
        try {
            transact(
                    session -> {
                        request.run(session);
                        return true;
                    },
                    request.deadline());
        } catch (RuntimeException | Error e) { // rethrown to the thread that waits for the request
            request.fail(e);
            return;
        }
        request.succeed();
    }

    /**
     * Confirms that the store can be written. Returns once a transaction that began after this call is durable, also if
     * another thread began it.
     */
    void confirm() {
        long arrived = begun.get();
        LockDeadline deadline = LockDeadline.in(timeout);
        acquire(deadline);
        try {
            if (lastCommitted <= arrived) {
                transact(session -> session.update(SET_LAST_WRITE, newWriteId()), deadline);
            }
        } catch (OutcomeUnknownException e) { // which does not matter, since the write has no content
            throw errors.unavailable("a write could not be confirmed", "check the disk", e);
        } finally {
            release();
        }
    }

    /**
     * Returns whether another connection, of any process, may have committed since the last call. Commits of this
     * writer do not count. Also returns true if the writer's connection is new or is busy for longer than {@code
     * timeout}.
     */
    boolean mayHaveForeignCommits(Duration timeout) {
        if (!awaitLock(timeout)) {
            return true;
        }
        try {
            if (closed) {
                return false;
            }
            countForeignCommits(timeout);
            boolean changed = foreignCommits != reportedForeignCommits;
            reportedForeignCommits = foreignCommits;
            return changed;
        } finally {
            release();
        }
    }

    /**
     * Returns the number of times that commits of other connections, of any process, were detected. If the number has
     * not changed, all commits since the last call were made by this writer. Never waits; empty while the writer is
     * busy or its connection fails.
     */
    OptionalLong foreignCommits() {
        if (!lock.tryLock()) {
            return OptionalLong.empty();
        }
        try {
            if (closed) {
                return OptionalLong.empty();
            }
            countForeignCommits(Duration.ZERO);
            return OptionalLong.of(foreignCommits);
        } catch (StoreException e) {
            return OptionalLong.empty(); // the next write reports the failure
        } finally {
            release();
        }
    }

    private void countForeignCommits(Duration timeout) {
        try {
            requireInPlace();
            SqliteSession session = session();
            session.setLockTimeout(timeout);
            foreignCommits += session.hasForeignCommits() ? 1 : 0;
        } catch (SQLException e) {
            discardSession(); // a new session may work again
            throw errors.notCommitted(e);
        }
    }

    /**
     * Runs a checkpoint: copies the write-ahead log to the database file and empties the log. Pages that readers still
     * need are left for the next checkpoint.
     *
     * @param timeout how long the checkpoint may wait for readers, and so delay writes
     */
    void checkpoint(Duration timeout) {
        if (file.isLogEmpty() || !awaitLock(timeout)) {
            return;
        }
        try {
            if (!closed) {
                file.requireInPlace();
                SqliteSession session = session();
                session.setLockTimeout(timeout);
                session.execute("PRAGMA wal_checkpoint(TRUNCATE)");
            }
        } catch (SQLException e) {
            discardSession();
            throw errors.notCommitted(e);
        } finally {
            release();
        }
    }

    /** Waits for the running transaction, and interrupts it after the timeout. */
    void close() {
        closed = true;
        boolean acquired = awaitLock(timeout);
        if (!acquired) {
            SqliteSession running = session;
            if (running != null) {
                running.interrupt();
            }
            acquired = awaitLock(timeout);
        }
        if (acquired) {
            discardSession();
            release();
        }
    }

    /** Returns the number of transactions begun, for tests. */
    long transactions() {
        return begun.get();
    }

    /** Returns the number of threads that wait for others, for tests. */
    int waiting() {
        return lock.getQueueLength() + waiting.size();
    }

    private <T> T transact(Work<T> work, LockDeadline deadline) {
        boolean completed = false;
        try {
            T result = attempt(work, deadline);
            completed = true;
            return result;
        } catch (StoreException e) {
            completed = true;
            throw e;
        } finally {
            if (!completed) {
                // After an unexpected error the transaction may still hold the lock on the file. Closing rolls it back.
                discardSession();
            }
        }
    }

    private <T> T attempt(Work<T> work, LockDeadline deadline) {
        long number = begun.incrementAndGet();
        requireInPlace();
        SqliteSession session = session();
        T result;
        long before;
        long writeId = newWriteId();
        try {
            session.setLockTimeout(deadline.left());
            session.forgetChanges();
            session.run("BEGIN IMMEDIATE");
            requireNotMigrated();
            foreignCommits += session.hasForeignCommits() ? 1 : 0;
            onBegin.accept(foreignCommits);
            before = session.number(LAST_WRITE);
            result = work.run(session);
            if (!session.hasChanges()) {
                session.run("ROLLBACK");
                return result;
            }
            if (file.isLogEmpty()) {
                StaleLogCheck.recordLogBase(session, before);
            }
            session.update(SET_LAST_WRITE, writeId);
        } catch (SQLException e) {
            rollBack(session);
            throw errors.notCommitted(e);
        } catch (MalformedException e) {
            rollBack(session);
            throw errors.unreadable(e);
        } catch (StoreException e) {
            rollBack(session);
            throw e;
        }
        commit(session, before, writeId);
        lastCommitted = number;
        return result;
    }

    private void requireInPlace() {
        file.requireInPlace();
        if (session != null) { // an open session keeps using its log, even if the file was replaced
            file.requireLogInPlace(logKey);
        }
    }

    /**
     * Fails if the store was migrated. A migration creates its marker while it holds the write lock that this
     * transaction holds now, so the check cannot miss it.
     */
    private void requireNotMigrated() {
        if (file.isMigrated()) {
            throw errors.migrated();
        }
    }

    private void commit(SqliteSession session, long before, long writeId) {
        try {
            session.run("COMMIT");
        } catch (SQLException e) {
            rollBack(session);
            if (!SqliteErrors.leavesCommitUnknown(e)) {
                throw errors.notCommitted(e);
            }
            if (!isCommitted(e, before, writeId)) {
                throw errors.notCommitted(e);
            }
        }
    }

    /**
     * Returns whether the transaction with this id was committed although COMMIT failed. If not, a new durable write
     * replaces it in the log, so that no recovery can apply it later.
     */
    private boolean isCommitted(SQLException failure, long before, long writeId) {
        SqliteSession session;
        try {
            session = session();
        } catch (StoreException e) {
            failure.addSuppressed(e);
            throw errors.outcomeUnknown(failure);
        }
        try {
            session.run("BEGIN IMMEDIATE");
            long found = session.number(LAST_WRITE);
            if (file.isMigrated()) {
                session.run("ROLLBACK"); // it is unknown whether the migration included the transaction
                throw errors.outcomeUnknown(failure);
            }
            if (found == before) {
                session.update(SET_LAST_WRITE, newWriteId());
                session.run("COMMIT");
                return false;
            }
            session.run("ROLLBACK");
            if (found == writeId) {
                return true;
            }
        } catch (SQLException e) {
            failure.addSuppressed(e);
            rollBack(session);
        }
        throw errors.outcomeUnknown(failure);
    }

    private void rollBack(SqliteSession session) {
        try {
            session.run("ROLLBACK");
        } catch (SQLException e) {
            // SQLite has already rolled back, or the connection is broken. A new connection is right in both cases.
            discardSession();
        }
    }

    private void discardSession() {
        SqliteSession discarded = session;
        session = null;
        if (discarded != null) {
            discarded.close();
        }
    }

    private SqliteSession session() {
        SqliteSession current = session;
        if (current == null) {
            current = file.openWriter();
            session = current;
            logKey = file.logKey();
        }
        return current;
    }

    private void acquire(LockDeadline deadline) {
        boolean acquired = false;
        try {
            acquired = lock.tryLock(deadline.left().toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw errors.interrupted(e);
        } finally {
            if (!acquired) {
                wakeNext();
            }
        }
        if (!acquired) {
            throw otherWritesTookTooLong();
        }
        if (closed) {
            release();
            throw errors.closed(null);
        }
    }

    private StoreException otherWritesTookTooLong() {
        return errors.unavailable("other writes did not finish within " + timeout, "try again", null);
    }

    /** Returns whether this thread may write if the lock is free: threads that queue for the lock come first. */
    private boolean mayWrite() {
        return !lock.hasQueuedThreads() && !Thread.currentThread().isInterrupted();
    }

    /** Releases the lock, and wakes the next writer: those who wait for a write do not queue for the lock. */
    private void release() {
        lock.unlock();
        wakeNext();
    }

    /** Wakes the next writer. Whoever gives up its turn or its place in the queue for the lock has to call this. */
    private void wakeNext() {
        WriteRequest<?> next = waiting.peek();
        if (next != null) {
            next.wake();
        }
    }

    private boolean awaitLock(Duration timeout) {
        boolean acquired;
        try {
            acquired = lock.tryLock(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            acquired = lock.tryLock();
        }
        if (!acquired) {
            wakeNext();
        }
        return acquired;
    }

    private static long newWriteId() {
        return ThreadLocalRandom.current().nextLong();
    }

    /** The work of a transaction. It may use only {@code session}. */
    interface Work<T> {
        T run(SqliteSession session) throws SQLException, StoreException;
    }
}
