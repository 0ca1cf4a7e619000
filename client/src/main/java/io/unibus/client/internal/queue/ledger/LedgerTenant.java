package io.unibus.client.internal.queue.ledger;

import io.unibus.protocol.Endpoint;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;

/** The share of one tenant in a service. The jobs without a tenant have the one with the empty name. */
public final class LedgerTenant {
    /** This order depends on no limit, so the first tenant is below a limit if any is. */
    static final Comparator<LedgerTenant> BY_SHARE =
            Comparator.<LedgerTenant>comparingInt(tenant -> tenant.busy).thenComparingLong(tenant -> tenant.turn);

    static final int RATE_RESOLUTION = 8;

    /** The ready jobs of one tenant and submitter. It is never empty. */
    static final class Lane {
        final LedgerTenant tenant;
        final Endpoint submitter;

        /** The lanes of its submitter, among which it stands unless its tenant rests. */
        final Set<Lane> line;

        final NavigableSet<LedgerJob> jobs;

        Lane(LedgerTenant tenant, Endpoint submitter, Set<Lane> line, NavigableSet<LedgerJob> jobs) {
            this.tenant = tenant;
            this.submitter = submitter;
            this.line = line;
            this.jobs = jobs;
        }
    }

    final String name;
    final RateWindow rate = new RateWindow(RATE_RESOLUTION);

    /** One for each submitter of which it has ready jobs. */
    final List<Lane> lanes = new ArrayList<>(1);

    /** Its open and failed jobs. */
    int jobs;

    int busy;

    /** Rises whenever it takes or gives up a place. Only comparisons of it are part of the state. */
    long turn;

    long restsUntil;

    LedgerTenant(String name) {
        this.name = name;
    }

    static int weightOf(String name) {
        return name.isEmpty() ? 0 : 96 + QueueSpace.weightOf(name);
    }

    /** Returns the places that it holds: its running jobs, and its evicted ones, which may still run. */
    public int busy() {
        return busy;
    }

    /** Returns the time until which its rate is used up; 0 or a past time if it is not. */
    public long restsUntil() {
        return restsUntil;
    }

    public boolean hasReadyJobs() {
        return !lanes.isEmpty();
    }
}
