package io.unibus.bootstrap;

import io.unibus.store.kv.ConnectionSource;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;

/**
 * Creates or opens the five buckets, also on a cluster that is still forming. Never removes or recreates existing
 * buckets. A new cluster is open once every bucket has its target number of replicas and all replicas are current. A
 * cluster that was in this state before is open as soon as a quorum of every bucket accepts a write; {@code
 * health.ReplicaKeeper} takes care of the remaining replicas. Thread-safe.
 */
public final class Bootstrap {
    private final String nodeName;
    private final ConnectionSource control;
    private final SystemAccountMonitor servers;
    private final PeerProbes probes;
    private final List<PeerAddress> peers;
    private final InstantSource clock;

    /**
     * Creates the bootstrap. Call {@link #open} to begin.
     *
     * @param control the connection to this node's own server, with the account that owns the buckets
     * @param peers the route addresses of the servers of the cluster, which may include the own one; empty for a node
     *     without a cluster
     */
    public Bootstrap(
            String nodeName,
            ConnectionSource control,
            SystemAccountMonitor servers,
            PeerProbes probes,
            List<PeerAddress> peers,
            InstantSource clock) {
        this.nodeName = nodeName;
        this.control = control;
        this.servers = servers;
        this.probes = probes;
        this.peers = List.copyOf(peers);
        this.clock = clock;
    }

    /**
     * The state of the opened store.
     *
     * @param replicas the smallest configured number of replicas of any bucket
     * @param cluster the id of the cluster, which is stored in each bucket
     * @param created the creation time of each bucket, by the bucket's name
     * @param took the time that opening took
     */
    public record Opened(int replicas, String cluster, Map<String, Instant> created, Duration took) {
        public Opened {
            created = Map.copyOf(created);
        }
    }

    /**
     * Opens the store, and returns when it is open. Logs every 5 seconds what it is waiting for.
     *
     * @param replicas the target number of replicas, 1 to 5
     * @param admission the cluster to which the buckets must belong, and whether they may be created
     * @param limit the time limit for opening; an upgrade of the buckets that makes progress may take longer
     * @param conversion converts the records of buckets that have an older layout; see {@link LayoutUpgradeLoop}
     * @throws BootstrapException at the time limit, naming what was waited for; or when interrupted, with the flag set
     * @throws io.unibus.store.errors.StoreUnusableException when the buckets belong to another cluster, have a newer layout,
     *     or cannot be converted
     */
    public Opened open(int replicas, ClusterAdmission admission, Duration limit, Runnable conversion) {
        if (replicas < 1 || replicas > 5) {
            throw new IllegalArgumentException("replicas are 1 to 5, not " + replicas);
        }
        BucketAdmin buckets = new JetStreamBucketAdmin(control, nodeName, servers::roundTrip);
        ClusterFormation formation = new ClusterFormation(
                buckets,
                replicas,
                admission,
                limit,
                new MissingPeers(nodeName, admission.mayCreate() ? replicas : 0, peers, servers, probes),
                clock,
                TimeSource.system());
        Opened opened = formation.run();
        if (formation.needsUpgrade()) {
            new LayoutUpgradeLoop(buckets, nodeName, conversion, limit, TimeSource.system()).run();
        }
        return opened;
    }
}
