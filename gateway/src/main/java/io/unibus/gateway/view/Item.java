package io.unibus.gateway.view;

import io.unibus.gateway.json.JsonMap;

/**
 * A value of a stream.
 *
 * @param bytes of its content, which count against the window
 */
public record Item(JsonMap value, int bytes) {
    /** The memory of an item besides its content, roughly. */
    private static final int OVERHEAD = 1024;

    /** Returns the memory that it takes while it waits. */
    public long weight() {
        return (long) bytes + OVERHEAD;
    }
}
