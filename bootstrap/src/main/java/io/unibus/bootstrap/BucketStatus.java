package io.unibus.bootstrap;

import java.util.List;
import java.util.Optional;

/**
 * The status of a bucket as reported by its leader.
 *
 * @param replicas the configured number of replicas
 * @param republishes whether the bucket republishes its entries, which the views depend on
 * @param layout the {@link io.unibus.store.records.BucketLayout} of its records
 * @param followers the replicas other than the leader
 */
record BucketStatus(
        int replicas, boolean republishes, int layout, Optional<String> leader, List<ReplicaReport> followers) {
    BucketStatus {
        followers = List.copyOf(followers);
    }

    /** Returns whether the bucket has at least the target number of replicas, all of them up to date. */
    boolean isWholeAt(int target) {
        return replicas >= target
                && leader.isPresent()
                && followers.size() == replicas - 1
                && followers.stream().allMatch(ReplicaReport::isCaughtUp);
    }
}
