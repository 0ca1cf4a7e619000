package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.codec.binary.BinaryId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Recomputes what the tables of a ledger must agree on. It runs only if assertions are enabled, and changes no state. */
final class LedgerInvariants {
    /** The entries that are visited for a batch on average. A larger state is checked less often, so that the cost stays linear. */
    private static final int ENTRIES_PER_BATCH = 128;

    private final LedgerState state;
    private final Set<String> broken = new TreeSet<>();
    private long credit;

    /** True if a member has made up a checkpoint that no log leads to. The rules must still keep its accounts right. */
    private boolean isMadeUp;

    LedgerInvariants(LedgerState state) {
        this.state = state;
    }

    /** Returns whether the accounts of the first state are right, and notes whether a log can lead to it. */
    boolean holdAtStart() {
        checkPromises();
        isMadeUp = !broken.isEmpty();
        broken.clear();
        checkAccounts();
        return broken.isEmpty();
    }

    /** Returns whether they hold after a batch. A cut visits the whole state anyway, so it is always checked. */
    boolean holdAfterBatch(boolean isCut) {
        credit += ENTRIES_PER_BATCH;
        if (isCut
                || credit
                        >= state.jobs.size()
                                + state.done.size()
                                + state.space.positions().size()) {
            credit = 0;
            checkAccounts();
            if (!isMadeUp) {
                checkPromises();
            }
        }
        return broken.isEmpty();
    }

    /** Describes the invariants that do not hold. */
    String report() {
        return "the ledger is inconsistent at position " + state.position + ": " + String.join("; ", broken);
    }

    private void checkAccounts() {
        checkSpace();
        checkHolders();
        Map<String, Integer> jobs = new HashMap<>();
        state.jobs.values().forEach(job -> jobs.merge(job.terms().service(), 1, Integer::sum));
        check(state.services.keySet().containsAll(jobs.keySet()), "a job has no service");
        state.services.forEach(
                (name, service) -> check(service.jobs == jobs.getOrDefault(name, 0), "a service miscounts its jobs"));
        checkTenants();
        check(state.done.size() <= state.sizes().doneJobs(), "too many done jobs are kept");
        check(state.archive.fullness() <= 1, "the archive is beyond its budget");
        check(state.cuts.size() <= QueueLedger.MAX_CUTS, "too many cuts are kept");
    }

    private void checkTenants() {
        Map<LedgerTenant, Integer> jobs = new HashMap<>();
        Map<LedgerTenant, Integer> busy = new HashMap<>();
        for (LedgerJob job : state.jobs.values()) {
            LedgerTenant tenant = state.serviceOf(job).tenantOf(job);
            jobs.merge(tenant, 1, Integer::sum);
            busy.merge(tenant, job.isBusy ? 1 : 0, Integer::sum);
        }
        tenants().forEach(tenant -> {
            check(tenant.jobs == jobs.getOrDefault(tenant, 0), "a tenant miscounts its jobs");
            check(tenant.busy == busy.getOrDefault(tenant, 0), "a tenant miscounts its places");
            check(tenant.jobs > 0 || !tenant.rate.entries.isEmpty(), "an unused tenant is kept");
        });
    }

    private Stream<LedgerTenant> tenants() {
        return state.services.values().stream().flatMap(service -> service.tenants.all().stream());
    }

    private void checkSpace() {
        long weight = (long) state.services.size() * LedgerService.WEIGHT
                + tenants()
                        .mapToLong(tenant -> LedgerTenant.weightOf(tenant.name))
                        .sum();
        Map<Long, Integer> users = new HashMap<>();
        for (LedgerJob job : state.jobs.values()) {
            weight += state.weightOf(job);
            users.merge(job.source().record().position(), 1, Integer::sum);
            job.steps.forEach(step -> users.merge(step.value().position(), 1, Integer::sum));
            job.flow.records().forEach(record -> users.merge(record.position(), 1, Integer::sum));
        }
        for (LedgerValue value : state.values.values()) {
            weight += value.weight();
            users.merge(value.record().position(), 1, Integer::sum);
        }
        for (LedgerSchedule schedule : state.schedules.values()) {
            weight += schedule.weight();
            users.merge(schedule.source().record().position(), 1, Integer::sum);
        }
        check(weight == state.space.weight(), "the weight is not the sum of its parts");
        check(weight <= state.sizes().stateBytes(), "the weight is above its limit");
        check(state.space.pinsExactly(users), "the pinned frames are not the needed ones");
    }

    private void checkHolders() {
        int unmatched = 0;
        for (LedgerJob job : state.jobs.values()) {
            if (job.status == LedgerJob.Status.RUNNING) {
                unmatched--;
                check(
                        job.worker
                                .filter(id -> state.writer(id).held().contains(job))
                                .isPresent(),
                        "a running job has no holder");
            }
        }
        for (LedgerWriter writer : state.writers.values()) {
            unmatched += writer.held().size();
        }
        check(unmatched == 0, "the held jobs are not the running ones");
    }

    private void checkPromises() {
        state.jobs.values().forEach(this::checkJob);
        checkKeys();
        checkOffers();
    }

    private void checkJob(LedgerJob job) {
        check(job.isOpen() || job.status == LedgerJob.Status.FAILED, "a done or cancelled job is kept");
        check(!state.done.containsKey(job.id()), "a job is both done and not done");
        check(!job.isCancelling || job.status == LedgerJob.Status.RUNNING, "only a running job can await its cancel");
        check(
                job.isBusy == (job.status == LedgerJob.Status.RUNNING || (job.isOpen() && job.isSuspect())),
                "a job holds a place without running");
        check(job.isOpen() || job.undo.stage() != JobUndo.Stage.OWED, "a job has ended before its undos");
        check(!job.isOpen() || job.undo.stage() != JobUndo.Stage.FINISHED, "an undone job goes forward");
        check(job.attempts <= job.maxAttempts && job.attempts <= job.token, "a job has too many attempts");
        check(job.status != LedgerJob.Status.WAITING || !job.hasNoAttemptLeft(), "a waiting job has no attempt left");
        check(
                job.flow.threshold == 0 || job.flow.arrivals() < job.flow.threshold || job.due == 0,
                "a wake-up was lost");
        check(
                job.origin().isEmpty()
                        || !job.isOpen()
                        || job.isStopping()
                        || state.parentOf(job)
                                .filter(parent -> parent.isOpen() && !parent.isCancelling)
                                .isPresent(),
                "a child has escaped a cancel");
    }

    private void checkKeys() {
        Map<BinaryId, BinaryId> keys = new HashMap<>();
        state.jobs.values().forEach(job -> addKey(keys, job.key(), job.id()));
        state.done.values().forEach(job -> addKey(keys, job.key(), job.id()));
        check(keys.equals(state.keys), "the keys are not those of the jobs");
        long ofGuests = state.jobs.values().stream().filter(GuestKeys::isHeldBy).count()
                + state.done.values().stream()
                        .filter(state.guestKeys.done::contains)
                        .count();
        check(state.guestKeys.count(job -> true) == ofGuests, "the keys of guests are miscounted");
        state.schedules
                .values()
                .forEach(schedule -> check(schedule.source().terms().key().isEmpty(), "a schedule has a key"));
    }

    private void addKey(Map<BinaryId, BinaryId> keys, Optional<BinaryId> key, BinaryId job) {
        check(key.isEmpty() || keys.put(key.get(), job) == null, "two jobs have one key");
    }

    private void checkOffers() {
        Set<Map.Entry<String, String>> groups = new HashSet<>();
        int unmatched = 0;
        for (LedgerJob job : state.jobs.values()) {
            String group = job.terms().group();
            boolean isEligible = job.isOpen()
                    && (group.isEmpty() || groups.add(Map.entry(job.terms().service(), group)));
            check(isEligible || job.status != LedgerJob.Status.RUNNING, "a job has overtaken another of its group");
            if (isEligible && job.status == LedgerJob.Status.WAITING) {
                unmatched--;
                LedgerService service = state.services.get(job.terms().service());
                check(service != null && service.offers(job), "no take can find an eligible job");
            }
        }
        for (LedgerService service : state.services.values()) {
            unmatched += service.offered();
        }
        check(unmatched == 0, "the offered jobs are not the eligible ones");
    }

    private void check(boolean holds, String otherwise) {
        if (!holds) {
            broken.add(otherwise);
        }
    }
}
