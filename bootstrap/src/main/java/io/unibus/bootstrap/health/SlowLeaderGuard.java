package io.unibus.bootstrap.health;

import io.unibus.bootstrap.SystemAccountMonitor;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes this node's server give up its leaderships while its link is congested and the other servers reach each other quickly. Raft
 * keeps a leader as long as some heartbeats arrive, so the writes of all nodes would otherwise wait for that one link. Thread-safe;
 * started once, closed by whoever started it.
 */
public final class SlowLeaderGuard implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(SlowLeaderGuard.class);
    private static final long PERIOD_MILLIS = 1_000;
    private static final Duration MAX_UNCONFIRMED = Duration.ofSeconds(1);

    /** One finding can come from a pause of the host, so a second must follow within this many checks. */
    private static final int CONFIRM_WITHIN = 5;

    /** Limits the elections where it is leading that fills a link, so that each new leader becomes slow in turn. */
    private static final int REST_CHECKS = 10;

    private final Supplier<Duration> sinceConfirmed;
    private final BooleanSupplier isOutlier;
    private final StepDown stepDown;
    private final PeriodicTask task =
            new PeriodicTask("slow-leader-guard", log, "the latency of the routes", this::check, () -> PERIOD_MILLIS);
    private long checks;
    private long suspectUntil;
    private long restUntil;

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
                () -> servers.latencies()
                        .isOutlier(nodeName, replicas.membership().size()),
                leaderships::giveUp);
    }

    SlowLeaderGuard(Supplier<Duration> sinceConfirmed, BooleanSupplier isOutlier, StepDown stepDown) {
        this.sinceConfirmed = sinceConfirmed;
        this.isOutlier = isOutlier;
        this.stepDown = stepDown;
    }

    public void start() {
        task.start();
    }

    void check() throws InterruptedException {
        checks++;
        if (checks <= restUntil || sinceConfirmed.get().compareTo(MAX_UNCONFIRMED) < 0 || !isOutlier.getAsBoolean()) {
            return;
        }
        int groups = checks <= suspectUntil ? stepDown.run() : 0;
        suspectUntil = checks + CONFIRM_WITHIN;
        if (groups > 0) {
            restUntil = checks + REST_CHECKS;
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
