package io.unibus.gateway.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Limits the parts and replies that are held whole, from their first byte until they are written to the program. It refuses
 * instead of waiting, since half-read parts would wait for each other. Thread-safe.
 */
public final class PartBudget {
    /** The length up to which one is not counted, so that no member can keep small calls out. */
    private static final int FREE_BYTES = 8 << 10;

    /** The length up to which one may use half a budget more, which longer ones cannot take. */
    public static final int ORDINARY_BYTES = 1 << 20;

    /** On its way into JSON a part takes about eight times its length. The longest fits with the launcher's heap. */
    private static final long ALL_BYTES = Runtime.getRuntime().maxMemory() / 12;

    private static final long LEAST_PROGRAM_BYTES = Math.min(ALL_BYTES, 20L << 20);

    private final long mostBytes;

    private final HeapShare heap;

    @GuardedBy("this")
    private long heldBytes;

    PartBudget() {
        this(ALL_BYTES, new HeapShare(ALL_BYTES * 3 / 4));
    }

    private PartBudget(long mostBytes, HeapShare heap) {
        this.mostBytes = mostBytes;
        this.heap = heap;
    }

    PartBudget forProgram() {
        return new PartBudget(Math.max(LEAST_PROGRAM_BYTES, ALL_BYTES / 4), heap.another());
    }

    /** The share of one part or reply. */
    public final class Share {
        @GuardedBy("PartBudget.this")
        private int bytes;

        @GuardedBy("PartBudget.this")
        private boolean isReleased;

        /** Takes space for this length in all, or gives up all its space and returns false. */
        public boolean growTo(int length) {
            if (length <= FREE_BYTES) {
                return true;
            }
            synchronized (PartBudget.this) {
                long most = length <= ORDINARY_BYTES ? mostBytes + mostBytes / 2 : mostBytes;
                if (isReleased || heldBytes - bytes + length > most || !heap.fits((long) length - bytes)) {
                    release();
                    return false;
                }
                heldBytes += length - bytes;
                heap.add((long) length - bytes);
                bytes = length;
                return true;
            }
        }

        public void release() {
            synchronized (PartBudget.this) {
                heldBytes -= bytes;
                heap.add(-bytes);
                bytes = 0;
                isReleased = true;
            }
        }
    }

    public Share newShare() {
        return new Share();
    }
}
