package io.unibus.client.internal.queue.upkeep;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.ledger.QueueLedger;
import io.unibus.client.internal.queue.log.LedgerObserver;
import io.unibus.client.internal.queue.log.LiveLedger;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueBatch;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Stops following a busy queue that the program does not use, until its next use. A quiet queue is always followed: it costs little,
 * and may have no other member for its upkeep. Thread-safe.
 */
public final class QueueIdling implements LedgerObserver {
    private static final long IDLE_NANOS = Duration.ofMinutes(1).toNanos();

    /** The traffic since the last use from which a queue is busy. */
    private static final long BUSY_BYTES = 1 << 20;

    /** The bytes that a frame counts besides its length, for its signature. */
    private static final int FRAME_BYTES = 4 << 10;

    private final QueueLog log;
    private final LiveLedger live;
    private final BooleanSupplier isInUse;

    /** The open jobs of which the program has a handle. Their end must be seen, since the log may be trimmed before it asks. */
    @GuardedBy("live")
    private final Set<BinaryId> watched = new HashSet<>();

    @GuardedBy("live")
    private long traffic;

    @GuardedBy("live")
    private boolean wasPaused;

    @GuardedBy("live")
    private boolean isResuming;

    @GuardedBy("live")
    private long usedAt;

    /** True after the room has ended a pause, on a thread that must not take the monitor. */
    private final AtomicBoolean wasResumed = new AtomicBoolean();

    /** @param isInUse returns whether this client works, waits or writes */
    public QueueIdling(QueueLog log, BooleanSupplier isInUse) {
        this.log = log;
        this.live = log.live();
        this.isInUse = isInUse;
    }

    /** Notes a use by the program, which ends a pause. Returns whether the ledger has yet to catch up after one. Never blocks. */
    public boolean noteUse() {
        synchronized (live) {
            usedAt = live.clock().now();
            traffic = 0;
            if (wasPaused) {
                wasPaused = false;
                isResuming = true;
                live.outdate();
                log.host().resumeDelivery();
                log.reader().checkEnd();
            }
            return isResuming && !live.isClosed();
        }
    }

    /** Notes a use, and waits until the ledger is current. */
    public void awaitStart() {
        noteUse();
        if (!live.isCurrent()) {
            log.reader().awaitCurrent();
        }
    }

    /** Notes a use, and reads the ledger once it has all that the log has now. */
    public <T> T atEnd(Function<LedgerState, T> query) {
        noteUse();
        return log.atEnd(query);
    }

    public void watch(LedgerJob job) {
        synchronized (live) {
            if (job.isOpen()) {
                watched.add(job.id());
            }
        }
    }

    @Override
    public void applied(StoredFrame frame, Optional<QueueBatch> counted, QueueLedger.FrameEffect effect) {
        synchronized (live) {
            traffic += live.isListening() ? frame.bytes().length + FRAME_BYTES : 0;
            for (LedgerJob job : effect.ended()) {
                if (!job.isOpen()) {
                    watched.remove(job.id());
                }
            }
        }
    }

    @Override
    public void caughtUp() {
        synchronized (live) {
            isResuming = false;
            LedgerState state = live.state();
            watched.removeIf(id -> state.job(id).filter(LedgerJob::isOpen).isEmpty());
        }
    }

    @Override
    public void review() {
        synchronized (live) {
            if (wasResumed.getAndSet(false) || isInUse.getAsBoolean() || !watched.isEmpty()) {
                noteUse();
            } else if (traffic >= BUSY_BYTES && live.clock().now() - usedAt >= IDLE_NANOS) {
                traffic = 0;
                wasPaused |= log.host().pauseDelivery(this::resumed);
            }
        }
    }

    private void resumed() {
        wasResumed.set(true);
        log.reader().skipAhead();
        live.wake();
    }
}
