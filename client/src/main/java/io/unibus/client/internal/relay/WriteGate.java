package io.unibus.client.internal.relay;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.ClientException;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.UnreachableException;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Stands between the records of one submission and the batches of a queue's writer. Once it is closed no record passes, so whoever gives
 * up waiting knows whether anything can still be stored. Thread-safe.
 */
public final class WriteGate {
    private static final ThreadLocal<WriteGate> CURRENT = new ThreadLocal<>();

    @GuardedBy("this")
    private boolean isClosed;

    @GuardedBy("this")
    private boolean wasPassed;

    /** Returns the gate of the call that this thread makes. */
    public static Optional<WriteGate> current() {
        return Optional.ofNullable(CURRENT.get());
    }

    /** Makes a call on this thread, whose records must pass this gate. */
    public <T> T guard(Supplier<T> call) {
        CURRENT.set(this);
        try {
            return call.get();
        } finally {
            CURRENT.remove();
        }
    }

    /** Returns whether records may go into a batch now, and notes that they do. */
    public synchronized boolean pass() {
        wasPassed |= !isClosed;
        return !isClosed;
    }

    public synchronized boolean isOpen() {
        return !isClosed;
    }

    /** Closes it, and returns whether any record has passed. */
    public synchronized boolean close() {
        isClosed = true;
        return wasPassed;
    }

    /** Closes it, and returns the error for a submission whose time is over. */
    public ClientException expire() {
        return close()
                ? new OutcomeUnknownException(
                        "the submission was sent, but no node has confirmed it within the time-out,"
                                + " so it may be stored now or later. A job with a key can safely be submitted again")
                : new UnreachableException("the submission was not sent within its time-out, and never will be:"
                        + " check the node with `unibus status`, and submit again");
    }
}
