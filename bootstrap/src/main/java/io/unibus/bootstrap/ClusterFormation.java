package io.unibus.bootstrap;

import io.unibus.store.errors.StoreUnusableException;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketLayout;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens or creates the five JetStream buckets when a node starts, and tries again until enough servers are there. Use
 * it once, in one thread.
 */
final class ClusterFormation {
    private static final Logger log = LoggerFactory.getLogger(ClusterFormation.class);

    /** The time for which a bucket may wait for enough servers before it is created with one replica. */
    private static final long TIMEOUT_MILLIS = 2_000;

    private static final long LOG_EVERY_MILLIS = 5_000;
    private static final long RAISE_EVERY_MILLIS = 1_000;
    private static final Duration CONFIRM_LIMIT = Duration.ofMillis(500);

    private final BucketAdmin buckets;
    private final int target;
    private final ClusterAdmission admission;
    private final Duration limit;
    private final Supplier<String> peers;
    private final InstantSource clock;
    private final TimeSource timing;
    private final Backoff backoff;

    private final Map<Bucket, BucketStatus> open = new EnumMap<>(Bucket.class);
    private final Map<Bucket, Long> raisedAt = new EnumMap<>(Bucket.class);
    private final Set<Bucket> confirmed = EnumSet.noneOf(Bucket.class);
    private String waitingFor = "the servers have not answered yet";
    private OptionalLong tooFewPeersSince = OptionalLong.empty();
    private boolean formed;
    private Optional<String> cluster = Optional.empty();
    private final Map<String, Instant> created = new TreeMap<>();

    /**
     * Creates the formation. Call {@link #run} to begin.
     *
     * @param peers describes which other servers are missing; returns an empty text if none is. A call may take half a
     *     second
     */
    ClusterFormation(
            BucketAdmin buckets,
            int target,
            ClusterAdmission admission,
            Duration limit,
            Supplier<String> peers,
            InstantSource clock,
            TimeSource timing) {
        this.buckets = buckets;
        this.target = target;
        this.admission = admission;
        this.limit = limit;
        this.peers = peers;
        this.clock = clock;
        this.timing = timing;
        this.backoff = new Backoff(timing.random());
    }

    /**
     * Opens the buckets.
     *
     * @throws BootstrapException at the time limit, or when interrupted
     */
    Bootstrap.Opened run() {
        long begin = timing.nanoTime().getAsLong();
        long logged = begin;
        try {
            while (!round()) {
                if (timing.millisSince(begin) >= limit.toMillis()) {
                    throw new BootstrapException(
                            "the store did not open within " + limit.toSeconds() + " s: " + reason(), null);
                }
                if (timing.millisSince(logged) >= LOG_EVERY_MILLIS) {
                    logged = timing.nanoTime().getAsLong();
                    log.info("the store is not open after {} s: {}", timing.millisSince(begin) / 1_000, reason());
                }
                timing.sleeper().sleep(backoff.nextMillis());
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BootstrapException("interrupted while the store was opening: " + waitingFor, e);
        }
        int replicas =
                open.values().stream().mapToInt(BucketStatus::replicas).min().orElse(0);
        return new Bootstrap.Opened(
                replicas, cluster.orElseThrow(), created, Duration.ofMillis(timing.millisSince(begin)));
    }

    /** Returns whether any of the opened buckets had an older layout than nodes serve. */
    boolean needsUpgrade() {
        return open.values().stream().anyMatch(status -> status.layout() < BucketLayout.CURRENT);
    }

    private String reason() {
        String missing = peers.get();
        return missing.isEmpty() ? waitingFor : waitingFor + "; " + missing;
    }

    /** Makes one attempt. Returns whether the store is open. */
    private boolean round() {
        for (Bucket bucket : Bucket.values()) {
            if (!open(bucket)) {
                return false; // the servers would not answer for the other buckets either
            }
        }
        formed = formed || buckets.isFormed();
        if (!formed && !allAtTarget()) {
            return false;
        }
        for (Bucket bucket : Bucket.values()) {
            if (!confirmed(bucket)) {
                return false;
            }
        }
        return identified() && (formed || recordFormed());
    }

    /**
     * Checks that all buckets belong to the same cluster, and to this node's. If several nodes create a cluster at the
     * same time, the id that was written first counts.
     */
    private boolean identified() {
        for (Bucket bucket : Bucket.values()) {
            Optional<String> found = buckets.cluster(bucket, cluster.orElse(admission.cluster()));
            Optional<Instant> time = buckets.created(bucket);
            if (found.isEmpty() || time.isEmpty()) {
                waitingFor = "bucket " + bucket.bucketName() + " does not say to which cluster it belongs";
                return false;
            }
            String expected = cluster.orElse(admission.served() ? admission.cluster() : found.get());
            if (!found.get().equals(expected)) {
                throw new StoreUnusableException(
                        "bucket " + bucket.bucketName() + " belongs to cluster " + found.get()
                                + ", and this node's data directory to cluster " + expected
                                + ". Nothing was changed. To do: start this node with its previous data directory"
                                + " from that cluster, or with an empty one",
                        null);
            }
            cluster = found;
            created.put(bucket.bucketName(), time.get());
        }
        return true;
    }

    private boolean open(Bucket bucket) {
        if (Optional.ofNullable(open.get(bucket)).map(BucketStatus::republishes).orElse(false)) {
            return true;
        }
        BucketResponse response = buckets.look(bucket);
        if (response instanceof BucketResponse.Absent && admission.mayCreate()) {
            response = create(bucket);
        } else if (response instanceof BucketResponse.Found found
                && !found.status().republishes()) {
            response = buckets.configure(bucket, found.status().replicas());
        }
        if (response instanceof BucketResponse.Found found) {
            open.put(bucket, found.status());
            backoff.restart();
            return found.status().republishes();
        }
        waitingFor = "bucket " + bucket.bucketName() + " is not open: " + describe(response);
        return false;
    }

    private BucketResponse create(Bucket bucket) {
        BucketResponse response = buckets.create(bucket, target);
        if (!(response instanceof BucketResponse.TooFewPeers)) {
            return response;
        }
        if (tooFewPeersSince.isEmpty()) {
            tooFewPeersSince = OptionalLong.of(timing.nanoTime().getAsLong());
        }
        if (timing.millisSince(tooFewPeersSince.getAsLong()) < TIMEOUT_MILLIS) {
            return response;
        }
        log.info("creating bucket {} with one replica for now: too few servers for {}", bucket.bucketName(), target);
        return buckets.create(bucket, 1);
    }

    private String describe(BucketResponse response) {
        if (response instanceof BucketResponse.TooFewPeers) {
            return "too few servers for " + target + " replicas";
        }
        if (response instanceof BucketResponse.Refused refused) {
            return refused.why();
        }
        if (response instanceof BucketResponse.Silent silent) {
            return "no answer, so there is no meta leader or no connection (" + silent.why() + ")";
        }
        return "it is missing, although this cluster is not new";
    }

    /**
     * Returns whether all buckets have their target number of replicas, and adds replicas where they have not. A new
     * cluster must not accept writes that the loss of one node could destroy.
     */
    private boolean allAtTarget() {
        boolean all = true;
        for (Bucket bucket : Bucket.values()) {
            BucketResponse response = buckets.look(bucket);
            if (response instanceof BucketResponse.Found found) {
                open.put(bucket, found.status());
                if (!found.status().isWholeAt(target)) {
                    waitingFor = behind(bucket, found.status());
                    raise(bucket, found.status());
                    all = false;
                }
            } else {
                waitingFor = "bucket " + bucket.bucketName() + " does not answer: " + describe(response);
                return false;
            }
        }
        return all;
    }

    private String behind(Bucket bucket, BucketStatus status) {
        long present =
                status.followers().stream().filter(ReplicaReport::isCaughtUp).count() + 1;
        return "the new cluster is not complete: bucket " + bucket.bucketName() + " has " + status.replicas() + " of "
                + target + " replicas, " + present + " of them current";
    }

    private void raise(Bucket bucket, BucketStatus status) {
        long now = timing.nanoTime().getAsLong();
        Long last = raisedAt.get(bucket);
        if (status.replicas() < target && (last == null || timing.millisSince(last) >= RAISE_EVERY_MILLIS)) {
            raisedAt.put(bucket, now);
            if (buckets.configure(bucket, target) instanceof BucketResponse.Found) {
                log.info("raised bucket {} from {} to {} replicas", bucket.bucketName(), status.replicas(), target);
                backoff.restart();
            }
        }
    }

    private boolean confirmed(Bucket bucket) {
        if (confirmed.contains(bucket)) {
            return true;
        }
        if (buckets.confirm(bucket, CONFIRM_LIMIT)) {
            confirmed.add(bucket);
            return true;
        }
        waitingFor = "no quorum of bucket " + bucket.bucketName() + " accepts writes";
        return false;
    }

    private boolean recordFormed() {
        Instant now = clock.instant();
        if (buckets.recordFormed(now)) {
            log.info("the cluster has formed: replicas of each bucket: {}", target);
            return true;
        }
        waitingFor = "no quorum of bucket " + Bucket.USERS.bucketName() + " accepts writes";
        return false;
    }
}
