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
 * Thread-safe; started once, closed by whoever started it.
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
    private static final Duration REST = Duration.ofSeconds(10);

    /** If the link is still congested after that rest, the peers are sent away, at most once in this time. */
    private static final Duration DISMISSAL_INTERVAL = Duration.ofSeconds(45);

    /** A node that has not led for this long keeps its peers, since its link may be full because it catches up. */
    private static final Duration FORMER_LEADER = Duration.ofMinutes(3);

    private final Supplier<Duration> sinceConfirmed;
    private final BooleanSupplier hasSlowRoute;
    private final Supplier<Link> link;
    private final LongSupplier nanoTime;
    private final StepDown stepDown;
    private final Runnable dismissal;
    private final PeriodicService service = new PeriodicService("slow-leader-guard", log);
    private long checks;
    private long suspectUntil;
    private Deadline rest;
    private Deadline formerLeader;
    private Deadline nextDismissal;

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
        int run(boolean isJammed) throws InterruptedException;
    }

    /** Creates the guard. Call {@link #start} to begin. */
    public SlowLeaderGuard(
            String nodeName,
            SystemAccountMonitor servers,
            ReplicaKeeper replicas,
            IsolationWatch writes,
            Leaderships leaderships) {
        this(
                writes::sinceConfirmed,
                servers::hasSlowRoute,
                () -> linkOf(
                        servers.latencies(), nodeName, replicas.membership().size()),
                leaderships::giveUp,
                writes::dismissPeers,
                System::nanoTime);
    }

    SlowLeaderGuard(
            Supplier<Duration> sinceConfirmed,
            BooleanSupplier hasSlowRoute,
            Supplier<Link> link,
            StepDown stepDown,
            Runnable dismissal,
            LongSupplier nanoTime) {
        this.sinceConfirmed = sinceConfirmed;
        this.hasSlowRoute = hasSlowRoute;
        this.link = link;
        this.stepDown = stepDown;
        this.nanoTime = nanoTime;
        this.dismissal = dismissal;
        this.rest = Deadline.in(Duration.ZERO, nanoTime);
        this.formerLeader = rest;
        this.nextDismissal = rest;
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
        Link found = isUnconfirmed ? link.get() : slowsOthers() ? Link.SLOW : Link.USUAL;
        if (found == Link.USUAL) {
            return;
        }
        boolean isConfirmed = checks <= suspectUntil;
        suspectUntil = checks + CONFIRM_WITHIN;
        if (isConfirmed && rest.hasPassed() && !formerLeader.hasPassed() && nextDismissal.hasPassed()) {
            nextDismissal = Deadline.in(DISMISSAL_INTERVAL, nanoTime);
            log.warn("sending the peers to other nodes, since this node's link stays congested: check its network");
            dismissal.run();
        }
        // A jammed server soon loses its meta leader, and then refuses to step down.
        if (found == Link.JAMMED || (isConfirmed && rest.hasPassed())) {
            giveUpLeads(found == Link.JAMMED);
        }
    }

    /** Looks at the link although own writes succeed: a leader needs one trip on its best route, and the others two on theirs. */
    private boolean slowsOthers() {
        if (!hasSlowRoute.getAsBoolean()) {
            return false;
        }
        Deadline limit = Deadline.in(MAX_SURVEY, nanoTime);
        return link.get() != Link.USUAL && limit.hasPassed();
    }

    private void giveUpLeads(boolean isJammed) throws InterruptedException {
        int groups = stepDown.run(isJammed);
        if (groups > 0) {
            rest = Deadline.in(REST, nanoTime);
            formerLeader = Deadline.in(FORMER_LEADER, nanoTime);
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
