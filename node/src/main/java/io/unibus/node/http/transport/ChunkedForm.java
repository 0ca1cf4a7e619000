package io.unibus.node.http.transport;

import java.nio.ByteBuffer;

/**
 * Checks the syntax of one chunked body (RFC 9112, section 7.1) as its bytes arrive. Stricter than the RFC: no chunk
 * extensions and no trailers, which clients do not need here and HTTP implementations parse differently. Used by one
 * thread.
 */
final class ChunkedForm {
    private static final int MAX_DIGITS = 8;

    private Part next = Part.SIZE;
    private int digits;
    private long size;
    private boolean last;

    private enum Part {
        SIZE,
        SIZE_LF,
        DATA,
        DATA_CR,
        DATA_LF,
        END
    }

    /**
     * Returns whether the body is well-formed up to the end of these bytes. Bytes after the end of the body are
     * ignored.
     */
    boolean accepts(ByteBuffer bytes) {
        while (bytes.hasRemaining() && next != Part.END) {
            if (next == Part.DATA) {
                skipData(bytes);
            } else if (!accepts(bytes.get())) {
                return false;
            }
        }
        return true;
    }

    private void skipData(ByteBuffer bytes) {
        int count = (int) Math.min(size, bytes.remaining());
        bytes.position(bytes.position() + count);
        size -= count;
        if (size == 0) {
            next = Part.DATA_CR;
        }
    }

    private boolean accepts(byte character) {
        return switch (next) {
            case SIZE -> character == '\r' ? acceptEndOfSize() : acceptDigit(character);
            case SIZE_LF -> character == '\n' && expect(last ? Part.DATA_CR : Part.DATA);
            case DATA_CR -> character == '\r' && expect(Part.DATA_LF);
            case DATA_LF -> character == '\n' && expect(last ? Part.END : Part.SIZE);
            case DATA, END -> throw new IllegalStateException(next.name());
        };
    }

    private boolean acceptDigit(byte character) {
        int value = Character.digit(character, 16);
        size = size * 16 + value;
        digits++;
        return value >= 0 && digits <= MAX_DIGITS;
    }

    private boolean acceptEndOfSize() {
        last = size == 0;
        return digits > 0 && expect(Part.SIZE_LF);
    }

    private boolean expect(Part part) {
        next = part;
        digits = 0;
        return true;
    }
}
