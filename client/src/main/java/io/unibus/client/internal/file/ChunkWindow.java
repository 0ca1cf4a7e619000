package io.unibus.client.internal.file;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.internal.runtime.WindowBudget;
import java.time.Duration;

/** The number of chunks that a transfer moves at once. It grows on a long line, and shrinks on a slow one. Thread-safe. */
final class ChunkWindow implements AutoCloseable {
    private static final int USUAL = 4;
    private static final int MAX = 32;

    /** The memory of a chunk, as plaintext and encrypted. */
    private static final long BYTES_OF_A_CHUNK = 512 << 10;

    /** Below this time for a chunk, processors and disks limit the rate, and further connections would only cost. */
    private static final long FAR_NANOS = Duration.ofMillis(20).toNanos();

    private static final long TOLERATED_DELAY_NANOS = Duration.ofMillis(250).toNanos();

    /** After a chunk that took longer, one goes at a time, so that they do not time out together on a slow link. */
    private static final long SLOW_NANOS = Duration.ofSeconds(2).toNanos();

    private final WindowBudget budget;
    private final WindowBudget.Loan loan;

    @GuardedBy("this")
    private int size = 1;

    @GuardedBy("this")
    private long leastNanos = Long.MAX_VALUE;

    @GuardedBy("this")
    private boolean isClosed;

    ChunkWindow(WindowBudget budget) {
        this.budget = budget;
        this.loan = budget.lendTo(this);
    }

    synchronized int size() {
        return size;
    }

    /** Takes the time of a chunk. It includes the repetitions at a busy node. */
    synchronized void moved(long nanos) {
        leastNanos = Math.min(leastNanos, nanos);
        if (nanos >= SLOW_NANOS || isClosed) {
            resize(1);
        } else if (size < USUAL || leastNanos < FAR_NANOS) {
            resize(USUAL);
        } else if (nanos > 2 * leastNanos + TOLERATED_DELAY_NANOS || budget.isTight()) {
            resize(Math.max(USUAL, size - 1));
        } else if (nanos < 2 * leastNanos) {
            resize(Math.min(MAX, size + 1));
        }
    }

    private synchronized void resize(int next) {
        loan.set(Math.max(0, next - USUAL) * BYTES_OF_A_CHUNK);
        size = next;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        resize(1);
    }
}
