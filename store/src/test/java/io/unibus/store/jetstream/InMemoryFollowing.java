package io.unibus.store.jetstream;

import io.unibus.store.kv.BucketWriter;
import io.unibus.store.kv.ConfirmedFollowers;
import io.unibus.store.kv.EntryListener;
import io.unibus.store.kv.ReadBarrier;
import io.unibus.store.records.Bucket;
import io.unibus.store.transfer.KvImport;
import io.unibus.store.transfer.KvSnapshotTarget;
import java.util.List;
import java.util.Map;

/** Follows buckets in memory without any delay. */
public final class InMemoryFollowing implements ConfirmedFollowers {
    /** A small chunk size, so that a few rooms already need several chunks, and each write can fail alone. */
    public static final KvImport.Chunk SMALL = new KvImport.Chunk(2, 7, 1);

    private final InMemoryBuckets.Client client;
    private final List<ReadBarrier> barriers;

    InMemoryFollowing(InMemoryBuckets.Client client, Map<Bucket, EntryListener> listeners) {
        this.client = client;
        this.barriers = listeners.entrySet().stream()
                .map(entry -> client.follow(entry.getKey(), entry.getValue()))
                .toList();
    }

    /** Returns the buckets as the target of an import, whose writes go through {@code writer}. */
    public static KvSnapshotTarget target(InMemoryBuckets buckets, BucketWriter writer) {
        return target(buckets, writer, SMALL);
    }

    /** Returns such a target with other limits. */
    public static KvSnapshotTarget target(InMemoryBuckets buckets, BucketWriter writer, KvImport.Chunk chunk) {
        InMemoryBuckets.Client reads = buckets.client();
        return new KvSnapshotTarget(
                writer,
                reads,
                listeners -> new InMemoryFollowing(buckets.client(), listeners),
                chunk,
                System::nanoTime,
                () -> {});
    }

    @Override
    public void awaitCaughtUp() {}

    @Override
    public void confirmNow() {
        barriers.forEach(ReadBarrier::confirmNow);
    }

    @Override
    public void close() {
        client.close();
    }
}
