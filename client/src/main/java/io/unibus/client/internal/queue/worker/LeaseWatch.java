package io.unibus.client.internal.queue.worker;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.internal.job.LeaseClock;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerWriter;
import io.unibus.client.internal.queue.log.LedgerObserver;
import io.unibus.client.internal.queue.log.LiveLedger;
import io.unibus.client.internal.queue.log.PendingWrite;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.log.QueueWriter;
import io.unibus.client.internal.queue.record.QueueRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Evicts the jobs of workers that have been silent for a lease. After half a lease it writes a batch of its own, and then waits
 * for another third. So a log that takes no frames, as during an election, costs no worker its job. Thread-safe.
 */
public final class LeaseWatch implements LedgerObserver {
    private static final long INTERVAL = Duration.ofMillis(250).toNanos();

    private static final class Silence {
        final long since;
        long probedAt = LeaseClock.NEVER;
        Optional<PendingWrite> eviction = Optional.empty();

        Silence(long since) {
            this.since = since;
        }
    }

    private final LiveLedger live;
    private final QueueWriter writer;
    private final Predicate<LedgerJob> cares;

    /** The silences, by the record that would end them. */
    @GuardedBy("live")
    private Map<QueueRecord.Evict, Silence> silences = Map.of();

    @GuardedBy("live")
    private long lookAt;

    /** @param cares tells the jobs that this client works on or waits for */
    public LeaseWatch(QueueLog log, Predicate<LedgerJob> cares) {
        this.live = log.live();
        this.writer = log.writer();
        this.cares = cares;
    }

    @Override
    public void review() {
        synchronized (live) {
            if (!live.isListening() || !live.clock().isDue(lookAt)) {
                return;
            }
            long now = live.clock().now();
            Map<QueueRecord.Evict, Silence> watched = new HashMap<>();
            for (LedgerWriter holder : live.state().writers()) {
                for (LedgerJob job : holder.held()) {
                    if (!holder.id().equals(writer.id()) && cares.test(job)) {
                        QueueRecord.Evict eviction = new QueueRecord.Evict(job.id(), job.token(), holder.lastBatch());
                        watched.put(eviction, watch(eviction, job.terms().leaseNanos(), now));
                    }
                }
            }
            silences = watched;
            lookAt = now + INTERVAL;
            if (!watched.isEmpty() && live.clock().isDue(lookAt)) {
                live.wake();
            }
        }
    }

    @GuardedBy("live")
    private Silence watch(QueueRecord.Evict eviction, long lease, long now) {
        Silence silence = silences.get(eviction);
        if (silence == null || silence.since < live.listeningSince()) {
            return new Silence(now);
        }
        long half = silence.since + lease / 2;
        if (writer.renewedAt() >= half) {
            silence.probedAt = Math.min(silence.probedAt, now);
            if (now >= Math.max(silence.since + lease, silence.probedAt + lease / 3)
                    && silence.eviction.map(PendingWrite::isOver).orElse(true)) {
                silence.eviction = Optional.of(writer.write(eviction));
            }
        } else if (now >= half) {
            writer.renew();
        }
        return silence;
    }
}
