package io.unibus.store.kv;

import io.unibus.store.errors.StoreUnavailableException;
import org.jspecify.annotations.Nullable;

/** A bucket cannot be read now, since one of its replicas is damaged and no whole one leads. */
final class DamagedBucketException extends StoreUnavailableException {
    private static final long serialVersionUID = 1L;

    private DamagedBucketException(KvBucket bucket, String how, @Nullable Throwable cause) {
        super(
                "bucket " + bucket.bucketName() + " is damaged " + how
                        + ". To do: try again; if this persists, see `unibus status`",
                cause);
    }

    static DamagedBucketException ledBy(KvBucket bucket, String server) {
        return new DamagedBucketException(bucket, "on " + server + ", and is not read while that node leads it", null);
    }

    static DamagedBucketException unanswered(KvBucket bucket, StoreUnavailableException failure) {
        return new DamagedBucketException(bucket, "on a node, and no leader with a whole copy answers", failure);
    }

    static DamagedBucketException foundMeanwhile(KvBucket bucket) {
        return new DamagedBucketException(bucket, "on a node, which was found while it was read", null);
    }
}
