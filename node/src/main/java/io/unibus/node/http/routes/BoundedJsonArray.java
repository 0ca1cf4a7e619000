package io.unibus.node.http.routes;

import java.io.ByteArrayOutputStream;

/** A JSON array in memory that takes elements up to a size in bytes, brackets included. Used once, by one thread. */
final class BoundedJsonArray {
    /** A power of two, so that the buffer, which doubles, ends at the first such power that holds the limit. */
    private static final int FIRST_CAPACITY = 1 << 18;

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream(FIRST_CAPACITY);
    private final int maxBytes;

    BoundedJsonArray(int maxBytes) {
        this.maxBytes = maxBytes;
        bytes.write('[');
    }

    /** Appends the JSON text of an element. Returns false, and appends nothing, if it does not fit. */
    boolean offer(byte[] element) {
        boolean first = bytes.size() == 1;
        if (bytes.size() + (first ? 0 : 1) + element.length + 1 > maxBytes) {
            return false;
        }
        if (!first) {
            bytes.write(',');
        }
        bytes.writeBytes(element);
        return true;
    }

    /** Ends the array and returns its text. */
    byte[] finish() {
        bytes.write(']');
        return bytes.toByteArray();
    }
}
