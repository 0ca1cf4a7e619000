package io.unibus.streams.jetstream;

import io.unibus.store.kv.Deadline;
import java.util.function.Supplier;

/** Repeats work on streams until a deadline. */
public final class StreamRetry {
    private static final long PAUSE_MILLIS = 20;

    private StreamRetry() {}

    /** Makes attempts until one throws no {@link StreamUnavailableException}. Makes the first even after the deadline. */
    public static <T> T until(Deadline deadline, Supplier<T> attempt) {
        while (true) {
            try {
                return attempt.get();
            } catch (StreamUnavailableException e) {
                pause(deadline, String.valueOf(e.getMessage()));
            }
        }
    }

    /**
     * Waits before another attempt.
     *
     * @throws StreamUnavailableException with the problem of the last attempt, when no time is left for another
     */
    public static void pause(Deadline deadline, String problem) {
        try {
            Thread.sleep(deadline.hasPassed() ? 0 : PAUSE_MILLIS);
        } catch (InterruptedException e) {
            throw interrupted();
        }
        if (deadline.hasPassed()) {
            throw new StreamUnavailableException(problem);
        }
    }

    /** Restores the thread's flag, and returns the exception that ends its work. */
    static StreamUnavailableException interrupted() {
        Thread.currentThread().interrupt();
        return new StreamUnavailableException("interrupted");
    }
}
