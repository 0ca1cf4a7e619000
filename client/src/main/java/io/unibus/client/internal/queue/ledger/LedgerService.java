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

    static final int RATE_RESOLUTION = 64;

    private final Map<Endpoint, SubmitterBacklog> backlogs = new HashMap<>();

    /** The open jobs of each group. Only the first is eligible. */
    private final Map<String, NavigableSet<LedgerJob>> groups = new HashMap<>();

    final RateWindow rate = new RateWindow(RATE_RESOLUTION);
    final ServiceTenants tenants;
    Optional<ServicePause> pause = Optional.empty();
    int jobs;
    long doneTotal;
    long failedTotal;
    long cancelledTotal;
    long lastEnded;

    LedgerService(QueueSpace space) {
        this.tenants = new ServiceTenants(space);
    }

    /** Adds an open job, which is younger than all others of its group. */
    void open(LedgerJob job) {
        String name = job.terms().group();
        boolean isFirst = !groups.containsKey(name);
        if (!name.isEmpty()) {
            groups.computeIfAbsent(name, first -> new TreeSet<>(SubmitterBacklog.BY_AGE))
                    .add(job);
        }
        tenants.setBusy(job, job.status == LedgerJob.Status.RUNNING);
        if (isFirst) {
            offer(job);
        }
    }

    /** Lets takes see an eligible job, if it waits. */
    void offer(LedgerJob job) {
        if (job.status == LedgerJob.Status.WAITING) {
            tenants.setBusy(job, job.isSuspect());
            backlogOf(job).add(job, tenants.of(job));
        }
    }

    /** Makes a waiting job due at once. */
    void wake(LedgerJob job) {
        boolean isEligible = withdraw(job);
        job.waitFor(0);
        if (isEligible) {
            offer(job);
        }
    }

    /** Returns whether a job waits, and no other one of its group is ahead of it. */
    public boolean offers(LedgerJob job) {
        SubmitterBacklog backlog = backlogs.get(job.source().submitter());
        return backlog != null && job.status == LedgerJob.Status.WAITING && backlog.contains(job, tenants.of(job));
    }

    /** Returns the first job of an open job's group, unless that is the job itself. */
    public Optional<LedgerJob> aheadOf(LedgerJob job) {
        return Optional.ofNullable(groups.get(job.terms().group()))
                .map(NavigableSet::first)
                .filter(first -> !first.equals(job));
    }

    /** Returns the youngest open job of a group. */
    Optional<LedgerJob> lastOf(String group) {
        return Optional.ofNullable(groups.get(group)).map(NavigableSet::last);
    }

    /** Returns the time from which on its rate limit lets a take get a job. */
    public long rateOpensAt(QueueRecord.Take take, long now) {
        return rate.opensAt(take.rate(), now);
    }

    /** Returns whether any start still counts for a rate limit. */
    public boolean countsStartsAt(long now) {
        return rate.lastEnd() > now;
    }

    /** Returns the number of jobs that takes see, also those that are not due yet. */
    int offered() {
        return backlogs.values().stream()
                .mapToInt(backlog -> backlog.delayed.size() + backlog.ready + backlog.suspects.size())
                .sum();
    }

    /** Returns whether takes see any job, also one that is not due yet. */
    public boolean offersAny() {
        for (SubmitterBacklog backlog : backlogs.values()) {
            if (backlog.ready > 0 || !backlog.delayed.isEmpty() || !backlog.suspects.isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /** Removes a job that is about to end, which makes the next one of its group eligible. */
    void close(LedgerJob job) {
        withdraw(job);
        tenants.setBusy(job, false);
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
        return Math.max(lastEnded, Math.max(rate.lastEnd(), tenants.lastEnd()) - maxAge);
    }

    /** Returns whether a sweep may drop it once it is old. */
    boolean isUnused() {
        return jobs == 0 && pause.isEmpty();
    }

    private SubmitterBacklog backlogOf(LedgerJob job) {
        return backlogs.computeIfAbsent(job.source().submitter(), first -> new SubmitterBacklog());
    }

    private boolean withdraw(LedgerJob job) {
        return backlogOf(job).remove(job, tenants.of(job));
    }

    private List<SubmitterBacklog> allowedBy(QueueRecord.Take take) {
        List<SubmitterBacklog> allowed = new ArrayList<>();
        backlogs.forEach((submitter, backlog) -> {
            if (take.allows(submitter)) {
                allowed.add(backlog);
            }
        });
        return allowed;
    }

    /** Gives jobs to a writer, and returns their ids. */
    List<BinaryId> take(QueueRecord.Take take, LedgerWriter writer, long now) {
        if (pause.isPresent()) {
            return List.of();
        }
        List<SubmitterBacklog> allowed = allowedBy(take);
        allowed.forEach(backlog -> markReady(backlog, now));
        tenants.endRests(take.tenants().rate(), now);
        rate.dropUncounted(take.rate(), now);
        List<BinaryId> taken = new ArrayList<>();
        for (long left = Math.min(take.slots(), rate.allowance(take.rate()));
                left > 0 && !writer.isReserved();
                left--) {
            LedgerJob job = next(allowed, take, writer).orElse(null);
            if (job == null) {
                break;
            }
            withdraw(job);
            tenants.start(job, take.tenants().rate(), now);
            job.status = LedgerJob.Status.RUNNING;
            job.worker = Optional.of(writer.id());
            job.hasStepped = false;
            job.beginAttempt(take.retries(), now);
            job.token++;
            writer.hold(job);
            taken.add(job.id());
        }
        rate.add(take.rate(), taken.size(), now);
        return taken;
    }

    private void markReady(SubmitterBacklog backlog, long now) {
        while (!backlog.delayed.isEmpty() && backlog.delayed.first().due <= now) {
            LedgerJob job = backlog.delayed.first();
            withdraw(job);
            job.isReady = true;
            offer(job);
        }
    }

    private static Optional<LedgerJob> next(
            List<SubmitterBacklog> allowed, QueueRecord.Take take, LedgerWriter writer) {
        return first(allowed, backlog -> backlog.suspects, SubmitterBacklog.BY_TOLERANCE)
                .filter(writer::tolerates)
                .or(() -> first(allowed, backlog -> backlog.lanes, SubmitterBacklog.BY_NEXT_JOB)
                        .filter(lane -> take.tenants().admit(lane.tenant.busy))
                        .map(lane -> lane.jobs.first()));
    }

    private static <T> Optional<T> first(
            List<SubmitterBacklog> allowed, Function<SubmitterBacklog, NavigableSet<T>> kind, Comparator<T> order) {
        T best = null;
        for (SubmitterBacklog backlog : allowed) {
            NavigableSet<T> items = kind.apply(backlog);
            if (!items.isEmpty() && (best == null || order.compare(items.first(), best) < 0)) {
                best = items.first();
            }
        }
        return Optional.ofNullable(best);
    }

    /** Returns the time from which on a take could get a job; {@link Long#MAX_VALUE} if time alone does not bring one. */
    public long nextStart(QueueRecord.Take take, LedgerWriter writer, long now) {
        if (writer.isReserved() || pause.isPresent()) {
            return Long.MAX_VALUE;
        }
        List<SubmitterBacklog> allowed = allowedBy(take);
        long due = next(allowed, take, writer).isPresent()
                ? 0
                : first(allowed, backlog -> backlog.delayed, SubmitterBacklog.BY_DUE_TIME)
                        .map(LedgerJob::due)
                        .orElse(Long.MAX_VALUE);
        if (due > 0 && readyFor(take) > 0) {
            due = Math.min(due, tenants.nextEndOfRest(take.tenants().rate(), now));
        }
        return Math.max(due, rateOpensAt(take, now));
    }

    /** Returns the number of ready jobs that a take allows. */
    public int readyFor(QueueRecord.Take take) {
        return allowedBy(take).stream()
                .mapToInt(backlog -> backlog.ready + backlog.suspects.size())
                .sum();
    }

    /** Returns ready jobs of a submitter that will be taken soon: all of its only tenant, or else the first of each. */
    public Iterable<LedgerJob> readyOf(Endpoint submitter) {
        SubmitterBacklog backlog = backlogs.get(submitter);
        if (backlog == null) {
            return List.of();
        }
        if (backlog.lanes.size() == 1) {
            return Collections.unmodifiableSet(backlog.lanes.first().jobs);
        }
        return () -> backlog.lanes.stream().map(lane -> lane.jobs.first()).iterator();
    }

    /** Returns the tenant of one of its open or failed jobs. */
    public LedgerTenant tenantOf(LedgerJob job) {
        return tenants.of(job);
    }

    public Optional<ServicePause> pause() {
        return pause;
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
