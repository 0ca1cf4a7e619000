package io.unibus.store.sqlite;

import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A write to SQLite that waits for the next shared transaction, and its result. The requesting thread waits for the
 * result, which another thread may provide.
 */
final class WriteRequest<T> {
    private final TransactionWriter.Work<T> work;
    private final Runnable onEnd;
    private final LockDeadline deadline;
    private final Thread requester = Thread.currentThread();
    private final CompletableFuture<T> outcome = new CompletableFuture<>();
    private @Nullable T result;

    /** @param onEnd runs before the result is available */
    WriteRequest(TransactionWriter.Work<T> work, Runnable onEnd, LockDeadline deadline) {
        this.work = work;
        this.onEnd = onEnd;
        this.deadline = deadline;
    }

    LockDeadline deadline() {
        return deadline;
    }

    /** Does the work. Runs again if the transaction was rolled back and is repeated. */
    void run(SqliteSession session) throws SQLException {
        result = work.run(session);
    }

    /** Completes the request after its transaction is durable. Call {@link #wake} afterwards, as after {@link #fail}. */
    void succeed() {
        onEnd.run();
        outcome.complete(result);
    }

    void fail(Throwable failure) {
        onEnd.run();
        outcome.completeExceptionally(failure);
    }

    boolean isDone() {
        return outcome.isDone();
    }

    /** Waits until {@link #wake}, or shorter. Returns false at the deadline and when the thread is interrupted. */
    boolean awaitTurn() {
        LockSupport.parkNanos(this, deadline.left().toNanos());
        return !deadline.hasPassed() && !Thread.currentThread().isInterrupted();
    }

    /** Wakes the requesting thread, because the request is done or its turn has come. */
    void wake() {
        LockSupport.unpark(requester);
    }

    /** Waits for the result. Throws the exception of the work or its transaction, if it failed. */
    T await() {
        try {
            return outcome.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }
}
