package io.unibus.client.internal.queue.admin;

import io.unibus.client.internal.inspect.StartObstacle;
import io.unibus.client.internal.inspect.StartObstacle.Kind;
import io.unibus.client.internal.queue.admin.RecentTakes.SeenTake;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerService;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.ledger.LedgerTenant;
import io.unibus.client.internal.queue.ledger.LedgerWriter;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.log.QueueMembers;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.StartLimit;
import io.unibus.client.internal.queue.record.TenantLimits;
import io.unibus.client.internal.queue.view.QueueViews;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;

/** Says why due jobs do not start, from one state of the ledger. It states only what is known. Use it with the ledger's monitor. */
final class ObstacleRules {
    /** The time in which a free worker takes a job. */
    static final Duration TAKE_TIME = Duration.ofSeconds(1);

    /** The time for which a take shows that its worker is at work, in milliseconds. */
    private static final long RECENT = 3_000;

    private static final int MAX_NAMES = 8;

    private final LedgerState state;
    private final QueueMembers members;
    private final PresentWorkers workers;
    private final RecentTakes takes;
    private final long now;

    ObstacleRules(QueueLog log, PresentWorkers workers, RecentTakes takes) {
        this.state = log.live().state();
        this.members = log.members();
        this.workers = workers;
        this.takes = takes;
        this.now = log.host().runtime().millis();
    }

    Optional<StartObstacle> of(LedgerJob job) {
        if (job.status() != LedgerJob.Status.WAITING) {
            return Optional.empty();
        }
        if (job.due() > now) {
            return ofChildren(job);
        }
        String name = job.terms().service();
        LedgerService service = Objects.requireNonNull(state.services().get(name));
        if (service.pause().isPresent()) {
            return service.pause()
                    .map(pause -> obstacle(
                            Kind.PAUSED,
                            nameOf(pause.member()) + " has paused " + name + ", until a manager resumes it"));
        }
        Optional<LedgerJob> ahead = service.aheadOf(job);
        if (ahead.isPresent()) {
            return ahead.map(this::behind);
        }
        if (workers.instancesOf(name).isEmpty()) {
            return lackOfWorkers(name);
        }
        if (now - QueueViews.dueSince(job) < TAKE_TIME.toMillis()) {
            return Optional.empty();
        }
        return Optional.of(despiteWorkers(job, service));
    }

    /** Returns the obstacle of a descendant that has no worker. */
    private Optional<StartObstacle> ofChildren(LedgerJob parent) {
        if (!awaitsChildren(parent)) {
            return Optional.empty();
        }
        return parent.flow().children().stream()
                .flatMap(entry -> state.jobOf(entry).stream())
                .filter(child -> child.status() == LedgerJob.Status.WAITING)
                .map(child -> child.due() > now
                        ? ofChildren(child)
                        : lackOfWorkers(child.terms().service())
                                .map(lack -> obstacle(
                                        Kind.NO_WORKER, "child " + child.id() + " cannot start, since " + lack.text())))
                .flatMap(Optional::stream)
                .findFirst();
    }

    static boolean awaitsChildren(LedgerJob job) {
        return job.flow().label().equals(QueueRecord.Wait.CHILDREN);
    }

    private StartObstacle behind(LedgerJob first) {
        return new StartObstacle(
                Kind.GROUP,
                "job " + first.id() + " of its group must end first"
                        + of(first)
                                .filter(its -> its.kind() != Kind.NOT_TAKEN)
                                .map(its -> ", and " + its.text())
                                .orElse(""),
                Optional.of(first.id().toString()));
    }

    /** Returns the obstacle of a service that is known to have no worker. */
    Optional<StartObstacle> lackOfWorkers(String service) {
        if (!workers.slotsOf(service).equals(OptionalInt.of(0))) {
            return Optional.empty();
        }
        String text = "no worker takes " + service;
        if (state.writers().stream().anyMatch(writer -> heldBy(writer, service) > 0)) {
            text = "no worker of " + service + " answers; the one that took its last jobs is stopping, stalled or gone";
        } else if (workers.takesCallsTo(service)) {
            text += "; it is served only for calls, as by `unibus serve` without --jobs";
        } else if (!workers.services().isEmpty()) {
            text += "; workers take " + listOf(workers.services());
        }
        return Optional.of(obstacle(Kind.NO_WORKER, text));
    }

    private StartObstacle despiteWorkers(LedgerJob job, LedgerService service) {
        String name = job.terms().service();
        String subject = "the workers of " + name;
        List<Endpoint> instances = workers.instancesOf(name);
        List<SeenTake> seen = takes.of(name, instances);
        List<SeenTake> allowing = seen.stream()
                .filter(one -> one.take().allows(job.source().submitter()))
                .toList();
        boolean knowsAll = seen.size() == instances.size();
        if (knowsAll && allowing.isEmpty()) {
            return obstacle(Kind.NOT_TAKEN, subject + " do not allow jobs of " + submitterOf(job));
        }
        Optional<StartObstacle> ofTenant = limitOfTenant(job, service.tenantOf(job), allowing);
        if (ofTenant.isPresent()) {
            return ofTenant.get();
        }
        if (!hasFreeSlot(name)) {
            int slots = workers.slotsOf(name).orElseThrow();
            return obstacle(
                    Kind.BUSY,
                    slots == 1
                            ? "the only slot of " + name + " is busy"
                            : "all " + slots + " slots of " + name + " are busy");
        }
        Optional<QueueRecord.Take> limited = allowing.stream()
                .map(SeenTake::take)
                .filter(take -> service.rateOpensAt(take, now) > now - RECENT)
                .findFirst();
        if (limited.isPresent()) {
            return obstacle(
                    Kind.RATE_LIMIT,
                    subject + " have reached their rate limit of "
                            + rateOf(limited.get().rate()));
        }
        if (allowing.stream().anyMatch(one -> one.gotJobs() && Math.abs(now - one.time()) < RECENT)
                && service.readyFor(allowing.get(0).take()) > 1) {
            return obstacle(Kind.BUSY, subject + " are working through a backlog");
        }
        if (state.writers().stream()
                .anyMatch(writer -> instances.contains(writer.id().sender()) && writer.keepsApart(job))) {
            return obstacle(
                    Kind.BUSY, "a worker of " + name + " first runs another job, which may have caused a crash");
        }
        if (mayFillTotals(name)) {
            return obstacle(Kind.BUSY, subject + " run jobs of other services, which may fill their total concurrency");
        }
        String untaken = subject + " have free slots, but have not taken the job: ";
        // A checkpoint has the starts that count for a rate limit, but not the limit.
        return allowing.isEmpty() && service.countsStartsAt(now)
                ? obstacle(Kind.NOT_TAKEN, untaken + "check their rate limit, and that they allow " + submitterOf(job))
                : obstacle(
                        Kind.NOT_TAKEN,
                        untaken + "check that they allow " + submitterOf(job) + ", and read their logs");
    }

    private Optional<StartObstacle> limitOfTenant(LedgerJob job, LedgerTenant tenant, List<SeenTake> allowing) {
        String name = job.terms().team().tenant();
        String subject = name.isEmpty() ? "the jobs without a tenant have" : "tenant " + name + " has";
        List<TenantLimits> limits =
                allowing.stream().map(one -> one.take().tenants()).toList();
        if (tenant.restsUntil() > now - RECENT) {
            String rate = limits.stream()
                    .map(TenantLimits::rate)
                    .filter(one -> one.starts() > 0)
                    .findFirst()
                    .map(one -> " of " + rateOf(one))
                    .orElse("");
            return Optional.of(obstacle(Kind.TENANT_LIMIT, subject + " reached the rate limit" + rate));
        }
        return !limits.isEmpty() && limits.stream().noneMatch(one -> one.admit(tenant.busy()))
                ? Optional.of(obstacle(
                        Kind.TENANT_LIMIT,
                        subject + " reached the limit of " + limits.get(0).places() + " running at once"))
                : Optional.empty();
    }

    private boolean hasFreeSlot(String service) {
        Map<Endpoint, Integer> free = new HashMap<>(workers.slotsByMember(service));
        state.writers().forEach(writer -> free.merge(writer.id().sender(), -heldBy(writer, service), Integer::sum));
        return free.values().stream().anyMatch(slots -> slots > 0);
    }

    /** Returns whether each worker holds as many jobs of any service as it has slots for this one. Its total is at least that. */
    private boolean mayFillTotals(String service) {
        Map<Endpoint, Integer> free = new HashMap<>(workers.slotsByMember(service));
        state.writers()
                .forEach(writer ->
                        free.merge(writer.id().sender(), -writer.held().size(), Integer::sum));
        return free.values().stream().allMatch(slots -> slots <= 0);
    }

    private static int heldBy(LedgerWriter writer, String service) {
        return (int) writer.held().stream()
                .filter(job -> job.terms().service().equals(service))
                .count();
    }

    private String submitterOf(LedgerJob job) {
        return nameOf(job.source().submitter());
    }

    private String nameOf(Endpoint member) {
        return members.nameOf(member).map(MemberName::value).orElse(member.nkey());
    }

    private static String rateOf(StartLimit rate) {
        String period = Duration.ofMillis(rate.period()).toString().substring("PT".length());
        return rate.starts() + " in " + period.toLowerCase(Locale.ROOT);
    }

    private static String listOf(List<String> names) {
        int first = Math.min(names.size() - 1, MAX_NAMES);
        String last = first == names.size() - 1 ? names.get(first) : (names.size() - first) + " more";
        return first == 0 ? last : String.join(", ", names.subList(0, first)) + " and " + last;
    }

    private static StartObstacle obstacle(Kind kind, String text) {
        return new StartObstacle(kind, text, Optional.empty());
    }
}
