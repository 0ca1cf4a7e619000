package io.unibus.client.internal.runtime;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the bytes that the calls and files of a client hold beyond their usual windows. It also limits the growth
 * that its calls offer to their senders, since a server must queue all of that while the client is paused. Thread-safe.
 */
public final class WindowBudget {
    private static final long MAX_BYTES = 32 << 20;
    private static final int HEAP_SHARE = 8;

    /** A quarter of the 64 MiB at which a server drops a receiver. The rest is for the usual windows. */
    private static final long MAX_OFFERED_BYTES = 16 << 20;

    private final long limit = Math.min(MAX_BYTES, Runtime.getRuntime().maxMemory() / HEAP_SHARE);
    private final AtomicLong held = new AtomicLong();

    /** Keeps the open loans reachable, without which Java would not report their holders as dropped. */
    private final Set<Loan> loans = ConcurrentHashMap.newKeySet();

    private final ReferenceQueue<Object> abandoned = new ReferenceQueue<>();

    @GuardedBy("this")
    private final Map<Object, Long> offers = new WeakHashMap<>();

    /** The bytes of one holder. They are free again once a program has dropped that holder, even without reading or closing it. */
    public final class Loan extends WeakReference<Object> {
        private final AtomicLong bytes = new AtomicLong();

        private Loan(Object holder) {
            super(holder, abandoned);
        }

        public void set(long next) {
            held.addAndGet(next - bytes.getAndSet(next));
            if (next == 0) {
                loans.remove(this);
            } else {
                loans.add(this);
            }
        }
    }

    public Loan lendTo(Object holder) {
        return new Loan(holder);
    }

    /** Replaces the offer of a receiver, and returns the growth that it may offer: what is free, and at most an equal share. */
    public synchronized long offer(Object receiver, long wanted) {
        withdrawOffer(receiver);
        long ofOthers = offers.values().stream().mapToLong(Long::longValue).sum();
        long share = MAX_OFFERED_BYTES / (offers.size() + 1);
        long granted = Math.min(wanted, Math.min(share, MAX_OFFERED_BYTES - ofOthers));
        offers.put(receiver, granted);
        return granted;
    }

    public synchronized void withdrawOffer(Object receiver) {
        offers.remove(receiver);
    }

    /** Returns whether all must keep to their usual windows. The other half is for what is under way by then. */
    public boolean isTight() {
        while (abandoned.poll() instanceof Loan loan) {
            loan.set(0);
        }
        return held.get() >= limit / 2;
    }

    /** Returns whether a part beyond the usual window must be dropped. Its sender repeats it, as after any loss. */
    public boolean isFull() {
        return held.get() >= limit;
    }
}
