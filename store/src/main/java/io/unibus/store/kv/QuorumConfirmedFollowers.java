package io.unibus.store.kv;

import io.unibus.store.errors.QuorumUnconfirmedException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/** Follows buckets on the servers, through {@link QuorumReadBarriers}. */
public final class QuorumConfirmedFollowers implements ConfirmedFollowers {
    /**
     * The name under which the read barriers write. No node has it. Several processes may use it at once, since a read
     * barrier needs only the acknowledgement of its own write.
     */
    private static final String NODE_NAME = "command";

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final QuorumReadBarriers barriers;
    private final Map<KvBucket, BucketFollower> followers = new HashMap<>();
    private final LongSupplier nanoTime;
    private final Duration timeout;
    private final DamagedReplicas damage;
    /** The replicas that were known to be damaged before the first read. */
    private final Map<KvBucket, Set<String>> avoided = new HashMap<>();

    /**
     * Begins to follow the buckets.
     *
     * @param timeout how long a read barrier may take, and how long {@link #awaitCaughtUp} waits without a new entry
     */
    public QuorumConfirmedFollowers(
            ConnectionSource connections,
            Map<? extends KvBucket, EntryListener> listeners,
            LongSupplier nanoTime,
            Duration timeout,
            DamagedReplicas damage) {
        this.damage = damage;
        listeners.keySet().forEach(bucket -> avoided.put(bucket, Set.copyOf(damage.serversOf(bucket.stream()))));
        this.barriers = QuorumReadBarriers.open(
                connections,
                listeners.keySet(),
                listeners,
                nanoTime,
                new QuorumReadBarrier.Limits(timeout, Duration.ZERO),
                NODE_NAME,
                damage);
        this.nanoTime = nanoTime;
        this.timeout = timeout;
        for (KvBucket bucket : listeners.keySet()) {
            barriers.follower(bucket).ifPresent(follower -> followers.put(bucket, follower));
        }
    }

    @Override
    public void awaitCaughtUp() {
        followers.forEach((bucket, follower) -> {
            try {
                awaitCaughtUp(bucket, follower);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new QuorumUnconfirmedException("interrupted while reading " + bucket.bucketName(), e);
            }
        });
    }

    private void awaitCaughtUp(KvBucket bucket, BucketFollower follower) throws InterruptedException {
        long applied = follower.applied();
        long deadline = nanoTime.getAsLong() + timeout.toNanos();
        while (!isWhole(follower)) {
            if (follower.applied() != applied) {
                applied = follower.applied();
                deadline = nanoTime.getAsLong() + timeout.toNanos();
            } else if (nanoTime.getAsLong() - deadline >= 0) {
                throw new QuorumUnconfirmedException(
                        "bucket " + bucket.bucketName() + " cannot be read: no entry arrived for " + timeout.toSeconds()
                                + " s. To do: check with `unibus status` that a majority of the nodes runs, then try"
                                + " again.",
                        null);
            }
        }
    }

    private static boolean isWhole(BucketFollower follower) throws InterruptedException {
        try {
            follower.awaitConsistent().get(POLL_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof DamagedBucketException damaged) {
                throw damaged;
            }
            throw new IllegalStateException("a follower fails only when it is closed or its bucket is damaged", e);
        }
    }

    @Override
    public void confirmNow() {
        List<CompletableFuture<ReadBarrier.Confirmation>> asked = followers.keySet().stream()
                .map(bucket -> barriers.of(bucket).linearizable())
                .toList();
        asked.forEach(ReadBarrier::await);
        avoided.forEach((bucket, servers) -> {
            if (!servers.containsAll(damage.serversOf(bucket.stream()))) {
                throw DamagedBucketException.foundMeanwhile(bucket);
            }
        });
    }

    @Override
    public void close() {
        barriers.close();
    }
}
