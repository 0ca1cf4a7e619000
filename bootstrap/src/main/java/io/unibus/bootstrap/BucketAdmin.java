package io.unibus.bootstrap;

import io.unibus.store.records.Bucket;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Manages the buckets on the servers. Every call is one short attempt. Calls report failures in their results and throw
 * only {@link io.unibus.store.errors.StoreUnusableException}, for a bucket of a newer layout. Existing buckets are
 * never removed or recreated.
 */
public interface BucketAdmin {
    /** The standing of a disk in its cluster. */
    enum Standing {
        MEMBER,
        REMOVED,
        /** It was removed, and another disk has served under its name since. */
        REPLACED
    }

    /** Returns the current status of a bucket. */
    BucketResponse look(Bucket bucket);

    BucketResponse create(Bucket bucket, int replicas);

    /**
     * Sets the number of replicas of an existing bucket and makes sure that it republishes its entries. Keeps the rest
     * of its configuration.
     */
    BucketResponse configure(Bucket bucket, int replicas);

    /** Records that all records of a bucket have the current layout. {@link #look} tells whether that succeeded. */
    void markUpgraded(Bucket bucket);

    /** Writes this node's own key of read barriers. Returns whether a quorum acknowledged the write in time. */
    boolean confirm(Bucket bucket, Duration limit);

    /** Writes this node's own key, and returns the write if a quorum acknowledged it in time. */
    Optional<DiskRecord.Mark> mark(Instant at);

    /** Returns whether the cluster has a write, or a later one of the same key; empty if no server answers in time. */
    Optional<Boolean> holds(DiskRecord.Mark mark);

    /**
     * Records that a node was removed, and returns whether a quorum acknowledged that in time.
     *
     * @param before a write from just before the removal. The disks of that name with an earlier mark are the removed ones
     */
    boolean recordRemoval(String name, DiskRecord.Mark before);

    /**
     * Returns the standing of this node's disk; empty if the leader does not answer in time. If the disk has the name of a
     * removed one, records that the name is in use again.
     */
    Optional<Standing> claimName(DiskRecord disk);

    /**
     * Returns whether the cluster has ever had its target number of replicas. The answer {@code false} may be stale;
     * {@code true} is final.
     */
    boolean isFormed();

    /**
     * Records that the cluster had its target number of replicas. Returns whether this is recorded now, by this call or
     * another.
     */
    boolean recordFormed(Instant at);

    /**
     * Returns the id of the cluster to which a bucket belongs. Stores the proposed id if the bucket has none yet. Empty
     * if neither succeeds in time.
     */
    Optional<String> cluster(Bucket bucket, String proposed);

    /**
     * Returns the creation time of a bucket, which identifies it: a bucket that replaces it has another one. Empty if
     * the servers do not answer in time.
     */
    Optional<Instant> created(Bucket bucket);
}
