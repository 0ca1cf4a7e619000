package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.protocol.Endpoint;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;

/** The jobs of one service in the order in which they are taken, and its totals. */
public final class LedgerService {
    static final int WEIGHT = 1_024;

    private static final Comparator<LedgerJob> BY_AGE = Comparator.comparingLong(job -> job.order);
    private static final Comparator<LedgerJob> BY_DUE_TIME =
            Comparator.comparingLong(LedgerJob::due).thenComparing(BY_AGE);
    private static final Comparator<LedgerJob> BY_PRIORITY =
            Comparator.<LedgerJob>comparingInt(job -> -job.terms().priority()).thenComparing(BY_AGE);
    private static final Comparator<LedgerJob> BY_TOLERANCE =
            Comparator.<LedgerJob>comparingInt(job -> -job.tolerance).thenComparing(BY_AGE);

    /** The eligible jobs of one submitter. They are apart, so that a worker never passes the jobs that it does not allow. */
    private static final class Backlog {
        final NavigableSet<LedgerJob> delayed = new TreeSet<>(BY_DUE_TIME);
        final NavigableSet<LedgerJob> ready = new TreeSet<>(BY_PRIORITY);
        final NavigableSet<LedgerJob> suspects = new TreeSet<>(BY_TOLERANCE);

        NavigableSet<LedgerJob> setOf(LedgerJob job) {
            if (job.tolerance > 0) {
                return suspects;
            }
            return job.isReady ? ready : delayed;
        }

        void markReady(long now) {
            while (!delayed.isEmpty() && delayed.first().due <= now) {
                LedgerJob job = delayed.first();
                delayed.remove(job);
                job.isReady = true;
                ready.add(job);
            }
        }
    }

    private final Map<Endpoint, Backlog> backlogs = new HashMap<>();

    /** The open jobs of each group. Only the first is eligible. */
    private final Map<String, NavigableSet<LedgerJob>> groups = new HashMap<>();

    final RateWindow rate = new RateWindow();
    int jobs;
    long doneTotal;
    long failedTotal;
    long cancelledTotal;
    long lastEnded;

    /** Adds an open job, which is younger than all others. */
    void open(LedgerJob job) {
        String name = job.terms().group();
        boolean isFirst = !groups.containsKey(name);
        if (!name.isEmpty()) {
            groups.computeIfAbsent(name, first -> new TreeSet<>(BY_AGE)).add(job);
        }
        if (isFirst) {
            offer(job);
        }
    }

    /** Lets takes see an eligible job, if it waits. */
    void offer(LedgerJob job) {
        if (job.status == LedgerJob.Status.WAITING) {
            backlogOf(job).setOf(job).add(job);
        }
    }

    /** Makes a waiting job due at once. */
    void wake(LedgerJob job) {
        boolean isEligible = backlogOf(job).setOf(job).remove(job);
        job.waitFor(0);
        if (isEligible) {
            offer(job);
        }
    }

    /** Returns whether a job waits, and no other one of its group is ahead of it. */
    public boolean offers(LedgerJob job) {
        Backlog backlog = backlogs.get(job.source().submitter());
        return backlog != null && backlog.setOf(job).contains(job);
    }

    /** Returns the first job of an open job's group, unless that is the job itself. */
    public Optional<LedgerJob> aheadOf(LedgerJob job) {
        return Optional.ofNullable(groups.get(job.terms().group()))
                .map(NavigableSet::first)
                .filter(first -> !first.equals(job));
    }

    /** Returns the time from which on its rate limit lets a take get a job. */
    public long rateOpensAt(QueueRecord.Take take, long now) {
        return rate.opensAt(take, now);
    }

    /** Returns whether any start still counts for a rate limit. */
    public boolean countsStartsAt(long now) {
        return rate.lastEnd() > now;
    }

    /** Returns the number of jobs that takes see, also those that are not due yet. */
    int offered() {
        return backlogs.values().stream()
                .mapToInt(backlog -> backlog.delayed.size() + backlog.ready.size() + backlog.suspects.size())
                .sum();
    }

    /** Removes a job that is about to end, which makes the next one of its group eligible. */
    void close(LedgerJob job) {
        backlogOf(job).setOf(job).remove(job);
        NavigableSet<LedgerJob> group = groups.get(job.terms().group());
        if (group != null) {
            group.remove(job);
            if (group.isEmpty()) {
                groups.remove(job.terms().group());
            } else {
                offer(group.first());
            }
        }
    }

    /** Returns the time from which its age counts once it has no jobs. It stays until its rate entries have ended. */
    long idleSince(long maxAge) {
        return Math.max(lastEnded, rate.lastEnd() - maxAge);
    }

    private Backlog backlogOf(LedgerJob job) {
        return backlogs.computeIfAbsent(job.source().submitter(), first -> new Backlog());
    }

    private List<Backlog> allowedBy(QueueRecord.Take take) {
        List<Backlog> allowed = new ArrayList<>();
        backlogs.forEach((submitter, backlog) -> {
            if (take.allows(submitter)) {
                allowed.add(backlog);
            }
        });
        return allowed;
    }

    /** Gives jobs to a writer, and returns their ids. */
    List<BinaryId> take(QueueRecord.Take take, LedgerWriter writer, long now) {
        List<Backlog> allowed = allowedBy(take);
        allowed.forEach(backlog -> backlog.markReady(now));
        List<BinaryId> taken = new ArrayList<>();
        for (long left = rate.allowance(take, now); left > 0 && !writer.isReserved(); left--) {
            LedgerJob job = next(allowed, writer).orElse(null);
            if (job == null) {
                break;
            }
            backlogOf(job).setOf(job).remove(job);
            job.status = LedgerJob.Status.RUNNING;
            job.worker = Optional.of(writer.id());
            job.hasStepped = false;
            job.attempts++;
            job.token++;
            writer.hold(job);
            taken.add(job.id());
        }
        rate.add(take, taken.size(), now);
        return taken;
    }

    private static Optional<LedgerJob> next(List<Backlog> allowed, LedgerWriter writer) {
        return first(allowed, backlog -> backlog.suspects, BY_TOLERANCE)
                .filter(writer::tolerates)
                .or(() -> first(allowed, backlog -> backlog.ready, BY_PRIORITY));
    }

    private static Optional<LedgerJob> first(
            List<Backlog> allowed, Function<Backlog, NavigableSet<LedgerJob>> kind, Comparator<LedgerJob> order) {
        LedgerJob best = null;
        for (Backlog backlog : allowed) {
            NavigableSet<LedgerJob> jobs = kind.apply(backlog);
            if (!jobs.isEmpty() && (best == null || order.compare(jobs.first(), best) < 0)) {
                best = jobs.first();
            }
        }
        return Optional.ofNullable(best);
    }

    /** Returns the time from which on a take would get a job; {@link Long#MAX_VALUE} if time alone does not bring one. */
    public long nextStart(QueueRecord.Take take, LedgerWriter writer, long now) {
        if (writer.isReserved()) {
            return Long.MAX_VALUE;
        }
        List<Backlog> allowed = allowedBy(take);
        long due = next(allowed, writer).isPresent()
                ? 0
                : first(allowed, backlog -> backlog.delayed, BY_DUE_TIME)
                        .map(LedgerJob::due)
                        .orElse(Long.MAX_VALUE);
        return Math.max(due, rate.opensAt(take, now));
    }

    /** Returns the number of ready jobs that a take allows. */
    public int readyFor(QueueRecord.Take take) {
        return allowedBy(take).stream()
                .mapToInt(backlog -> backlog.ready.size() + backlog.suspects.size())
                .sum();
    }

    /** Returns the ready jobs of a submitter in the order in which they will be taken. */
    public Iterable<LedgerJob> readyOf(Endpoint submitter) {
        Backlog backlog = backlogs.get(submitter);
        return backlog == null ? List.of() : Collections.unmodifiableSet(backlog.ready);
    }

    public long doneTotal() {
        return doneTotal;
    }

    public long failedTotal() {
        return failedTotal;
    }

    public long cancelledTotal() {
        return cancelledTotal;
    }
}
