package io.unibus.client.internal.relay;

import java.util.function.Supplier;

/** Tells when the records of a blocking call have their place in a queue's writer, so that a later call can share their frame. */
public final class WriteWatch {
    private static final ThreadLocal<WriteWatch> CURRENT = new ThreadLocal<>();

    private final Runnable onQueued;
    private int missing;

    private WriteWatch(int records, Runnable onQueued) {
        this.missing = records;
        this.onQueued = onQueued;
    }

    /** Makes a call on this thread, and runs an action as soon as it has queued so many records. */
    public static <T> T during(Supplier<T> call, int records, Runnable onQueued) {
        CURRENT.set(new WriteWatch(records, onQueued));
        try {
            return call.get();
        } finally {
            CURRENT.remove();
        }
    }

    /** Notes that this thread has queued records, and is about to wait for them. */
    public static void queued(int records) {
        WriteWatch watch = CURRENT.get();
        if (watch != null) {
            watch.missing -= records;
            if (watch.missing == 0) {
                watch.onQueued.run();
            }
        }
    }
}
