package io.unibus.store.kv;

import io.unibus.store.thread.DaemonThreads;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.LongSupplier;

/**
 * The read barriers of several buckets, and the followers of those that have a listener. Thread-safe; the caller who
 * opened it closes it, before the NATS connection.
 */
public final class QuorumReadBarriers implements AutoCloseable {
    /**
     * The longest time to wait for the write of a read barrier, however long the operation timeout. Without a quorum, a
     * new write follows every quarter of a second; with a longer limit, they would still block other writes when the
     * quorum is back.
     */
    private static final Duration LONGEST_WRITE = Duration.ofSeconds(2);

    private final ScheduledThreadPoolExecutor executor;
    private final JetStreamWriter writer;
    private final Map<KvBucket, BucketFollower> followers;
    private final Map<KvBucket, QuorumReadBarrier> barriers;

    private QuorumReadBarriers(
            ScheduledThreadPoolExecutor executor,
            JetStreamWriter writer,
            Map<KvBucket, BucketFollower> followers,
            Map<KvBucket, QuorumReadBarrier> barriers) {
        this.executor = executor;
        this.writer = writer;
        this.followers = followers;
        this.barriers = barriers;
    }

    /**
     * Starts to follow the buckets that have a listener; returns at once.
     *
     * @param node the name of this node, unique in the cluster, in characters that a key may have
     */
    public static QuorumReadBarriers open(
            ConnectionSource connections,
            Collection<? extends KvBucket> buckets,
            Map<? extends KvBucket, EntryListener> listeners,
            LongSupplier nanoTime,
            QuorumReadBarrier.Limits limits,
            String node,
            DamagedReplicas damage) {
        ScheduledThreadPoolExecutor executor =
                new ScheduledThreadPoolExecutor(1, DaemonThreads.named("unibus-store-timer"));
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        TaskTimer timer = TaskTimer.on(executor);
        // A writer of their own, so that read barriers never queue behind other writes.
        Duration longest = limits.operation().compareTo(LONGEST_WRITE) < 0 ? limits.operation() : LONGEST_WRITE;
        JetStreamWriter writer = new JetStreamWriter(connections, timer, nanoTime, longest);
        JetStreamReader reader = new JetStreamReader(connections, nanoTime, limits.operation(), damage);
        HeapLimit heap = HeapLimit.watch();
        Map<KvBucket, BucketFollower> followers = new HashMap<>();
        Map<KvBucket, QuorumReadBarrier> barriers = new HashMap<>();
        for (KvBucket bucket : buckets) {
            AppliedPosition applied = AppliedPosition.NONE;
            EntryListener listener = listeners.get(bucket);
            if (listener != null) {
                BucketFollower follower = new BucketFollower(
                        bucket,
                        new JetStreamRepublishSubscription(connections, bucket),
                        reader,
                        reader,
                        listener,
                        heap);
                followers.put(bucket, follower);
                applied = follower;
            }
            barriers.put(
                    bucket,
                    new QuorumReadBarrier(
                            bucket, applied, writer, timer, nanoTime, InstantSource.system(), limits, node));
        }
        followers.values().forEach(BucketFollower::start);
        return new QuorumReadBarriers(executor, writer, followers, barriers);
    }

    /** Returns the read barrier of a bucket. */
    public ReadBarrier of(KvBucket bucket) {
        return barrier(bucket);
    }

    /** Returns the follower of a bucket; empty when the bucket has no listener. */
    public Optional<BucketFollower> follower(KvBucket bucket) {
        return Optional.ofNullable(followers.get(bucket));
    }

    /** Returns a timer for short tasks that do not block. It ends when this is closed. */
    public TaskTimer timer() {
        return TaskTimer.on(executor);
    }

    /** Returns the number of writes of all read barriers that are not answered yet. */
    public int unanswered() {
        return writer.underWay();
    }

    /** Returns the counters of a bucket's read barrier. */
    public QuorumReadBarrier.Figures figures(KvBucket bucket) {
        return barrier(bucket).figures();
    }

    private QuorumReadBarrier barrier(KvBucket bucket) {
        QuorumReadBarrier barrier = barriers.get(bucket);
        if (barrier == null) {
            throw new IllegalStateException("there is no read barrier of " + bucket);
        }
        return barrier;
    }

    @Override
    public void close() {
        barriers.values().forEach(QuorumReadBarrier::close);
        followers.values().forEach(BucketFollower::close);
        executor.shutdownNow();
    }
}
