package io.unibus.client.internal.queue.log;

import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.QueueSpace;
import io.unibus.client.internal.queue.record.QueueShares;
import java.time.Duration;

/**
 * Decides up to which size records that pin their frame may share it. One job that stays keeps its whole frame, so frames shrink as their
 * space fills. Guarded by the {@link LiveLedger}.
 */
final class FrameSizes {
    static final int LARGEST = 64 << 10;

    private static final long COUNT_INTERVAL = Duration.ofSeconds(1).toNanos();

    private final LiveLedger live;

    /** The charge of the frames without steps at the last count. All growth since then is put down to steps. */
    private long backlog;

    private long countAt;

    FrameSizes(LiveLedger live) {
        this.live = live;
    }

    int forJobs() {
        return sizeAt(live.state().space().fullness());
    }

    /** Counts only how far steps fill the space that a backlog leaves. Otherwise the backlog would slow the workers that drain it. */
    int forSteps() {
        if (forJobs() == sizeAt(0)) {
            return sizeAt(0);
        }
        QueueSpace space = live.state().space();
        if (live.clock().now() >= countAt) {
            countAt = live.clock().now() + COUNT_INTERVAL;
            backlog = space.charge()
                    - space.chargeOfAll(live.state().jobs().stream()
                            .filter(job -> job.stepCount() > 0)
                            .flatMap(job -> job.steps().stream().map(LedgerJob.Step::value)));
        }
        long left = Math.max(1, budget() * QueueShares.FIRST_STEP / QueueShares.WHOLE - backlog);
        return Math.max(forJobs(), sizeAt((double) Math.max(0, space.charge() - backlog) / left));
    }

    private int sizeAt(double fullness) {
        int quarters = (int) Math.min(2, 4 * fullness);
        return (int) Math.min(LARGEST >> (2 * quarters), budget() / 256);
    }

    private long budget() {
        return live.state().sizes().budget();
    }
}
