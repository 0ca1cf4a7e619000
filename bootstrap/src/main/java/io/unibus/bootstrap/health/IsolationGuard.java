package io.unibus.bootstrap.health;

import io.unibus.bootstrap.BucketAdmin;
import io.unibus.bootstrap.JetStreamBucketAdmin;
import io.unibus.bootstrap.PeerAddress;
import io.unibus.bootstrap.PeerProbes;
import io.unibus.bootstrap.ProbeResult;
import io.unibus.bootstrap.ServerMonitor;
import io.unibus.bootstrap.SystemAccountMonitor;
import io.unibus.bootstrap.TimeSource;
import io.unibus.store.kv.ConnectionSource;
import io.unibus.store.records.Bucket;
import io.unibus.store.thread.PeriodicService;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks twice a second, by a small write, whether this node has a quorum, unless the writes of its store show that.
 * Stops the node's own server while it is isolated from a majority that may be working without it (self-fencing); {@link
 * SelfFencingPolicy} decides when. Does not confirm reads, which is the task of the store's read barriers. Thread-safe;
 * started when the store is open, or before and then again; closed by whoever started it.
 */
public final class IsolationGuard implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(IsolationGuard.class);

    private static final long PERIOD_MILLIS = 250;
    /**
     * The time between the opening of a store and the first check. That check makes the first TLS handshakes of this process,
     * which would delay the rest of the start.
     */
    private static final long FIRST_CHECK_MILLIS = 1_000;

    private static final long CONFIRM_EVERY_NANOS = Duration.ofMillis(500).toNanos();
    private static final Duration CONFIRM_LIMIT = Duration.ofMillis(500);
    private static final long INTRODUCE_EVERY_NANOS = Duration.ofSeconds(30).toNanos();
    /**
     * The buckets for the writes. No view reads them, or no decision depends on their last sequence. Each bucket is a
     * Raft group of its own.
     */
    private static final List<Bucket> CONFIRMING = List.of(Bucket.ROOMS_BY_MEMBER, Bucket.ROOM_KEYS, Bucket.MEMBERS);

    private final String ownName;
    private final KnownPeers peers;
    private final BucketAdmin buckets;
    private final Probes probes;
    private final ServerMonitor servers;
    private final Supplier<LastKnownTopology> membership;
    private final ChildControl child;
    private final TimeSource timing;
    private final PeriodicService service = new PeriodicService("isolation-guard", log);
    private final AtomicBoolean isStarted = new AtomicBoolean();

    private final AtomicLong suspensions = new AtomicLong();
    private final AtomicLong unconfirmed = new AtomicLong();
    private volatile Optional<String> suspended = Optional.empty();
    private volatile long lastConfirmed;
    private volatile long lastStoreWrite;
    private volatile boolean opening;
    private final AtomicBoolean shouldWithdraw = new AtomicBoolean();

    private final SelfFencingPolicy policy = new SelfFencingPolicy();
    private boolean begun;
    private int nextBucket;
    private long lastAttempt;
    private long lastProbe;
    private long lastIntroduction;
    private LastKnownTopology rejoining = LastKnownTopology.UNKNOWN;

    /** Probes the peers. */
    @FunctionalInterface
    interface Probes {
        List<ProbeResult> probe(List<PeerAddress> peers) throws InterruptedException;
    }

    /**
     * Creates the guard. Call {@link #start} or {@link #startOpening} to begin.
     *
     * @param nodeName the name of this node and of its server
     * @param listen the route address of the node's own server; any address for a node without a cluster
     * @param peers the configured route addresses, which may include the own one
     * @param replicas provides the size of the cluster, including servers that are not configured, and the location of
     *     the replicas
     */
    public IsolationGuard(
            String nodeName,
            PeerAddress listen,
            List<PeerAddress> peers,
            ConnectionSource control,
            PeerProbes probes,
            SystemAccountMonitor servers,
            ReplicaKeeper replicas,
            ChildControl child) {
        this(
                nodeName,
                listen,
                peers,
                new JetStreamBucketAdmin(control, nodeName),
                probes::probe,
                servers,
                replicas::membership,
                child,
                TimeSource.system());
    }

    IsolationGuard(
            String nodeName,
            PeerAddress listen,
            List<PeerAddress> peers,
            BucketAdmin buckets,
            Probes probes,
            ServerMonitor servers,
            Supplier<LastKnownTopology> membership,
            ChildControl child,
            TimeSource timing) {
        this.ownName = nodeName;
        this.peers = new KnownPeers(
                nodeName,
                peers.stream().distinct().filter(peer -> !peer.equals(listen)).toList());
        this.buckets = buckets;
        this.probes = probes;
        this.servers = servers;
        this.membership = membership;
        this.child = child;
        this.timing = timing;
        this.lastStoreWrite = timing.nanoTime().getAsLong();
        this.lastProbe = lastStoreWrite;
    }

    /**
     * Starts the guard for a node whose store was open before and is being opened again. Writes nothing until {@link
     * #start} is called.
     */
    public void startOpening() {
        opening();
        startAfter(0);
    }

    private void startAfter(long millis) {
        if (!isStarted.getAndSet(true)) {
            service.repeat("the quorum", Duration.ofMillis(millis), () -> Duration.ofMillis(PERIOD_MILLIS), this::check);
        }
    }

    void opening() {
        opening = true;
    }

    /**
     * Starts the guard, or tells a started one that the store is open. Opening the store has confirmed a write to every
     * bucket.
     */
    public void start() {
        opened();
        startAfter(FIRST_CHECK_MILLIS);
    }

    void opened() {
        lastConfirmed = timing.nanoTime().getAsLong();
        opening = false;
    }

    /**
     * Records that a quorum acknowledged a write of this node's store, which spares the guard one of its own. The writes of
     * other nodes do not count: a node may receive them and still be unable to send.
     *
     * @param begunNanos the {@link System#nanoTime} at which the write began
     */
    public void recordStoreWrite(long begunNanos) {
        lastStoreWrite = begunNanos;
    }

    /** Stops the server for a while, so that the other nodes do not wait for its congested link. */
    void withdraw() {
        shouldWithdraw.set(true);
    }

    /** Returns the reason why the server is stopped at the moment, as a sentence; empty if it is not stopped. */
    public Optional<String> suspended() {
        return suspended;
    }

    /** Returns how often the server was stopped by this guard. */
    public long suspensions() {
        return suspensions.get();
    }

    /** Returns the number of this guard's writes that no quorum acknowledged in time. */
    public long unconfirmedWrites() {
        return unconfirmed.get();
    }

    /** Returns the time since the beginning of the last write that a quorum acknowledged. */
    public Duration sinceConfirmed() {
        return Duration.ofMillis(timing.millisSince(lastConfirmed));
    }

    private void check() throws InterruptedException {
        if (!begun) {
            begin();
            begun = true;
        }
        tick();
    }

    /**
     * Prepares the first check. Called when this node's own server is running, so that probes can tell which address is
     * its own.
     */
    void begin() throws InterruptedException {
        long now = timing.nanoTime().getAsLong();
        lastAttempt = now - CONFIRM_EVERY_NANOS;
        if (opening) {
            lastConfirmed = now;
            lastIntroduction = now - INTRODUCE_EVERY_NANOS;
            policy.opening(now);
        } else {
            policy.confirmed(lastConfirmed);
            introduce(now);
        }
    }

    /** Learns which server is at which address. This must happen while all servers are reachable. */
    private void introduce(long now) throws InterruptedException {
        lastIntroduction = now;
        List<PeerAddress> nameless = peers.nameless();
        if (!nameless.isEmpty()) {
            peers.learn(probes.probe(nameless));
        }
    }

    void tick() throws InterruptedException {
        long now = timing.nanoTime().getAsLong();
        boolean open = !opening;
        if (open && policy.isOpening()) {
            policy.confirmed(lastConfirmed);
        }
        if (shouldWithdraw.getAndSet(false) && !policy.isSuspended()) {
            policy.withdraw(now);
            suspend("its link to the other nodes is congested: check its network");
            log.warn(
                    "ended nats-server for about {} s, so that the other nodes do not wait for its congested link",
                    SelfFencingPolicy.WITHDRAWAL.toSeconds());
        }
        if (open && !policy.isSuspended()) {
            confirmIfDue(now);
        }
        if (policy.isSuspicious(timing.nanoTime().getAsLong())) {
            lastProbe = timing.nanoTime().getAsLong();
            decide(probes.probe(peers.others()));
        } else if (open && now - lastIntroduction >= INTRODUCE_EVERY_NANOS) {
            introduce(now);
        }
    }

    private void confirmIfDue(long now) {
        long written = lastStoreWrite;
        if (written - lastConfirmed > 0 && written - lastProbe > 0) { // an earlier one cannot refute the probe
            lastConfirmed = written;
            // It counts as a write of the check before it, or a partition would be noticed up to one period later.
            long check = written - Duration.ofMillis(PERIOD_MILLIS).toNanos();
            policy.confirmed(check);
            lastAttempt = check - lastAttempt > 0 ? check : lastAttempt;
        }
        if (now - lastAttempt >= CONFIRM_EVERY_NANOS) {
            lastAttempt = now;
            confirm(now);
        }
    }

    private void confirm(long begun) {
        if (buckets.confirm(CONFIRMING.get(nextBucket), CONFIRM_LIMIT)) {
            lastConfirmed = begun;
            policy.confirmed(begun);
        } else {
            unconfirmed.incrementAndGet();
            nextBucket = (nextBucket + 1) % CONFIRMING.size(); // the group of this bucket may be electing a leader
        }
    }

    private void decide(List<ProbeResult> reached) {
        SelfFencingPolicy.Observation observation = observation(peers.servers(reached));
        if (policy.isOpening() && observation.clusterSize() == 0) {
            return; // a majority may consist of servers that joined later and are not configured
        }
        String seen = reached.stream().map(ProbeResult::describe).collect(Collectors.joining(", "));
        switch (policy.decide(timing.nanoTime().getAsLong(), observation)) {
            case SUSPEND -> {
                String reason =
                        (policy.isOpening() ? "the store has not opened for " : "no quorum has confirmed a write for ")
                                + sinceConfirmed().toMillis() + " ms, and a majority may be running elsewhere: " + seen;
                suspend(reason);
                log.warn("ended nats-server until the other nodes can be reached: {}", reason);
            }
            case RESUME -> {
                suspended = Optional.empty();
                child.resume(seen);
                log.info("starting nats-server again: {}", seen);
            }
            case STAY -> log.debug("nats-server stays as it is: {}", seen);
        }
    }

    private void suspend(String reason) {
        suspensions.incrementAndGet();
        suspended = Optional.of(reason);
        child.suspend(reason);
    }

    private SelfFencingPolicy.Observation observation(List<KnownPeers.Server> others) {
        Set<String> connected = new TreeSet<>(servers.connectedPeers().orElse(Set.of()));
        connected.remove(ownName);
        connected.removeAll(peers.names());
        LastKnownTopology cluster = policy.isOpening() ? rejoining() : membership.get();
        return new SelfFencingPolicy.Observation(
                others.stream().map(KnownPeers.Server::status).toList(),
                cluster.size(),
                connected.size(),
                cluster.hasMajority(ownName, others, connected));
    }

    /**
     * Returns the topology while the store is opening. A restarted server knows the sizes of its Raft groups from its
     * disk.
     */
    private LastKnownTopology rejoining() {
        if (!policy.isSuspended()) {
            rejoining = rejoining.seen(ClusterState.of(Instant.EPOCH, servers.reports(), 1));
        }
        return rejoining;
    }

    @Override
    public void close() {
        service.close();
    }
}
