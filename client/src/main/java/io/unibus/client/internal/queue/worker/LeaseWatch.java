package io.unibus.client.internal.queue.worker;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerWriter;
import io.unibus.client.internal.queue.ledger.QueueLedger;
import io.unibus.client.internal.queue.log.LeaseClock;
import io.unibus.client.internal.queue.log.LedgerObserver;
import io.unibus.client.internal.queue.log.LiveLedger;
import io.unibus.client.internal.queue.log.PendingWrite;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.log.QueueMembers;
import io.unibus.client.internal.queue.log.QueueWriter;
import io.unibus.client.internal.queue.record.JobTerms;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.WriterId;
import io.unibus.protocol.internal.queue.StoredCheckpoint;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Evicts the jobs of workers that have been silent for a lease. After half a lease it writes a batch of its own, and then waits
 * for another third. So a log that takes no frames, as during an election, costs no worker its job. A silence that began before
 * this client listened counts as far as {@link LoggedSilences} shows it. Thread-safe.
 */
public final class LeaseWatch implements LedgerObserver {
    private static final long INTERVAL = Duration.ofMillis(250).toNanos();

    /** The waits after this client's own batch, in which a worker can return from an outage that the log does not show. */
    private static final long GRACE_AT_START = Duration.ofSeconds(5).toNanos();

    private static final long GRACE_AFTER_OUTAGE = Duration.ofSeconds(30).toNanos();

    private static final class Silence {
        final long since;
        long probedAt = LeaseClock.NEVER;
        long overdueAt = LeaseClock.NEVER;
        long confirmedAt = LeaseClock.NEVER;
        Optional<PendingWrite> eviction = Optional.empty();

        Silence(long since) {
            this.since = since;
        }
    }

    private final LiveLedger live;
    private final QueueWriter writer;
    private final QueueMembers members;
    private final Predicate<LedgerJob> cares;
    private final InstantSource wallClock;

    @GuardedBy("live")
    private final LoggedSilences logged = new LoggedSilences();

    @GuardedBy("live")
    private long firstListenedAt = LeaseClock.NEVER;

    /** The silences, by the record that would end them. */
    @GuardedBy("live")
    private Map<QueueRecord.Evict, Silence> silences = Map.of();

    @GuardedBy("live")
    private long lookAt;

    /** @param cares tells the jobs that this client works on or waits for */
    public LeaseWatch(QueueLog log, Predicate<LedgerJob> cares) {
        this.live = log.live();
        this.writer = log.writer();
        this.members = log.members();
        this.cares = cares;
        this.wallClock = log.host().runtime();
    }

    @Override
    public void replaced(Optional<StoredCheckpoint> origin, List<StoredCheckpoint> unreadable) {
        synchronized (live) {
            logged.clear();
        }
    }

    @Override
    public void applied(StoredFrame frame, Optional<QueueBatch> counted, QueueLedger.FrameEffect effect) {
        synchronized (live) {
            if (counted.isPresent()) {
                logged.counted(frame, counted.get(), live.state(), live.clock().now());
            }
        }
    }

    @Override
    public void review() {
        synchronized (live) {
            if (!live.isListening() || !live.clock().isDue(lookAt)) {
                return;
            }
            long now = live.clock().now();
            firstListenedAt = Math.min(firstListenedAt, live.listeningSince());
            Map<QueueRecord.Evict, Silence> watched = new HashMap<>();
            for (LedgerWriter holder : live.state().writers()) {
                for (LedgerJob job : holder.held()) {
                    if (!holder.id().equals(writer.id()) && cares.test(job)) {
                        // The batches of a holder that has lost its right renew no lease.
                        boolean renews = members.rightsOf(
                                        holder.id().sender(), live.state().link())
                                .mayServe(job.terms().service());
                        QueueRecord.Evict eviction =
                                new QueueRecord.Evict(job.id(), job.token(), renews ? holder.lastBatch() : 0);
                        watched.put(eviction, watch(holder.id(), eviction, job.terms(), now));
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
    private Silence watch(WriterId holder, QueueRecord.Evict eviction, JobTerms terms, long now) {
        Silence silence = silences.get(eviction);
        if (silence == null || silence.since < live.listeningSince()) {
            return new Silence(now);
        }
        if ((hasLapsed(silence, terms.leaseNanos(), now) || hasLapsedInLog(silence, holder, terms, now))
                && silence.eviction.map(PendingWrite::isOver).orElse(true)) {
            silence.eviction = Optional.of(writer.write(eviction));
        }
        return silence;
    }

    private boolean hasLapsed(Silence silence, long lease, long now) {
        long half = silence.since + lease / 2;
        if (now < half || !hasWrittenSince(half)) {
            return false;
        }
        silence.probedAt = Math.min(silence.probedAt, now);
        return now >= Math.max(silence.since + lease, silence.probedAt + lease / 3);
    }

    @GuardedBy("live")
    private boolean hasLapsedInLog(Silence silence, WriterId holder, JobTerms terms, long now) {
        if (logged.readAt(holder) > live.listeningSince()
                || !logged.seemsOverdue(holder, terms.leaseMillis(), wallClock.millis())) {
            return false;
        }
        silence.overdueAt = Math.min(silence.overdueAt, now);
        if (!hasWrittenSince(silence.overdueAt)) {
            return false;
        }
        silence.confirmedAt = Math.min(silence.confirmedAt, now);
        long grace = live.listeningSince() == firstListenedAt
                ? Math.min(terms.leaseNanos() / 3, GRACE_AT_START)
                : GRACE_AFTER_OUTAGE;
        return now >= silence.confirmedAt + grace && logged.hasLapsed(holder, terms.leaseMillis(), now);
    }

    /** Returns whether the log has taken a batch that this client began after a time. If not, has one written. */
    private boolean hasWrittenSince(long time) {
        if (writer.renewedAt() < time) {
            writer.renew();
            return false;
        }
        return true;
    }
}
