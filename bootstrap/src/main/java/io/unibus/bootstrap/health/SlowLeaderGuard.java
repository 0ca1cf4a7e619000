package io.unibus.bootstrap.health;

import io.unibus.bootstrap.RouteLatencies;
import io.unibus.bootstrap.SystemAccountMonitor;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes this node's server give up its leaderships while its link is congested and the other servers reach each other quickly. Raft
 * keeps a leader as long as some heartbeats arrive, so the writes of all nodes would otherwise wait for that one link.
 *
 * <p>On a jammed link that is not enough: the hand-over waits behind old entries, whose late arrival puts off the others' elections.
 * The guard then restarts the server, which drops them. Thread-safe; started once, closed by whoever started it.
 */
public final class SlowLeaderGuard implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(SlowLeaderGuard.class);
    private static final long PERIOD_MILLIS = 1_000;
    private static final Duration MAX_UNCONFIRMED = Duration.ofSeconds(1);

    /** One finding can come from a pause of the host, so a second must follow within this many checks. */
    private static final int CONFIRM_WITHIN = 5;

    /** Limits the elections where it is leading that fills a link, so that each new leader becomes slow in turn. */
    private static final int REST_CHECKS = 10;

    /** The findings of a jam in a row before a restart. Each has waited 3 s for an answer. */
    private static final int JAMS_UNTIL_RESTART = 3;

    /** The checks for which the entries of a former leader may still be on their way. Also the least between two restarts. */
    private static final int BACKLOG_CHECKS = 60;

    private final Supplier<Duration> sinceConfirmed;
    private final Supplier<Link> link;
    private final BooleanSupplier leads;
    private final Consumer<String> restart;
    private final StepDown stepDown;
    private final PeriodicTask task =
            new PeriodicTask("slow-leader-guard", log, "the latency of the routes", this::check, () -> PERIOD_MILLIS);
    private long checks;
    private long suspectUntil;
    private long restUntil;
    private long formerLeaderUntil;
    private long noRestartUntil;
    private int jams;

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
            Leaderships leaderships,
            ChildControl child) {
        this(
                writes::sinceConfirmed,
                () -> linkOf(
                        servers.latencies(), nodeName, replicas.membership().size()),
                leaderships::hasAny,
                leaderships::giveUp,
                child::restart);
    }

    SlowLeaderGuard(
            Supplier<Duration> sinceConfirmed,
            Supplier<Link> link,
            BooleanSupplier leads,
            StepDown stepDown,
            Consumer<String> restart) {
        this.sinceConfirmed = sinceConfirmed;
        this.link = link;
        this.leads = leads;
        this.restart = restart;
        this.stepDown = stepDown;
    }

    static Link linkOf(RouteLatencies latencies, String server, int clusterSize) {
        if (latencies.isUnanswered(server, clusterSize)) {
            return Link.JAMMED;
        }
        return latencies.isOutlier(server, clusterSize) ? Link.SLOW : Link.USUAL;
    }

    public void start() {
        task.start();
    }

    void check() throws InterruptedException {
        checks++;
        Link found = sinceConfirmed.get().compareTo(MAX_UNCONFIRMED) < 0 ? Link.USUAL : link.get();
        jams = found == Link.JAMMED ? jams + 1 : 0;
        if (found == Link.JAMMED) {
            restartIfDue();
        } else if (found == Link.SLOW && checks > restUntil) {
            stepDownIfConfirmed();
        }
    }

    /** Spares a mere follower, whose link may be full because it catches up. */
    private void restartIfDue() {
        if (leads.getAsBoolean()) {
            formerLeaderUntil = checks + BACKLOG_CHECKS;
        }
        if (jams >= JAMS_UNTIL_RESTART && checks <= formerLeaderUntil && checks > noRestartUntil) {
            noRestartUntil = checks + BACKLOG_CHECKS;
            log.warn(
                    "restarting nats-server, so that the other nodes do not wait for this node's jammed link: check its network");
            restart.accept("its link to the other nodes is jammed");
        }
    }

    private void stepDownIfConfirmed() throws InterruptedException {
        int groups = checks <= suspectUntil ? stepDown.run() : 0;
        suspectUntil = checks + CONFIRM_WITHIN;
        if (groups > 0) {
            restUntil = checks + REST_CHECKS;
            formerLeaderUntil = checks + BACKLOG_CHECKS;
            log.warn(
                    "gave up the leadership of {} Raft groups, since this node's link to the others is slow: check its network",
                    groups);
        }
    }

    @Override
    public void close() {
        task.close();
    }
}
