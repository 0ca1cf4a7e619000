package io.unibus.gateway.session;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The bytes that a gateway holds for one program. Each program has limits of its own, but the heap cannot take the sum of all.
 * So when all hold too much together, those that hold much get no more. Thread-safe.
 */
final class HeapShare {
    /** The bytes that a program may always hold. */
    private static final long GRANTED_BYTES = 1 << 20;

    private final long mostOfAll;
    private final AtomicLong all;
    private final AtomicLong own = new AtomicLong();

    HeapShare(long mostOfAll) {
        this(mostOfAll, new AtomicLong());
    }

    private HeapShare(long mostOfAll, AtomicLong all) {
        this.mostOfAll = mostOfAll;
        this.all = all;
    }

    /** Returns the share of a further program in the same heap. */
    HeapShare another() {
        return new HeapShare(mostOfAll, all);
    }

    void add(long bytes) {
        own.addAndGet(bytes);
        all.addAndGet(bytes);
    }

    /** Returns whether the program may hold more. It counts only the others, so a program that is alone meets its own limits. */
    boolean fits(long bytes) {
        long held = own.get();
        return held + bytes <= GRANTED_BYTES || all.get() - held <= mostOfAll;
    }
}
