package io.unibus.bootstrap.health;

import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.Message;
import io.unibus.bootstrap.BootstrapException;
import io.unibus.bootstrap.BucketAdmin;
import io.unibus.bootstrap.DiskRecord;
import io.unibus.bootstrap.DiskRecordFile;
import io.unibus.bootstrap.JetStreamBucketAdmin;
import io.unibus.bootstrap.JoinClaim;
import io.unibus.bootstrap.JoinNegotiation;
import io.unibus.bootstrap.PeerAddress;
import io.unibus.bootstrap.Quorum;
import io.unibus.bootstrap.ServerMonitor;
import io.unibus.bootstrap.ServerReport;
import io.unibus.bootstrap.SystemAccountMonitor;
import io.unibus.bootstrap.TimeSource;
import io.unibus.store.kv.ConnectionSource;
import io.unibus.store.records.Bucket;
import io.unibus.store.thread.PeriodicService;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells starting nodes what this node has served, so that they know whether their nats-server may join, and tells
 * those with an empty or old disk whether the cluster has a quorum without them. Also records in the data directory
 * how many nodes the cluster has, and a recent write with the members at that time, unless this node turns out to be removed.
 * Thread-safe; started once, closed by whoever started it.
 */
public final class JoinResponder implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(JoinResponder.class);

    private static final Duration PERIOD = Duration.ofMillis(200);
    private static final long REQUEST_VALIDITY_MILLIS = 2_000;
    private static final Duration CONFIRM_LIMIT = Duration.ofMillis(500);
    /**
     * The time for which an empty disk must have been asking before the quorum check counts. For 3 seconds after a
     * server has stopped, the leader still reports it as present. It could be the server that now comes back without
     * its data.
     */
    private static final long STALE_PRESENCE_MILLIS = 3_000;
    /**
     * The interval between admissions of empty disks. The first one must receive some data before the next one is
     * admitted.
     */
    private static final long ADMISSION_INTERVAL_MILLIS = 5_000;

    private static final long MARK_EVERY_MILLIS = 30_000;
    private static final long MARK_AGAIN_MILLIS = 2_000;
    /** The time before the mark of a node that asks many times a second is looked up again. */
    private static final long LOOK_AGAIN_MILLIS = 500;
    /** A node that has served, and does not join in this time, may be waiting for a quorum. */
    private static final long PROMPT_MILLIS = 500;

    private final String ownName;
    private final PeerAddress listen;
    private final ConnectionSource connections;
    private final BucketAdmin buckets;
    private final ServerMonitor servers;
    private final Supplier<DiskRecordFile> disk;
    private final Supplier<Set<String>> founders;
    private final Supplier<LastKnownTopology> membership;
    private final Consumer<BucketAdmin.Standing> whenRemoved;
    private final InstantSource clock;
    private final TimeSource timing = TimeSource.system();
    private final PeriodicService service = new PeriodicService("join-responder", log);
    private @Nullable Subscribed subscribed;
    private final ConditionLog conditions = new ConditionLog(log);
    /** The last request of each node that needs a quorum without it, by name. */
    private final Map<String, Request> newcomers = new TreeMap<>();

    /** The last look for the mark of each node that asked, by the id of its disk. */
    private final Map<String, Look> looks = new ConcurrentHashMap<>();

    private volatile boolean open;
    private long nextMark = timing.nanoTime().getAsLong();
    private int sizeAtMark;
    private @Nullable Newcomer admitted;
    private @Nullable Confirmation quorum;

    private record Subscribed(Connection connection, Dispatcher dispatcher) {}

    private record Request(boolean isEmpty, long at) {}

    private record Newcomer(String disk, long at) {}

    /** A quorum that was confirmed by a check that began at a time, with the report of this node's server as the leader. */
    private record Confirmation(ServerReport leader, long begun) {}

    private record Look(DiskRecord.Mark mark, Optional<Boolean> held, long at) {}

    /**
     * Creates the responder. Call {@link #start} to begin.
     *
     * @param listen the route address of this node's server
     * @param founders returns the ids of the disks with which this node founds a new cluster, if it does
     * @param replicas provides the size of the cluster
     * @param whenRemoved is called once if this node was removed from the cluster
     */
    public JoinResponder(
            String ownName,
            PeerAddress listen,
            ConnectionSource control,
            SystemAccountMonitor servers,
            Supplier<DiskRecordFile> disk,
            Supplier<Set<String>> founders,
            ReplicaKeeper replicas,
            Consumer<BucketAdmin.Standing> whenRemoved,
            InstantSource clock) {
        this.ownName = ownName;
        this.listen = listen;
        this.connections = control;
        this.buckets = new JetStreamBucketAdmin(control, ownName, servers::roundTrip);
        this.servers = servers;
        this.disk = disk;
        this.founders = founders;
        this.membership = replicas::membership;
        this.whenRemoved = whenRemoved;
        this.clock = clock;
    }

    public void start() {
        service.repeat("the join requests", PERIOD, this::check);
    }

    private void check() {
        try {
            follow(connections.connection());
        } catch (RuntimeException notConnected) {
            log.debug("join requests cannot be answered without a connection", notConnected);
            return;
        }
        if (disk.get().record().served()) {
            LastKnownTopology topology = membership.get();
            disk.get()
                    .update(record -> topology.size() > 0
                            ? record.withNodes(topology.size(), topology.namesFor(ownName))
                            : record);
            mark(topology.size());
        }
        if (isAskedByNewcomers()) {
            long begun = timing.nanoTime().getAsLong();
            Optional<ServerReport> leader = leaderWithQuorum();
            synchronized (this) {
                quorum = leader.map(report -> new Confirmation(report, begun)).orElse(null);
            }
        }
        conditions.update(newcomersWithoutQuorum());
    }

    /** Tells the responder that a quorum of every bucket has accepted a write of this node. */
    public void opened() {
        open = true;
    }

    /** Marks the disk from time to time, and at once when a node was added or removed. */
    private void mark(int size) {
        if (!open || (size == sizeAtMark && timing.nanoTime().getAsLong() - nextMark < 0)) {
            return;
        }
        sizeAtMark = size;
        Optional<DiskRecord.Mark> mark = buckets.mark(clock.instant())
                .map(write -> write.withMembers(members()))
                .filter(write -> isStillMember());
        long pause =
                mark.filter(write -> !write.members().isEmpty()).isPresent() ? MARK_EVERY_MILLIS : MARK_AGAIN_MILLIS;
        nextMark = timing.nanoTime().getAsLong() + TimeUnit.MILLISECONDS.toNanos(pause);
        try {
            mark.ifPresent(latest -> disk.get().update(record -> record.withMark(latest)));
        } catch (BootstrapException e) {
            log.warn("{}", e.getMessage());
        }
    }

    /** Returns whether this node is known not to be removed. A removed disk gets no later mark, since its mark identifies it. */
    private boolean isStillMember() {
        Optional<BucketAdmin.Standing> standing = buckets.claimName(disk.get().record());
        if (standing.isPresent() && standing.get() != BucketAdmin.Standing.MEMBER) {
            open = false;
            whenRemoved.accept(standing.get());
            return false;
        }
        return standing.isPresent();
    }

    /** Asks the leader for the members. A list from before the mark could lack a new node, which would pass for removed. */
    private Set<String> members() {
        return servers.reports().stream()
                .filter(report -> report.leadsMeta() && report.metaTolerance() >= 0)
                .filter(leader -> leader.metaMemberIds().size() == leader.metaSize())
                .map(ServerReport::metaMemberIds)
                .findFirst()
                .orElse(Set.of());
    }

    /** Returns a sentence if nodes with empty disks are waiting and too few nodes with data are left to admit them. */
    public List<String> problems() {
        return conditions.sentences();
    }

    private synchronized boolean isAskedByNewcomers() {
        newcomers.values().removeIf(last -> timing.millisSince(last.at()) >= REQUEST_VALIDITY_MILLIS);
        return !newcomers.isEmpty();
    }

    private synchronized Map<String, String> newcomersWithoutQuorum() {
        int size = membership.get().size();
        List<String> empty = newcomers.entrySet().stream()
                .filter(newcomer -> newcomer.getValue().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
        if (empty.isEmpty() || size == 0 || size - empty.size() >= Quorum.majority(size)) {
            return Map.of();
        }
        return Map.of(
                "waiting",
                String.join(", ", empty)
                        + " came back with an empty data directory, and too few nodes with data are left: start"
                        + " them with their previous data directories");
    }

    /**
     * Returns the report of this node's server if the cluster has a quorum: that server leads the meta group with a majority
     * present, and every bucket accepts a write.
     */
    private Optional<ServerReport> leaderWithQuorum() {
        return servers.reports().stream()
                .filter(report -> report.name().equals(ownName) && report.leadsMeta())
                .filter(report -> report.metaTolerance() >= 0)
                .findFirst()
                .filter(report ->
                        Arrays.stream(Bucket.values()).allMatch(bucket -> buckets.confirm(bucket, CONFIRM_LIMIT)));
    }

    /**
     * Subscribes to join requests if the connection object has changed. After a reconnect, the client library itself
     * renews the subscription.
     */
    private void follow(Connection connection) {
        @Nullable Subscribed last = subscribed;
        if (last == null || !last.connection().equals(connection)) {
            Dispatcher dispatcher = connection.createDispatcher();
            subscribed = new Subscribed(connection, dispatcher);
            dispatcher.subscribe(JoinNegotiation.SUBJECT, question -> answer(connection, question));
        }
    }

    private void answer(Connection connection, Message question) {
        @Nullable String reply = question.getReplyTo();
        Optional<JoinClaim> asking = JoinClaim.parse(question.getData());
        if (reply != null && asking.isPresent()) {
            connection.publish(reply, claim(connection, asking.get()).toJson());
        }
    }

    private JoinClaim claim(Connection connection, JoinClaim asking) {
        DiskRecord own = disk.get().record();
        boolean isMember =
                own.cluster().isPresent() && own.cluster().equals(asking.disk().cluster());
        return new JoinClaim(
                ownName,
                String.valueOf(connection.getServerInfo().getServerId()),
                listen.toString(),
                own,
                true,
                (!isMember || asking.waitingMillis() >= PROMPT_MILLIS) && admits(asking),
                isMember ? holdsMark(asking.disk()) : Optional.empty(),
                founders.get(),
                0);
    }

    private Optional<Boolean> holdsMark(DiskRecord asking) {
        if (asking.mark().isEmpty()) {
            return Optional.of(true); // it served for a moment, or with unibus 0.0
        }
        DiskRecord.Mark mark = asking.mark().get();
        @Nullable Look last = looks.get(asking.disk());
        if (last == null
                || !last.mark().equals(mark)
                || (!last.held().equals(Optional.of(true)) && timing.millisSince(last.at()) >= LOOK_AGAIN_MILLIS)) {
            last = new Look(mark, buckets.holds(mark), timing.nanoTime().getAsLong());
            looks.put(asking.disk(), last);
        }
        return last.held();
    }

    /**
     * Returns whether a node with an empty or old disk may join: a quorum must have committed a write since the node began to
     * ask, so that its disk had no part in that quorum. Nor may the next quorum depend on it.
     */
    private synchronized boolean admits(JoinClaim asking) {
        long now = timing.nanoTime().getAsLong();
        String newcomer = asking.disk().disk();
        newcomers.put(asking.name(), new Request(!asking.hasServed(), now));
        @Nullable Newcomer last = admitted;
        boolean isNext = last == null
                || last.disk().equals(newcomer)
                || timing.millisSince(last.at()) >= ADMISSION_INTERVAL_MILLIS;
        boolean admits = isNext
                && quorum != null
                && timing.millisSince(quorum.begun()) + STALE_PRESENCE_MILLIS <= asking.waitingMillis()
                && !quorum.leader().wouldDependOn(asking.name());
        if (admits) {
            admitted = new Newcomer(newcomer, now);
        }
        return admits;
    }

    @Override
    public void close() {
        service.close();
        @Nullable Subscribed last = subscribed;
        if (last != null && last.connection().getStatus() != Connection.Status.CLOSED) {
            last.connection().closeDispatcher(last.dispatcher());
        }
    }
}
