package io.unibus.bootstrap.health;

import io.unibus.bootstrap.Quorum;
import io.unibus.bootstrap.ServerMonitor;
import io.unibus.bootstrap.SystemAccountMonitor;
import io.unibus.bootstrap.TimeSource;
import io.unibus.store.kv.ConnectionSource;
import io.unibus.store.thread.PeriodicService;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks every second whether this node's own server accepts writes, and restarts it if it has stalled; {@link
 * StallRestartPolicy} decides when. Thread-safe; started once, closed by whoever started it.
 */
public final class WriteStallDetector implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(WriteStallDetector.class);

    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration MAX_UNCONFIRMED = Duration.ofSeconds(2);
    /**
     * The number of checks for each query of the server's health. It is queried less often because an unhealthy server
     * logs every such query.
     */
    private static final int CHECKS_PER_HEALTH_QUERY = 5;

    private final ServerMonitor servers;
    private final IntSupplier clusterSize;
    private final Supplier<Duration> sinceConfirmed;
    private final BooleanSupplier isBacklogged;
    private final LongSupplier usableBytes;
    private final Supplier<Duration> childAge;
    private final ChildControl child;
    private final TimeSource timing;
    private final StallRestartPolicy policy;
    private final AtomicLong restarts = new AtomicLong();
    private final PeriodicService service = new PeriodicService("write-stall-detector", log);
    private Optional<String> health = Optional.empty();
    private long checks;
    private long checkedAt;
    /** The time in which confirmations may only have waited to be read. The policy's clock stands still during it. */
    private long backloggedNanos;

    /**
     * Creates the detector. Call {@link #start} to begin.
     *
     * @param control the connection on which the guard writes
     * @param configured the configured number of servers in the cluster, including this node's; used only until the
     *     servers report a number
     * @param usableBytes returns the free space on the disk of the server's store
     * @param childAge returns the time since the server was started; zero if it is not running
     */
    public WriteStallDetector(
            ConnectionSource control,
            SystemAccountMonitor servers,
            int configured,
            ReplicaKeeper replicas,
            IsolationGuard guard,
            LongSupplier usableBytes,
            Supplier<Duration> childAge,
            ChildControl child) {
        this(
                servers,
                () -> replicas.membership().sizeOr(configured),
                guard::sinceConfirmed,
                new ReceiveBacklog(control)::exists,
                usableBytes,
                childAge,
                child,
                TimeSource.system());
    }

    WriteStallDetector(
            ServerMonitor servers,
            IntSupplier clusterSize,
            Supplier<Duration> sinceConfirmed,
            BooleanSupplier isBacklogged,
            LongSupplier usableBytes,
            Supplier<Duration> childAge,
            ChildControl child,
            TimeSource timing) {
        this.servers = servers;
        this.clusterSize = clusterSize;
        this.sinceConfirmed = sinceConfirmed;
        this.isBacklogged = isBacklogged;
        this.usableBytes = usableBytes;
        this.childAge = childAge;
        this.child = child;
        this.timing = timing;
        this.policy = new StallRestartPolicy(timing.random());
        this.checkedAt = timing.nanoTime().getAsLong();
    }

    public void start() {
        service.repeat("the server's writes", PERIOD, this::check);
    }

    /** Returns how often the server was restarted by this detector. */
    public long restarts() {
        return restarts.get();
    }

    void check() {
        if (checks++ % CHECKS_PER_HEALTH_QUERY == 0) {
            health = servers.ownTrouble();
        }
        Optional<String> unconfirmed = unconfirmed();
        boolean unknown = unconfirmed.isPresent() && isBacklogged.getAsBoolean();
        long now = timing.nanoTime().getAsLong();
        long sinceLastCheck = now - checkedAt;
        checkedAt = now;
        if (unknown) {
            backloggedNanos += sinceLastCheck;
            return;
        }
        StallRestartPolicy.Observation observation = new StallRestartPolicy.Observation(
                unconfirmed, health, peersConnected(), usableBytes.getAsLong(), childAge.get());
        policy.decide(now - backloggedNanos, observation).ifPresent(verdict -> {
            if (verdict.restart()) {
                restarts.incrementAndGet();
                log.warn("starting nats-server again: {}", verdict.reason());
                child.restart(verdict.reason());
            } else {
                log.error("{}", verdict.reason());
            }
        });
    }

    private Optional<String> unconfirmed() {
        Duration quiet = sinceConfirmed.get();
        return quiet.compareTo(MAX_UNCONFIRMED) < 0
                ? Optional.empty()
                : Optional.of("no write was confirmed for " + quiet.toSeconds() + " s");
    }

    private boolean peersConnected() {
        return servers.connectedPeers()
                .map(names -> names.size() + 1 >= Quorum.majority(clusterSize.getAsInt()))
                .orElse(false);
    }

    @Override
    public void close() {
        service.close();
    }
}
