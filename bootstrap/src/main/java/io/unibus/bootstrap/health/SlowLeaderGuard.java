package io.unibus.bootstrap.health;

import io.unibus.bootstrap.RouteLatencies;
import io.unibus.bootstrap.SystemAccountMonitor;
import io.unibus.store.kv.Deadline;
import io.unibus.store.thread.PeriodicService;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes this node's server give up its leaderships while its link is congested and the other servers reach each other quickly. Raft
 * keeps a leader as long as some heartbeats arrive, so the writes of all nodes would otherwise wait for that one link.
 *
 * <p>That is not always enough: a hand-over waits behind old entries, and a slow follower still gets reads and starts elections. If the
 * congestion lasts, the node therefore withdraws for a while. Thread-safe; started once, closed by whoever started it.
 */
public final class SlowLeaderGuard implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(SlowLeaderGuard.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration MAX_UNCONFIRMED = Duration.ofSeconds(1);

    /** More than a round trip on any sound link. */
    private static final Duration MAX_SURVEY = Duration.ofMillis(500);

    /** One finding can come from a pause of the host, so a second must follow within this many checks. */
    private static final int CONFIRM_WITHIN = 5;

    /** Limits the elections where it is leading that fills a link, so that each new leader becomes slow in turn. */
    private static final int REST_CHECKS = 10;

    /** A congestion must last this long before the node withdraws. */
    private static final Duration PATIENCE = Duration.ofSeconds(6);

    /** A node that has not led for this long stays, since its link may be full because it catches up. */
    private static final Duration FORMER_LEADER = Duration.ofMinutes(3);

    /** The least time between the beginnings of two withdrawals. */
    private static final Duration WITHDRAWAL_INTERVAL = Duration.ofSeconds(45);

    private final Supplier<Duration> sinceConfirmed;
    private final BooleanSupplier hasSlowRoute;
    private final Supplier<Link> link;
    private final BooleanSupplier leads;
    private final Runnable withdrawal;
    private final LongSupplier nanoTime;
    private final StepDown stepDown;
    private final PeriodicService service = new PeriodicService("slow-leader-guard", log);
    private long checks;
    private long suspectUntil;
    private long restUntil;
    private long congestedSince;
    private Deadline formerLeader;
    private Deadline nextWithdrawal;

    enum Link {
        USUAL,

        /** The other servers reach each other much faster. */
        SLOW,

        /** Its routes stand, but no answer comes through them in time. */
        JAMMED
    }

    @FunctionalInterface
    interface StepDown {
        /** Returns the number of groups that were given up. */
        int run() throws InterruptedException;
    }

    /** Creates the guard. Call {@link #start} to begin. */
    public SlowLeaderGuard(
            String nodeName,
            SystemAccountMonitor servers,
            ReplicaKeeper replicas,
            IsolationGuard writes,
            Leaderships leaderships) {
        this(
                writes::sinceConfirmed,
                servers::hasSlowRoute,
                () -> linkOf(
                        servers.latencies(), nodeName, replicas.membership().size()),
                leaderships::hasAny,
                leaderships::giveUp,
                writes::withdraw,
                System::nanoTime);
    }

    SlowLeaderGuard(
            Supplier<Duration> sinceConfirmed,
            BooleanSupplier hasSlowRoute,
            Supplier<Link> link,
            BooleanSupplier leads,
            StepDown stepDown,
            Runnable withdrawal,
            LongSupplier nanoTime) {
        this.sinceConfirmed = sinceConfirmed;
        this.link = link;
        this.hasSlowRoute = hasSlowRoute;
        this.leads = leads;
        this.withdrawal = withdrawal;
        this.nanoTime = nanoTime;
        this.formerLeader = Deadline.in(Duration.ZERO, nanoTime);
        this.nextWithdrawal = formerLeader;
        this.stepDown = stepDown;
    }

    static Link linkOf(RouteLatencies latencies, String server, int clusterSize) {
        if (latencies.isUnanswered(server, clusterSize)) {
            return Link.JAMMED;
        }
        return latencies.isOutlier(server, clusterSize) ? Link.SLOW : Link.USUAL;
    }

    public void start() {
        service.repeat("the latency of the routes", PERIOD, this::check);
    }

    void check() throws InterruptedException {
        checks++;
        boolean isUnconfirmed = sinceConfirmed.get().compareTo(MAX_UNCONFIRMED) >= 0;
        Link found = isUnconfirmed ? link.get() : linkOfOthersWrites();
        if ((isUnconfirmed || found != Link.USUAL) && leads.getAsBoolean()) {
            formerLeader = Deadline.in(FORMER_LEADER, nanoTime);
        }
        if (found == Link.USUAL) {
            return;
        }
        boolean isConfirmed = checks <= suspectUntil;
        suspectUntil = checks + CONFIRM_WITHIN;
        if (!isConfirmed) {
            congestedSince = nanoTime.getAsLong();
        } else if (isWithdrawalDue()) {
            nextWithdrawal = Deadline.in(WITHDRAWAL_INTERVAL, nanoTime);
            withdrawal.run();
        } else if (found == Link.SLOW && checks > restUntil) {
            giveUpLeads();
        }
    }

    /** Looks at the link although own writes succeed: a leader needs one trip on its best route, and the others two on theirs. */
    private Link linkOfOthersWrites() {
        if (!hasSlowRoute.getAsBoolean()) {
            return Link.USUAL;
        }
        Deadline limit = Deadline.in(MAX_SURVEY, nanoTime);
        Link found = link.get();
        return limit.hasPassed() ? found : Link.USUAL;
    }

    private boolean isWithdrawalDue() {
        return nanoTime.getAsLong() - congestedSince >= PATIENCE.toNanos()
                && !formerLeader.hasPassed()
                && nextWithdrawal.hasPassed();
    }

    private void giveUpLeads() throws InterruptedException {
        int groups = stepDown.run();
        if (groups > 0) {
            restUntil = checks + REST_CHECKS;
            log.warn(
                    "gave up the leadership of {} Raft groups, since this node's link to the others is slow: check its network",
                    groups);
        }
    }

    @Override
    public void close() {
        service.close();
    }
}
