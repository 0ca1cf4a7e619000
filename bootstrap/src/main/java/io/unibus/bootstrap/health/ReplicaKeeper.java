package io.unibus.bootstrap.health;

import io.unibus.bootstrap.BucketAdmin;
import io.unibus.bootstrap.BucketResponse;
import io.unibus.bootstrap.PeerId;
import io.unibus.bootstrap.RouteMap;
import io.unibus.bootstrap.ServerMonitor;
import io.unibus.bootstrap.ServerReport;
import io.unibus.store.thread.PeriodicService;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the replicas of the buckets every second, or every 2 seconds while all is well. Adds missing replicas as soon
 * as there are enough servers, and logs once what is degraded. Only the node whose server leads the meta group changes
 * buckets. Thread-safe; started once, closed by whoever started it.
 */
public final class ReplicaKeeper implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ReplicaKeeper.class);

    private static final long PERIOD_MILLIS = 1_000;
    private static final int PERIODS_WHEN_WELL = 2;
    /**
     * The number of consecutive checks that must find a problem before it is logged. Since servers answer at different
     * moments, a single check may be wrong.
     */
    private static final int CHECKS_BEFORE_LOG = 3;

    private final String ownName;
    private final int ownReplicas;
    private final ServerMonitor servers;
    private final BucketAdmin buckets;
    private final Supplier<List<Heartbeat>> others;
    private final InstantSource clock;
    private final ConditionLog conditions = new ConditionLog(log);
    private final Map<String, Integer> seen = new TreeMap<>();
    private Map<String, String> believed = Map.of();

    /** Goes by the last report of a meta leader, which a missing route may hide. */
    private Predicate<String> isMember = name -> true;

    private final PeriodicService service = new PeriodicService("replica-keeper", log);
    private volatile ClusterState state;
    private volatile LastKnownTopology topology = LastKnownTopology.UNKNOWN;

    /**
     * Creates the keeper. Call {@link #start} to begin.
     *
     * @param nodeName the name of this node and of its server
     * @param replicas the number of replicas that this node wants the buckets to have
     */
    public ReplicaKeeper(
            String nodeName,
            int replicas,
            ServerMonitor servers,
            BucketAdmin buckets,
            Supplier<List<Heartbeat>> others,
            InstantSource clock) {
        this.ownName = nodeName;
        this.ownReplicas = replicas;
        this.servers = servers;
        this.buckets = buckets;
        this.others = others;
        this.clock = clock;
        this.state = ClusterState.unknown(clock.instant(), replicas);
    }

    public void start() {
        service.repeat("the replicas", Duration.ZERO, this::pause, this::check);
    }

    /** Returns the state at the last check, which is at most some seconds old; see {@link ClusterState#at}. */
    public ClusterState state() {
        return state;
    }

    /** Returns the last known number of servers, including absent ones, or the given one before the first report. */
    public int clusterSizeOr(int assumed) {
        return topology.sizeOr(assumed);
    }

    /** Returns the last known topology of the cluster. */
    LastKnownTopology membership() {
        return topology;
    }

    private Duration pause() {
        return Duration.ofMillis((state.isDegraded() ? 1 : PERIODS_WHEN_WELL) * PERIOD_MILLIS);
    }

    /** Checks the replicas once and changes buckets if necessary. */
    void check() {
        List<Integer> wanted = wanted();
        ClusterState first = ask(wanted);
        // during a write a leader does not call all replicas current
        ClusterState now = first.isDegraded() && !state.isDegraded() ? ask(wanted) : first;
        state = now;
        topology = topology.seen(now);
        conditions.update(believed(now.degraded()));
        if (now.metaLeader().map(ownName::equals).orElse(false)) {
            now.buckets().forEach(bucket -> change(bucket, now, wanted));
        }
    }

    private ClusterState ask(List<Integer> wanted) {
        Instant now = clock.instant();
        List<ServerReport> reports = servers.reports();
        return ClusterState.of(now, reports, routesOfMembers(reports), ReplicaTarget.target(wanted));
    }

    /** Leaves out the servers that were removed or are not admitted yet, since no peer and no quorum depends on their routes. */
    private RouteMap routesOfMembers(List<ServerReport> reports) {
        reports.stream().filter(ServerReport::leadsMeta).findFirst().ifPresent(leader -> {
            Set<String> ids = leader.metaMemberIds();
            isMember = name -> ids.contains(PeerId.of(name));
        });
        return reports.size() > 1
                ? servers.routesOf(reports.stream().map(ServerReport::name).toList())
                        .among(isMember)
                : RouteMap.UNKNOWN;
    }

    private List<Integer> wanted() {
        List<Integer> wanted = new ArrayList<>(List.of(ownReplicas));
        others.get().forEach(node -> wanted.add(node.replicas()));
        return wanted;
    }

    /**
     * Returns the problems that several consecutive checks have found. A server that is slow once is not a problem. While
     * there is a new one that is not believed yet, the earlier ones are not over: it may be what they have become.
     */
    Map<String, String> believed(List<String> sentences) {
        seen.keySet().retainAll(sentences);
        Map<String, String> now = new TreeMap<>();
        for (String sentence : sentences) {
            if (seen.merge(sentence, 1, Integer::sum) >= CHECKS_BEFORE_LOG) {
                now.put(sentence, "the store is degraded: " + sentence);
            }
        }
        if (now.size() < sentences.size()) {
            now.putAll(believed);
        }
        believed = now;
        return now;
    }

    private void change(ClusterState.BucketState bucket, ClusterState now, List<Integer> wanted) {
        if (bucket.configured() == 0 || !bucket.quorum()) {
            return; // missing buckets are created when the store opens, and changes need a quorum
        }
        int goal = ReplicaTarget.next(bucket.configured(), wanted, now.servers().size(), now.clusterSize());
        if (goal == bucket.configured()) {
            return;
        }
        BucketResponse response = buckets.configure(bucket.bucket(), goal);
        if (response instanceof BucketResponse.Found) {
            log.info(
                    "changed bucket {} from {} to {} replicas",
                    bucket.bucket().bucketName(),
                    bucket.configured(),
                    goal);
        } else {
            log.debug("bucket {} stays at {}: {}", bucket.bucket().bucketName(), bucket.configured(), response);
        }
    }

    @Override
    public void close() {
        service.close();
    }
}
