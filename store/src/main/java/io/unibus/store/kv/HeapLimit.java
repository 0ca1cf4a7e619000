package io.unibus.store.kv;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Notices that the objects in use fill the heap, before the Java machine runs out of memory. It counts what the last full garbage
 * collection left of lasting objects, so garbage never counts. Thread-safe.
 */
public final class HeapLimit {
    private static final int PERCENT = 85;
    /** At this limit, a node has enough memory left to start again. */
    private static final int SCARCE_PERCENT = 70;

    private static final Duration COLLECTION_INTERVAL = Duration.ofMinutes(1);

    /** An estimated heap would be filled to this, which leaves a margin for the error of the estimate. */
    private static final int ESTIMATE_PERCENT = 60;

    /** An estimate of the heap is rounded up to a multiple of this. */
    private static final int ROUND_MEGABYTES = 32;

    private final Map<KvBucket, ReadProgress> progress = new ConcurrentHashMap<>();

    private long collectedAt = System.nanoTime() - COLLECTION_INTERVAL.toNanos();

    /** The parts for lasting objects. When they are full, the Java machine does little else than to collect garbage. */
    private final List<MemoryPoolMXBean> pools;

    /** The number of a bucket's entries that were read, and that remain. */
    private record ReadProgress(long read, long remaining) {}

    private HeapLimit(List<MemoryPoolMXBean> pools) {
        this.pools = pools;
    }

    /** Begins to watch the heap of this Java machine. */
    public static HeapLimit watch() {
        return new HeapLimit(ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP
                        && pool.isUsageThresholdSupported() // which only these parts do
                        && pool.isCollectionUsageThresholdSupported())
                .toList());
    }

    /** Returns whether lasting objects fill more than {@value #PERCENT} % of the space for them. */
    boolean isReached() {
        return isFilledTo(PERCENT);
    }

    /**
     * Returns whether a store should take no further records, which would soon not fit into memory. If so, it collects
     * garbage at most once a minute, since only that shows whether records were removed.
     */
    public synchronized boolean isScarce() {
        if (!isFilledTo(SCARCE_PERCENT)) {
            return false;
        }
        long now = System.nanoTime();
        if (now - collectedAt > COLLECTION_INTERVAL.toNanos()) {
            collectedAt = now;
            System.gc();
        }
        return isFilledTo(SCARCE_PERCENT);
    }

    private boolean isFilledTo(int percent) {
        return pools.stream()
                .map(MemoryPoolMXBean::getCollectionUsage)
                .anyMatch(usage -> usage.getUsed() > usage.getMax() / 100 * percent);
    }

    /** Counts an entry that the first read of a bucket takes into memory, and notes how many follow it. */
    void countEntry(KvBucket bucket, long remaining) {
        progress.merge(
                bucket,
                new ReadProgress(1, remaining),
                (before, next) -> new ReadProgress(before.read() + 1, remaining));
    }

    /**
     * Estimates the heap in MiB that holds all buckets and still takes new records. It assumes that the remaining entries are
     * like those that were counted.
     *
     * @param filled the size in MiB of the heap that the counted entries have filled
     */
    long neededMegabytes(long filled) {
        long read = progress.values().stream().mapToLong(ReadProgress::read).sum();
        long remaining =
                progress.values().stream().mapToLong(ReadProgress::remaining).sum();
        double needed = filled * (1 + (double) remaining / Math.max(1, read)) * PERCENT / ESTIMATE_PERCENT;
        return (long) Math.ceil(needed / ROUND_MEGABYTES) * ROUND_MEGABYTES;
    }

    /** Returns the size that the heap can have, in MiB. */
    static long megabytes() {
        return Runtime.getRuntime().maxMemory() >> 20;
    }
}
