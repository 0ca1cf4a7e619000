package io.unibus.client.internal.queue.upkeep;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.queue.ledger.QueueLedger;
import io.unibus.client.internal.queue.log.CheckpointKeeper;
import io.unibus.client.internal.queue.log.LedgerObserver;
import io.unibus.client.internal.queue.log.LiveLedger;
import io.unibus.client.internal.queue.log.PendingWrite;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.protocol.internal.queue.StoredCheckpoint;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Does what only time demands: it looks for frames that the bus has not delivered, and has old jobs dropped. Thread-safe. */
public final class QueueUpkeep implements LedgerObserver {
    private static final long INTERVAL = Duration.ofSeconds(10).toNanos();

    /** The least time between two cuts that only free files. */
    private static final long FILE_SWEEP_MILLIS = 60_000;

    private static final long CLOCK_INTERVAL = Duration.ofSeconds(1).toNanos();

    /** The number of questions for the time after which a warning is logged. */
    private static final int PATIENCE = 10;

    private final QueueLog log;
    private final LiveLedger live;
    private final CheckpointKeeper keeper;
    private final BooleanSupplier isInUse;

    @GuardedBy("live")
    private long checkAt = INTERVAL;

    @GuardedBy("live")
    private long askAt;

    @GuardedBy("live")
    private int questions;

    /** The time at which the first frame after the last cut was stored. The node drops old frames only up to a cut. */
    @GuardedBy("live")
    private long uncutSince = Long.MAX_VALUE;

    @GuardedBy("live")
    private Optional<PendingWrite> sweep = Optional.empty();

    /** @param isInUse returns whether this client works or waits */
    public QueueUpkeep(QueueLog log, CheckpointKeeper keeper, BooleanSupplier isInUse) {
        this.log = log;
        this.live = log.live();
        this.keeper = keeper;
        this.isInUse = isInUse;
    }

    @Override
    public void replaced(Optional<StoredCheckpoint> origin, List<StoredCheckpoint> unreadable) {
        synchronized (live) {
            uncutSince = Long.MAX_VALUE;
        }
    }

    @Override
    public void applied(StoredFrame frame, Optional<QueueBatch> counted, QueueLedger.FrameEffect effect) {
        synchronized (live) {
            uncutSince = effect.cut().isPresent()
                    ? Long.MAX_VALUE
                    : Math.min(
                            uncutSince,
                            Math.min(
                                    frame.storedAt().toEpochMilli(),
                                    log.host().runtime().millis()));
        }
    }

    @Override
    public void caughtUp() {
        sweepIfDue();
    }

    @Override
    public void review() {
        synchronized (live) {
            // The records of a removed member count until a batch names the link that removed it.
            if (live.isListening()
                    && live.state().link()
                            < log.host().epochs().sealingState().head().number()
                    && isInUse.getAsBoolean()) {
                log.writer().renew();
            }
            settleClock();
            while (live.clock().isDue(checkAt)) {
                checkAt = live.clock().now() + INTERVAL;
                if (isInUse.getAsBoolean()) {
                    log.reader().probeEnd();
                    keeper.check();
                }
                if (live.isListening()) {
                    sweepIfDue();
                }
            }
        }
    }

    /** Asks a node until an answer has settled the clock. The alarm then lets takes and ticks go on. */
    @GuardedBy("live")
    private void settleClock() {
        if (log.host().knowsTime() || !isInUse.getAsBoolean()) {
            questions = 0;
            return;
        }
        while (live.clock().isDue(askAt)) {
            askAt = live.clock().now() + CLOCK_INTERVAL;
            log.reader().probeEnd();
            if (++questions == PATIENCE) {
                ClientLog.warn("no node confirms the time of this host, so it starts no job: compare their clocks");
            }
        }
    }

    /** Sweeps a tenth of the age late, so that one sweep and its checkpoint serve many jobs. */
    private void sweepIfDue() {
        long now = log.host().runtime().millis();
        long age = log.host().policy().maxAge().toMillis();
        if (!log.host().knowsTime() || log.host().runtime().clock().recentLeap().toMillis() > age / 10) {
            return;
        }
        synchronized (live) {
            boolean isDue = uncutSince < now - age / 4
                    || live.state().oldestEnd().orElse(now) < now - age - age / 10
                    || (uncutSince < now - FILE_SWEEP_MILLIS && log.files().hasUnneeded());
            if (isDue
                    && log.host().keepsLedger()
                    && sweep.map(PendingWrite::isOver).orElse(true)) {
                sweep = Optional.of(log.writer().write(new QueueRecord.Sweep()));
            }
        }
    }
}
