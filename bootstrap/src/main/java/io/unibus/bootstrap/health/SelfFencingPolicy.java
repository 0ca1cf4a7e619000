package io.unibus.bootstrap.health;

import io.unibus.bootstrap.ProbeResult;
import io.unibus.bootstrap.Quorum;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/**
 * Decides when an isolated node must stop its own server (self-fencing). An isolated server starts elections, and when
 * it comes back, its higher term forces the healthy majority to elect again. This is avoided if the server is stopped
 * before its first election, 4 seconds after the partition begins, and started when the partition is over. If no
 * majority can be working elsewhere, the server keeps running, because peers on this host still need their bus.
 * Deterministic; not thread-safe.
 */
final class SelfFencingPolicy {
    /** The time without a confirmed write after which the peers are probed. Two writes have failed by then. */
    private static final long SUSPICIOUS_NANOS = Duration.ofSeconds(1).toNanos();
    /**
     * The time after which stopping the server is no longer useful, because every follower without a leader has started
     * an election by then.
     */
    private static final long TOO_LATE_NANOS = Duration.ofSeconds(9).toNanos();
    /**
     * The time that a restarted server gets to find its groups. Also avoids frequent restarts in an unstable network.
     */
    private static final long GRACE_NANOS = Duration.ofSeconds(10).toNanos();
    /**
     * The time for which peers without a running server must be reachable. They may be about to start their servers.
     */
    private static final long STEADY_NANOS = Duration.ofSeconds(1).toNanos();
    /**
     * The time after which peers that accept connections but send nothing count as unreachable. A partition looks like
     * this behind a load balancer or a proxy. The time is long enough for a busy host to answer.
     */
    private static final long SILENT_NANOS = Duration.ofSeconds(5).toNanos();
    /**
     * The time after which the server is started although the state of all peers is unknown, so that a failed name
     * server cannot keep it stopped.
     */
    private static final long BLIND_NANOS = Duration.ofSeconds(10).toNanos();
    /**
     * The number of consecutive probes that must indicate isolation. A single one may fail because of a lost packet.
     */
    private static final int REQUIRED_PROBES = 2;

    /** The time for which a node with a congested link leaves the work to the others. */
    static final Duration WITHDRAWAL = Duration.ofSeconds(30);

    private boolean suspended;
    private OptionalLong withdrawnAt = OptionalLong.empty();
    private int neededProbes;
    private boolean everConfirmed;
    private boolean opening;
    private long quietSince;
    private int isolatedProbes;
    private boolean silent;
    private long silentSince;
    private boolean reachable;
    private long reachableSince;
    private boolean blind;
    private long blindSince;

    enum Decision {
        STAY,
        SUSPEND,
        RESUME
    }

    /**
     * The observed state of the other servers.
     *
     * @param peers the status of every other configured server
     * @param clusterSize the last reported number of servers in the cluster; 0 if unknown
     * @param connected the number of servers that are connected to this node's and are not configured, so that they are
     *     not probed
     * @param ofBucketMajority whether this node's server can be in the majority of a bucket, which then cannot be
     *     elsewhere
     */
    record Observation(List<ProbeResult.Status> peers, int clusterSize, int connected, boolean ofBucketMajority) {
        Observation {
            peers = List.copyOf(peers);
        }

        /** Asks for more than a majority, since a stream can have its replicas on only three of five. */
        boolean allOthersRun() {
            return count(ProbeResult.Status.REACHABLE) >= Math.max(2, clusterSize > 0 ? clusterSize - 1 : peers.size());
        }

        private int count(ProbeResult.Status status) {
            return (int) peers.stream().filter(status::equals).count();
        }

        /**
         * Returns whether a majority may be working elsewhere. Configured addresses that no longer belong to the
         * cluster must not make a majority appear there.
         */
        boolean majorityElsewhere(boolean silentIsUnreachable) {
            int size = Math.max(peers.size() + 1, clusterSize);
            int unreachable = count(ProbeResult.Status.UNREACHABLE)
                    + (silentIsUnreachable ? count(ProbeResult.Status.PAUSED) : 0);
            int here = 1 + peers.size() - unreachable + connected;
            return !ofBucketMajority && Math.min(unreachable, size - here) >= Quorum.majority(size);
        }

        /**
         * Returns whether this node and the given number of reachable servers can be a majority, assuming that all
         * servers that are not configured are reachable too. Addresses that no longer belong to the cluster do not
         * raise the required number, because the server might then stay stopped forever.
         */
        boolean canBeMajority(int reachable) {
            int configured = peers.size() + 1;
            int size = clusterSize > 0 ? clusterSize : configured;
            int unseen = Math.max(0, size - configured);
            return reachable + 1 >= Math.max(2, Quorum.majority(size) - unseen);
        }
    }

    boolean isSuspended() {
        return suspended;
    }

    /**
     * Begins the opening of the store on a server that has groups from an earlier run. Without the others, it starts
     * elections like an isolated server.
     */
    void opening(long now) {
        opening = true;
        quietSince = now;
    }

    /** Records that the server is stopped, and stays so for {@link #WITHDRAWAL} unless another one is missing. */
    void withdraw(long now) {
        suspend();
        withdrawnAt = OptionalLong.of(now);
        neededProbes = 0;
    }

    private void suspend() {
        suspended = true;
        reachable = false;
        blind = false;
    }

    private boolean staysWithdrawn(long now, Observation observation) {
        neededProbes = observation.allOthersRun() ? 0 : neededProbes + 1;
        return withdrawnAt.isPresent()
                && now - withdrawnAt.getAsLong() < WITHDRAWAL.toNanos()
                && neededProbes <= REQUIRED_PROBES;
    }

    boolean isOpening() {
        return opening;
    }

    /**
     * Records that a quorum acknowledged a write.
     *
     * @param begun the time when the write began
     */
    void confirmed(long begun) {
        quietSince = (everConfirmed || opening) && quietSince - begun > 0 ? quietSince : begun; // keeps a grace period
        everConfirmed = true;
        opening = false;
        isolatedProbes = 0;
        silent = false;
    }

    /** Returns whether the peers must be probed. */
    boolean isSuspicious(long now) {
        long quiet = now - quietSince;
        boolean early = opening ? quiet < 0 : !everConfirmed || quiet < SUSPICIOUS_NANOS;
        return suspended || (!early && quiet < TOO_LATE_NANOS);
    }

    Decision decide(long now, Observation observation) {
        if (!isSuspicious(now)) {
            return Decision.STAY;
        }
        if (!suspended) {
            isolatedProbes = observation.majorityElsewhere(isSilentForLong(now, observation)) ? isolatedProbes + 1 : 0;
            if (isolatedProbes < REQUIRED_PROBES) {
                return Decision.STAY;
            }
            suspend();
            return Decision.SUSPEND;
        }
        if (staysWithdrawn(now, observation) || !canResume(now, observation)) {
            return Decision.STAY;
        }
        withdrawnAt = OptionalLong.empty();
        suspended = false;
        isolatedProbes = 0;
        quietSince = now + GRACE_NANOS;
        return Decision.RESUME;
    }

    /**
     * Returns whether a majority may be working behind addresses that accept connections but have sent nothing for a
     * long time.
     */
    private boolean isSilentForLong(long now, Observation observation) {
        boolean silentNow = observation.majorityElsewhere(true);
        if (silentNow && !silent) {
            silentSince = now;
        }
        silent = silentNow;
        return silent && now - silentSince >= SILENT_NANOS;
    }

    /**
     * Returns whether the server can be started again. After a partition between all nodes, all servers are stopped. So
     * reachable hosts are enough if no server is running, because otherwise no node would start first.
     */
    private boolean canResume(long now, Observation observation) {
        int running = observation.count(ProbeResult.Status.REACHABLE);
        if (observation.canBeMajority(running)) {
            return true;
        }
        boolean blindNow = observation.count(ProbeResult.Status.UNKNOWN) + observation.count(ProbeResult.Status.PAUSED)
                == observation.peers().size();
        if (blindNow && !blind) {
            blindSince = now;
        }
        blind = blindNow;
        boolean hostsReachable = observation.canBeMajority(running
                + observation.count(ProbeResult.Status.REFUSED)
                + observation.count(ProbeResult.Status.STRANGER));
        if (hostsReachable && !reachable) {
            reachableSince = now;
        }
        reachable = hostsReachable;
        return (hostsReachable && now - reachableSince >= STEADY_NANOS) || (blind && now - blindSince >= BLIND_NANOS);
    }
}
