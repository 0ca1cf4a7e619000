package io.unibus.embeddednats;

import io.unibus.embeddednats.internal.ProcessCounters;

/** Tells a child that is still reading its store from one that hangs. Only Linux shows that. Not thread-safe. */
final class LoadProgress {
    /** The probes of readiness make a child read less than this. */
    private static final long MIN_BYTES = 1 << 20;

    /** A child that has read its store this many times goes round in circles. */
    private static final int MAX_PASSES = 8;

    private final StoreSize store;
    private long read;

    LoadProgress(StoreSize store) {
        this.store = store;
    }

    /** Returns whether a process has read on since the last call. */
    boolean hasAdvanced(long pid) {
        return hasAdvancedTo(ProcessCounters.readBytes(pid));
    }

    boolean hasAdvancedTo(long bytes) {
        long before = bytes < read ? 0 : read; // a new child counts from 0
        read = bytes;
        return bytes - before >= MIN_BYTES && bytes <= MAX_PASSES * store.bytes();
    }
}
