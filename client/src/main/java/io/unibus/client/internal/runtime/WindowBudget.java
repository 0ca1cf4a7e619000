package io.unibus.client.internal.runtime;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the bytes that the calls and files of a client hold beyond their usual windows. It counts what they hold, not what they promise,
 * so an idle connection takes nothing. Thread-safe.
 */
public final class WindowBudget {
    private static final long MAX_BYTES = 32 << 20;
    private static final int HEAP_SHARE = 8;

    private final long limit = Math.min(MAX_BYTES, Runtime.getRuntime().maxMemory() / HEAP_SHARE);
    private final AtomicLong held = new AtomicLong();

    public void add(long bytes) {
        held.addAndGet(bytes);
    }

    /** Returns whether all must keep to their usual windows. The other half is for what is under way by then. */
    public boolean isTight() {
        return held.get() >= limit / 2;
    }

    /** Returns whether a part beyond the usual window must be dropped. Its sender repeats it, as after any loss. */
    public boolean isFull() {
        return held.get() >= limit;
    }
}
