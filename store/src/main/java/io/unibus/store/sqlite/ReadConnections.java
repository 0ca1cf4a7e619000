package io.unibus.store.sqlite;

import io.unibus.protocol.MalformedException;
import io.unibus.store.errors.StoreException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A pool of read connections, which never wait for the writer. Opens connections on first use. Thread-safe; closed by
 * the store.
 */
final class ReadConnections {
    /** The maximum number of connections: one for each thread that answers requests. */
    private static final int MAX_CONNECTIONS = 16;

    private final DatabaseFile file;
    private final SqliteErrors errors;
    private final Duration timeout;
    private final Semaphore permits = new Semaphore(MAX_CONNECTIONS);
    private final ConcurrentLinkedDeque<SqliteSession> idle = new ConcurrentLinkedDeque<>();
    private final Set<SqliteSession> busy = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    ReadConnections(DatabaseFile file, SqliteErrors errors, Duration timeout) {
        this.file = file;
        this.errors = errors;
        this.timeout = timeout;
    }

    /** Runs a single query. */
    <T> T read(TransactionWriter.Work<T> work) {
        acquire();
        try {
            return readOn(borrow(), work);
        } finally {
            permits.release();
        }
    }

    /** Runs several queries on a consistent snapshot of the database. */
    <T> T readSnapshot(TransactionWriter.Work<T> work) {
        return read(session -> {
            session.run("BEGIN");
            T result = work.run(session);
            session.run("COMMIT");
            return result;
        });
    }

    /** Waits for running reads, and interrupts them after the timeout. */
    void close() {
        closed = true;
        if (!awaitIdle()) {
            busy.forEach(SqliteSession::interrupt);
            awaitIdle();
        }
        closeIdle();
    }

    private <T> T readOn(SqliteSession session, TransactionWriter.Work<T> work) {
        busy.add(session);
        boolean sound = false;
        try {
            T result = work.run(session);
            sound = true;
            return result;
        } catch (SQLException e) {
            throw errors.notCommitted(e);
        } catch (MalformedException e) {
            throw errors.unreadable(e);
        } finally {
            busy.remove(session);
            if (sound) {
                idle.push(session);
            } else {
                session.close(); // ends its transaction too
            }
        }
    }

    private SqliteSession borrow() {
        @Nullable SqliteSession session = idle.poll();
        return session != null ? session : file.openReader();
    }

    private void acquire() {
        try {
            if (!permits.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                throw errors.unavailable("other reads did not finish within " + timeout, "try again", null);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw errors.interrupted(e);
        }
        if (closed) {
            permits.release();
            throw errors.closed(null);
        }
        try {
            file.requireInUse();
        } catch (StoreException e) {
            permits.release();
            throw e;
        }
    }

    private boolean awaitIdle() {
        try {
            boolean acquired = permits.tryAcquire(MAX_CONNECTIONS, timeout.toNanos(), TimeUnit.NANOSECONDS);
            if (acquired) {
                permits.release(MAX_CONNECTIONS);
            }
            return acquired;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void closeIdle() {
        for (SqliteSession session = idle.poll(); session != null; session = idle.poll()) {
            session.close();
        }
    }
}
