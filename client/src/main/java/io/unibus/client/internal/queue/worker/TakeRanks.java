package io.unibus.client.internal.queue.worker;

import io.unibus.client.internal.queue.log.LeaseClock;
import io.unibus.client.internal.queue.record.WriterId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The order in which the workers of a service take new jobs: the one with the most free slots first. It only spares takes that
 * would get nothing, so the workers need not agree on it. Not thread-safe.
 */
final class TakeRanks {
    private static final long MIN_STEP = Duration.ofMillis(20).toNanos();

    /** Bounds the wait for a worker that has died, also after a batch that has met an outage. */
    private static final long MAX_STEP = Duration.ofMillis(750).toNanos();

    private static final int MAX_WORKERS = 256;

    private final WriterId self;
    private final LeaseClock clock;

    /** The slots that each worker had left after its last take, in the order of those takes. */
    private final Map<WriterId, Integer> free = new LinkedHashMap<>();

    private long waitingSince = LeaseClock.NEVER;

    /** The time from the last job to its take. By it, a worker that writes nothing learns of a slower line. */
    private long lastWait;

    /** The time until which this worker lets all others go first. */
    private long lastUntil = Long.MIN_VALUE;

    TakeRanks(WriterId self, LeaseClock clock) {
        this.self = self;
        this.clock = clock;
    }

    void took(WriterId worker, int taken, int slots) {
        free.remove(worker);
        if (taken < slots && free.size() < MAX_WORKERS) {
            free.put(worker, slots - taken);
        }
        if (taken > 0) {
            lastWait = waitingSince == LeaseClock.NEVER || worker.equals(self) ? 0 : clock.now() - waitingSince;
            stopWaiting();
        }
    }

    /** Lets each other worker with a free slot take first, for a time. */
    void goLastFor(Duration time) {
        lastUntil = Math.max(lastUntil, clock.now() + time.toNanos());
    }

    void stopWaiting() {
        waitingSince = LeaseClock.NEVER;
    }

    /**
     * Returns whether this worker should take now. Workers that let their turn pass lose their rank.
     *
     * @param batchNanos the time after which the take of a worker as far away as this one would be seen
     */
    boolean isTurn(int ownSlots, int readyJobs, long batchNanos) {
        List<WriterId> ahead = new ArrayList<>();
        int slotsAhead = 0;
        boolean isBeforeSelf = true;
        boolean goesLast = clock.now() < lastUntil;
        for (Map.Entry<WriterId, Integer> other : free.entrySet()) {
            if (other.getKey().equals(self)) {
                isBeforeSelf = false;
            } else if (goesLast || other.getValue() > ownSlots || (other.getValue() == ownSlots && isBeforeSelf)) {
                ahead.add(other.getKey());
                slotsAhead += other.getValue();
            }
        }
        if (readyJobs > slotsAhead || !free.containsKey(self)) {
            return true;
        }
        waitingSince = Math.min(waitingSince, clock.now());
        long wait = waitBehind(ahead.size(), Math.max(batchNanos, lastWait));
        boolean isTurn =
                clock.isDue(waitingSince + (goesLast ? 3 * wait : wait)); // the others may be waiting for this one
        if (isTurn) {
            ahead.forEach(free::remove);
        }
        return isTurn;
    }

    private static long waitBehind(int workers, long takeNanos) {
        // Each further rank has twice as many workers.
        int rank = Integer.SIZE - Integer.numberOfLeadingZeros(workers);
        long step = Math.min(MAX_STEP, takeNanos * 3 / 2);
        // The second part grows steeply, so that a sudden delay makes only the first few take.
        return rank * step + Math.min(MAX_STEP, MIN_STEP * workers * workers);
    }
}
