package io.unibus.bootstrap.health;

import io.unibus.bootstrap.BucketAdmin;
import io.unibus.bootstrap.ProbeResult;
import io.unibus.bootstrap.Quorum;
import io.unibus.bootstrap.ServerMonitor;
import io.unibus.bootstrap.TimeSource;
import io.unibus.store.kv.Deadline;
import io.unibus.store.records.Bucket;
import io.unibus.store.thread.PeriodicService;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports whether this node is isolated: no quorum confirms its writes, routes are missing or jammed, and a majority may be working
 * without it. Decides from that, and from the {@link SplitWatch}, how the node treats its peers. Makes a small write twice a second, unless the store has just made one. Does not confirm reads, which is the task
 * of the store's read barriers. Thread-safe; started once, closed by whoever started it.
 */
public final class IsolationWatch implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(IsolationWatch.class);

    private static final Duration PERIOD = Duration.ofMillis(500);
    private static final Duration CONFIRM_LIMIT = Duration.ofMillis(500);

    /** The limit on a node that has routes to a majority, whose writes may only be slow. */
    private static final Duration PATIENT_LIMIT = Duration.ofSeconds(4);

    /** The time within which a server closes the routes of a cut, one after the other. Until then, they show no majority. */
    private static final long CLOSING_MILLIS = 1_000;

    /** The time in which a client that was sent away finds another node. */
    private static final Duration DISMISSAL = Duration.ofSeconds(10);

    /** Gives a starting server the time to make its routes. */
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);

    /** Outlasts an election, and the renewal of routes that a busy host has lost. */
    private static final long PATIENCE_MILLIS = 10_000;

    /** The buckets for the writes. No decision depends on their last sequence, and each is a Raft group of its own. */
    private static final List<Bucket> CONFIRMING = List.of(Bucket.ROOMS_BY_MEMBER, Bucket.ROOM_KEYS, Bucket.MEMBERS);

    private final BucketAdmin buckets;
    private final ServerMonitor servers;
    private final Probes probes;
    private final IntSupplier clusterSize;
    private final SplitWatch split;
    private final Consumer<PeerService> listener;
    private final TimeSource timing;
    private final PeriodicService service = new PeriodicService("isolation-watch", log);
    private final AtomicLong lastConfirmed;
    private volatile boolean isOpen;
    private volatile Optional<Deadline> dismissal = Optional.empty();
    private volatile Optional<String> isolation = Optional.empty();

    // Used by the checks alone.
    private int nextBucket;
    private boolean reachesMajority;
    private OptionalLong suspectSince = OptionalLong.empty();
    private OptionalLong minoritySince = OptionalLong.empty();
    private long lastSuspicion;

    /** Probes the route ports of the other nodes. */
    @FunctionalInterface
    public interface Probes {
        List<ProbeResult> probe() throws InterruptedException;
    }

    /**
     * Creates the watch. Call {@link #start} to begin.
     *
     * @param clusterSize returns the number of servers, including absent ones
     * @param listener is told after each check how the node must treat its peers
     */
    public IsolationWatch(
            BucketAdmin buckets,
            ServerMonitor servers,
            Probes probes,
            IntSupplier clusterSize,
            SplitWatch split,
            Consumer<PeerService> listener,
            TimeSource timing) {
        this.buckets = buckets;
        this.servers = servers;
        this.probes = probes;
        this.clusterSize = clusterSize;
        this.split = split;
        this.listener = listener;
        this.timing = timing;
        this.lastConfirmed = new AtomicLong(timing.nanoTime().getAsLong());
    }

    /** Begins to check. Writes nothing until {@link #opened} is called. */
    public void start() {
        service.repeat("the quorum", FIRST_PAUSE, () -> PERIOD, this::check);
    }

    /** Tells the watch that a quorum of every bucket has accepted a write of this node. */
    public void opened() {
        recordWrite(timing.nanoTime().getAsLong());
        isOpen = true;
    }

    /**
     * Records that a quorum acknowledged a write of this node. The writes of other nodes do not count: a node may receive
     * them and still be unable to send.
     *
     * @param begunNanos the {@link System#nanoTime} at which the write began
     */
    public void recordWrite(long begunNanos) {
        lastConfirmed.updateAndGet(last -> begunNanos - last > 0 ? begunNanos : last);
    }

    /** Returns the time since the beginning of the last write that a quorum acknowledged. */
    public Duration sinceConfirmed() {
        return Duration.ofMillis(timing.millisSince(lastConfirmed.get()));
    }

    /** Returns why the node is isolated, as a clause; empty if it is not. */
    public Optional<String> isolation() {
        return isolation;
    }

    /** Keeps the peers out for a moment, so that they move to other nodes. */
    void dismissPeers() {
        dismissal = Optional.of(Deadline.in(DISMISSAL, timing.nanoTime()));
    }

    void check() throws InterruptedException {
        Optional<String> before = isolation;
        if (isOpen && (sinceConfirmed().compareTo(PERIOD) < 0 || confirm())) {
            minoritySince = OptionalLong.empty();
            clear();
        } else {
            Optional<Set<String>> connected = servers.connectedPeers();
            if (connected.isPresent()) {
                judge(clusterSize.getAsInt(), connected.get().size());
            } else {
                suspectSince = before.isPresent() ? suspectSince : OptionalLong.empty();
            }
        }
        listener.accept(peerService());
        if (before.isEmpty()) {
            isolation.ifPresent(reason -> log.warn("this node is isolated, and serves no peers: {}", reason));
        } else if (isolation.isEmpty()) {
            log.info("this node is no longer isolated");
        }
    }

    private PeerService peerService() {
        boolean yields = split.check();
        if (isolation.isPresent()) {
            return PeerService.NONE;
        }
        if (dismissal.filter(end -> !end.hasPassed()).isPresent()) {
            return PeerService.DISMISSED;
        }
        if (yields) {
            return PeerService.YIELDED;
        }
        return minoritySince.stream().anyMatch(since -> timing.millisSince(since) >= PATIENCE_MILLIS)
                ? PeerService.LAST_RESORT
                : PeerService.FULL;
    }

    private boolean confirm() {
        long begun = timing.nanoTime().getAsLong();
        boolean mayBeSlow =
                reachesMajority && suspectSince.stream().anyMatch(since -> timing.millisSince(since) >= CLOSING_MILLIS);
        if (buckets.confirm(CONFIRMING.get(nextBucket), mayBeSlow ? PATIENT_LIMIT : CONFIRM_LIMIT)) {
            recordWrite(begun);
            return true;
        }
        nextBucket = (nextBucket + 1) % CONFIRMING.size(); // the group of this bucket may be electing a leader
        return false;
    }

    private void judge(int size, int connected) throws InterruptedException {
        int missing = size - 1 - connected;
        List<ProbeResult> probed = missing > 0 ? probes.probe() : List.of();
        long stopped = count(probed, ProbeResult.Status.REFUSED);
        int majority = Quorum.majority(size);
        reachesMajority = connected + 1 >= majority;
        minoritySince =
                reachesMajority ? OptionalLong.empty() : OptionalLong.of(minoritySince.orElseGet(timing.nanoTime()));
        boolean isCutOff = Math.min(missing, count(probed, ProbeResult.Status.UNREACHABLE)) >= majority;
        if (!isCutOff && ((missing <= stopped && !isJammed()) || size - 1 - stopped < majority)) {
            // A firewall limits the rate of its ICMP rejections, so its ports seem refused and silent by turns.
            if (reachesMajority || isolation.isEmpty() || timing.millisSince(lastSuspicion) >= PATIENCE_MILLIS) {
                clear();
            }
            return;
        }
        lastSuspicion = timing.nanoTime().getAsLong();
        suspectSince = OptionalLong.of(suspectSince.orElseGet(timing.nanoTime()));
        if (isCutOff || timing.millisSince(suspectSince.getAsLong()) >= PATIENCE_MILLIS) {
            isolation = Optional.of("no quorum confirms its writes, and a majority may be working without it: "
                    + (probed.isEmpty()
                            ? "no answer passes its routes"
                            : probed.stream().map(ProbeResult::describe).collect(Collectors.joining(", "))));
        }
    }

    /** Returns whether only the own server answers. Without its peers, whose traffic may be the cause, the routes can drain. */
    private boolean isJammed() {
        return isOpen
                && sinceConfirmed().compareTo(PATIENT_LIMIT) > 0
                && servers.reports().size() == 1;
    }

    private static long count(List<ProbeResult> probed, ProbeResult.Status status) {
        return probed.stream().filter(result -> result.status() == status).count();
    }

    private void clear() {
        suspectSince = OptionalLong.empty();
        isolation = Optional.empty();
    }

    @Override
    public void close() {
        service.close();
    }
}
