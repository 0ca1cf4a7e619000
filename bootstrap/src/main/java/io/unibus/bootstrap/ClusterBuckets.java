package io.unibus.bootstrap;

import io.nats.client.Connection;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.errors.StoreUnusableException;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketLayout;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/** The buckets of a running cluster, for a command that reads or fills them. Existing buckets are not changed. */
public final class ClusterBuckets {
    private static final long LIMIT_MILLIS = 10_000;
    /** Allows for a server on another host far away. */
    private static final Duration ROUND_TRIP = Duration.ofMillis(700);

    private final BucketAdmin admin;
    private final TimeSource time;

    ClusterBuckets(BucketAdmin admin, TimeSource time) {
        this.admin = admin;
        this.time = time;
    }

    /** Manages the buckets over a connection to the account that owns them, which the caller closes. */
    public static ClusterBuckets over(Connection connection) {
        return new ClusterBuckets(
                new JetStreamBucketAdmin(() -> connection, "command", () -> ROUND_TRIP), TimeSource.system());
    }

    /**
     * The state of the buckets of a cluster.
     *
     * @param missing the buckets that do not exist yet
     * @param hasLayoutOne whether any bucket still has the layout of unibus 0.0
     */
    public record Inventory(Set<Bucket> missing, boolean hasLayoutOne) {
        public Inventory {
            missing = Collections.unmodifiableSet(new TreeSet<>(missing));
        }

        /**
         * Requires that records may be written to the existing buckets.
         *
         * @throws StoreUnusableException when they are not upgraded yet
         */
        public void requireWritable() {
            if (hasLayoutOne) {
                throw new StoreUnusableException(
                        "The buckets of the cluster have the layout of unibus 0.0, which this version only reads."
                                + " Nothing was written. To do: upgrade all nodes of the cluster, and try again when"
                                + " they are ready.",
                        null);
            }
        }
    }

    /**
     * Looks up all buckets.
     *
     * @throws StoreUnusableException when a bucket has a newer layout
     * @throws StoreUnavailableException when the servers do not answer within 10 s
     */
    public Inventory inventory() {
        Set<Bucket> missing = EnumSet.noneOf(Bucket.class);
        boolean hasLayoutOne = false;
        for (Bucket bucket : Bucket.values()) {
            BucketResponse response = ask(() -> admin.look(bucket));
            if (response instanceof BucketResponse.Found found) {
                hasLayoutOne |= found.status().layout() == BucketLayout.FIRST;
            } else if (response instanceof BucketResponse.Absent) {
                missing.add(bucket);
            } else {
                throw failure("bucket " + bucket.bucketName() + " cannot be looked up", response);
            }
        }
        return new Inventory(missing, hasLayoutOne);
    }

    /**
     * Returns the present number of replicas of the rooms' bucket.
     *
     * @throws StoreUnavailableException when it is missing, or the servers do not answer within 10 s
     */
    public int replicas() {
        BucketResponse response = ask(() -> admin.look(Bucket.ROOMS));
        if (response instanceof BucketResponse.Found found) {
            return found.status().replicas();
        }
        throw failure("bucket " + Bucket.ROOMS.bucketName() + " cannot be looked up", response);
    }

    /**
     * Creates the given buckets.
     *
     * @throws StoreUnusableException when there are fewer servers than replicas
     * @throws StoreUnavailableException when the servers cannot create them within 10 s
     */
    public void create(Collection<Bucket> buckets, int replicas) {
        for (Bucket bucket : buckets) {
            BucketResponse response = ask(() -> admin.create(bucket, replicas));
            if (response instanceof BucketResponse.TooFewPeers) {
                throw new StoreUnusableException(
                        "The cluster cannot keep " + replicas + " replicas of bucket " + bucket.bucketName()
                                + ": it has fewer servers. To do: start as many nodes first, or give fewer with"
                                + " --replicas.",
                        null);
            }
            if (!(response instanceof BucketResponse.Found)) {
                throw failure("bucket " + bucket.bucketName() + " cannot be created", response);
            }
        }
    }

    /** Repeats a request until the servers answer it, or the time is up. */
    private BucketResponse ask(Supplier<BucketResponse> request) {
        long start = time.nanoTime().getAsLong();
        Backoff backoff = new Backoff(time.random());
        BucketResponse response = request.get();
        while (response instanceof BucketResponse.Silent && time.millisSince(start) < LIMIT_MILLIS) {
            try {
                time.sleeper().sleep(backoff.nextMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return response;
            }
            response = request.get();
        }
        return response;
    }

    private static StoreUnavailableException failure(String problem, BucketResponse response) {
        String reason = response instanceof BucketResponse.Refused refused ? refused.why() : "no answer within 10 s";
        return new StoreUnavailableException(
                "The cluster's " + problem + ": " + reason
                        + ". To do: check that a majority of the nodes runs, and try again.",
                null);
    }
}
