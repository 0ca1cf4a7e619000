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
    private static final long HEAP_SHARE = Runtime.getRuntime().maxMemory() / 12;

    private static final long PROGRAM_BYTES = 20L << 20;

    private final long mostBytes;

    @GuardedBy("this")
    private long heldBytes;

    PartBudget() {
        this(HEAP_SHARE);
    }

    private PartBudget(long mostBytes) {
        this.mostBytes = mostBytes;
    }

    /** Returns the budget of a program that shares the heap with others. */
    static PartBudget ofOneAmongMany() {
        return new PartBudget(Math.min(HEAP_SHARE, PROGRAM_BYTES));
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
                if (isReleased || heldBytes - bytes + length > most) {
                    release();
                    return false;
                }
                heldBytes += length - bytes;
                bytes = length;
                return true;
            }
        }

        public void release() {
            synchronized (PartBudget.this) {
                heldBytes -= bytes;
                bytes = 0;
                isReleased = true;
            }
        }
    }

    public Share newShare() {
        return new Share();
    }
}
