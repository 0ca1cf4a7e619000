package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.queue.record.StartLimit;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/** The tenants of one service, with their turns, places and rates. A tenant exists while it has jobs, or its starts count. */
final class ServiceTenants {
    private final QueueSpace space;

    /** In the order of their turns. */
    private final Map<String, LedgerTenant> tenants = new LinkedHashMap<>();

    /** The tenants that have used up their rate. No take sees their lanes. */
    private final NavigableSet<LedgerTenant> resting = byTime(tenant -> tenant.restsUntil);

    /** The tenants without jobs. */
    private final NavigableSet<LedgerTenant> idle = byTime(tenant -> tenant.rate.lastEnd());

    private long lastTurn;

    ServiceTenants(QueueSpace space) {
        this.space = space;
    }

    private static NavigableSet<LedgerTenant> byTime(ToLongFunction<LedgerTenant> time) {
        return new TreeSet<>(Comparator.comparingLong(time).thenComparing(tenant -> tenant.name));
    }

    /** Returns the tenants in the order of their turns. */
    Collection<LedgerTenant> all() {
        return tenants.values();
    }

    /** Returns the tenant of a job that is in the state. */
    LedgerTenant of(LedgerJob job) {
        return Objects.requireNonNull(tenants.get(job.terms().team().tenant()));
    }

    /** Counts a job that enters the state. */
    void enter(LedgerJob job) {
        LedgerTenant tenant = add(job.terms().team().tenant());
        idle.remove(tenant);
        tenant.jobs++;
    }

    /** Counts a job that leaves the state. */
    void leave(LedgerJob job) {
        LedgerTenant tenant = of(job);
        tenant.jobs--;
        retireIfIdle(tenant);
    }

    /** Gives a tenant of an encoded state its rate and the next turn. */
    void restore(String name, long restsUntil, List<RateWindow.Entry> entries) {
        LedgerTenant tenant = add(name);
        idle.remove(tenant);
        change(tenant, () -> {
            tenant.rate.entries.addAll(entries);
            tenant.restsUntil = restsUntil;
            giveTurn(tenant);
        });
        retireIfIdle(tenant);
    }

    /** Notes whether a job holds a place of its tenant, which goes to the back when it gives one up. */
    void setBusy(LedgerJob job, boolean isBusy) {
        if (job.isBusy != isBusy) {
            job.isBusy = isBusy;
            LedgerTenant tenant = of(job);
            change(tenant, () -> {
                tenant.busy += isBusy ? 1 : -1;
                if (!isBusy) {
                    giveTurn(tenant);
                }
            });
        }
    }

    /** Gives a job a place, and sends its tenant to the back. */
    void start(LedgerJob job, StartLimit limit, long now) {
        LedgerTenant tenant = of(job);
        change(tenant, () -> {
            tenant.busy += job.isBusy ? 0 : 1;
            giveTurn(tenant);
            tenant.rate.dropUncounted(limit, now);
            tenant.rate.add(limit, 1, now);
            tenant.restsUntil = tenant.rate.opensAt(limit, now);
        });
        job.isBusy = true;
    }

    /** Ends the rests and drops the idle tenants whose time is over, or stems from a longer period or a wrong clock. */
    void endRests(StartLimit limit, long now) {
        while (nextEndOfRest(limit, now) <= now) {
            LedgerTenant tenant = resting.first().restsUntil <= now ? resting.first() : resting.last();
            change(tenant, () -> tenant.restsUntil = 0);
        }
        dropIdle(now);
        while (!idle.isEmpty() && idle.last().rate.isTooLate(lastEnd(), limit, now)) {
            drop(idle.last());
        }
    }

    /** Returns the time from which on a take ends a rest; {@link Long#MAX_VALUE} if no tenant rests. */
    long nextEndOfRest(StartLimit limit, long now) {
        if (resting.isEmpty()) {
            return Long.MAX_VALUE;
        }
        LedgerTenant last = resting.last();
        return last.rate.isTooLate(last.restsUntil, limit, now) ? 0 : resting.first().restsUntil;
    }

    /** Drops the tenants without jobs whose last start no longer counts. */
    void dropIdle(long now) {
        while (!idle.isEmpty() && idle.first().rate.lastEnd() <= now) {
            drop(idle.first());
        }
    }

    /** Returns the time until which a start of a tenant without jobs counts, or 0. */
    long lastEnd() {
        return idle.isEmpty() ? 0 : idle.last().rate.lastEnd();
    }

    private LedgerTenant add(String name) {
        return tenants.computeIfAbsent(name, first -> {
            LedgerTenant tenant = new LedgerTenant(name);
            tenant.turn = ++lastTurn;
            space.add(LedgerTenant.weightOf(name));
            return tenant;
        });
    }

    private void retireIfIdle(LedgerTenant tenant) {
        if (tenant.jobs == 0 && tenant.rate.entries.isEmpty()) {
            drop(tenant);
        } else if (tenant.jobs == 0) {
            idle.add(tenant);
        }
    }

    private void drop(LedgerTenant tenant) {
        tenants.remove(tenant.name);
        resting.remove(tenant);
        idle.remove(tenant);
        space.add(-LedgerTenant.weightOf(tenant.name));
    }

    private void giveTurn(LedgerTenant tenant) {
        tenant.turn = ++lastTurn;
        tenants.remove(tenant.name);
        tenants.put(tenant.name, tenant);
    }

    /** Changes what a tenant is sorted by. */
    private void change(LedgerTenant tenant, Runnable change) {
        if (tenant.restsUntil > 0) {
            resting.remove(tenant);
        } else {
            tenant.lanes.forEach(lane -> lane.line.remove(lane));
        }
        change.run();
        if (tenant.restsUntil > 0) {
            resting.add(tenant);
        } else {
            tenant.lanes.forEach(lane -> lane.line.add(lane));
        }
    }
}
