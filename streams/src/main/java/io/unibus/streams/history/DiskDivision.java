package io.unibus.streams.history;

/** Divides the disk so that neither files nor own streams take the space into which the shared histories grow. */
final class DiskDivision {
    /** A shard can take twice its size on the disk, since a block is compacted only when it is half empty. */
    private static final int SHARED_FACTOR = 2;

    private final HistoryLimits limits;

    DiskDivision(HistoryLimits limits) {
        this.limits = limits;
    }

    /** Returns the limit of the own streams, given the space that the files leave. */
    long ownBytes(long left, long sharedUsed) {
        return Math.min(limits.ownBytes(), besideShards(left, left / 8, sharedUsed));
    }

    /** Returns the limit of the files, given the space that the own streams leave. */
    long fileBytes(long left, long sharedUsed) {
        return besideShards(left, left / 2, sharedUsed);
    }

    /** Returns the limit of the shared histories, given the space that the files and the own streams leave. */
    long sharedBytes(long left) {
        return Math.min(limits.sharedBytes(), Math.max(0, left) / SHARED_FACTOR);
    }

    /** Leaves the shards what they can use of a reserve, and at least what keeps them below their first warning. */
    private long besideShards(long left, long reserve, long sharedUsed) {
        return Math.max(0, left - SHARED_FACTOR * Math.max(sharedBytes(reserve), sharedUsed * 5 / 4));
    }
}
