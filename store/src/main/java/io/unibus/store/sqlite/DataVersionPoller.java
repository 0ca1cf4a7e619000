package io.unibus.store.sqlite;

import io.unibus.store.AccessListener;
import io.unibus.store.errors.StoreException;
import io.unibus.store.errors.StoreMigratedException;
import io.unibus.store.thread.DaemonThreads;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls for commits of other processes, in a thread of its own, by {@link TransactionWriter#mayHaveForeignCommits}.
 * Tells the access listener when there may be some, and also while polls fail. The same thread reports new changes to
 * change listeners and runs regular checkpoints of the write-ahead log. Thread-safe; closed by the store.
 */
final class DataVersionPoller implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DataVersionPoller.class);
    private static final Duration INTERVAL = Duration.ofMillis(200);
    private static final Duration INTERVAL_WHILE_FAILING = Duration.ofSeconds(1);
    /** The longest wait of a poll for a lock. Together with the interval, it stays well below a second. */
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(300);

    private static final Duration CHECKPOINT_INTERVAL = Duration.ofSeconds(30);
    /** The longest time for which a checkpoint may delay writes while it waits for readers. */
    private static final Duration CHECKPOINT_TIMEOUT = Duration.ofMillis(50);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final TransactionWriter writer;
    private final AccessListener listener;
    private final ChangeTail tail;
    private final Runnable eachSecond;
    private final Semaphore wakes = new Semaphore(0);
    private final AtomicBoolean written = new AtomicBoolean();
    private volatile boolean closed;
    private @Nullable Thread thread;
    // The following fields belong to the polling thread.
    private boolean pollFails;
    private boolean tailFails;
    private boolean checkpointFails;
    private boolean fileIsMarked;

    DataVersionPoller(TransactionWriter writer, AccessListener listener, ChangeTail tail, Runnable eachSecond) {
        this.writer = writer;
        this.listener = listener;
        this.tail = tail;
        this.eachSecond = eachSecond;
    }

    /** Starts the thread, unless it was started already. */
    synchronized void start() {
        if (thread == null && !closed) {
            Thread started = DaemonThreads.create("unibus-data-version", this::run);
            started.start();
            thread = started;
        }
    }

    /** Reports changes of this process with the next poll, so that one report serves many writes. */
    void written() {
        written.set(true);
    }

    /** Reports changes now instead of with the next poll. */
    void wake() {
        if (wakes.availablePermits() == 0) {
            wakes.release();
        }
    }

    /** Ends the thread after all earlier changes were reported. */
    @Override
    public void close() {
        closed = true;
        wake();
        Thread running = running();
        if (running != null && running != Thread.currentThread()) {
            join(running);
        }
    }

    private synchronized @Nullable Thread running() {
        return thread;
    }

    private static void join(Thread running) {
        try {
            running.join(CLOSE_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        LockDeadline next = LockDeadline.in(Duration.ZERO);
        LockDeadline checkpoint = next;
        LockDeadline second = next;
        boolean hasNews = true;
        try {
            while (true) {
                boolean last = closed;
                if (next.hasPassed()) {
                    hasNews |= written.getAndSet(false);
                    hasNews |= poll();
                    next = LockDeadline.in(pollFails || tailFails ? INTERVAL_WHILE_FAILING : INTERVAL);
                }
                hasNews = (hasNews || last) && !reportNew();
                if (last) {
                    return;
                }
                if (second.hasPassed()) {
                    eachSecond.run();
                    second = LockDeadline.in(Duration.ofSeconds(1));
                }
                if (checkpoint.hasPassed()) {
                    checkpoint();
                    checkpoint = LockDeadline.in(CHECKPOINT_INTERVAL);
                }
                hasNews |= wakes.tryAcquire(next.left().toNanos(), TimeUnit.NANOSECONDS);
                hasNews |= wakes.drainPermits() > 0;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void checkpoint() {
        try {
            if (!fileIsMarked) {
                writer.confirm(); // makes the file differ from all copies that were made before this start
                fileIsMarked = true;
            }
            writer.checkpoint(CHECKPOINT_TIMEOUT);
            checkpointFails = false;
        } catch (StoreMigratedException e) {
            LOG.debug("the store was migrated, and its file stays as it is", e);
        } catch (RuntimeException e) {
            logFirst(checkpointFails, e);
            checkpointFails = true;
        }
    }

    private boolean poll() {
        boolean changed = true;
        try {
            changed = writer.mayHaveForeignCommits(POLL_TIMEOUT);
            pollFails = false;
        } catch (RuntimeException e) {
            logFirst(pollFails, e);
            pollFails = true;
        }
        if (changed) {
            listener.anyAccessMayHaveChanged();
        }
        return changed;
    }

    /** Reports new changes. Returns false if that failed. */
    private boolean reportNew() {
        try {
            tail.reportNew();
            tailFails = false;
            return true;
        } catch (RuntimeException e) {
            logFirst(tailFails, e);
            tailFails = true;
            return false;
        }
    }

    private static void logFirst(boolean failedBefore, RuntimeException failure) {
        if (failedBefore) {
            return;
        }
        if (failure instanceof StoreException) {
            LOG.warn("the store cannot be polled for changes; retrying: {}", failure.getMessage());
        } else {
            LOG.warn("the store cannot be polled for changes; retrying", failure);
        }
    }
}
