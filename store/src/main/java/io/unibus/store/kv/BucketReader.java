package io.unibus.store.kv;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads entries directly from the servers. The answers may be stale: a replica may lag behind, and a server may still
 * believe that it leads. Never base a decision on them alone; use a {@link ReadBarrier} for that. Thread-safe. Every
 * method blocks, at most for the operation timeout.
 */
public interface BucketReader {
    /** The largest number of keys in one read. */
    int MAX_KEYS = 500;

    /**
     * Reads the last entry of a key, which may be a delete marker, from any replica.
     *
     * @return empty when that replica has no entry of the key
     * @throws io.unibus.store.errors.StoreUnavailableException when no server answered
     */
    Optional<BucketEntry> readReplica(KvBucket bucket, String key);

    /**
     * Reads the last entries of several keys, delete markers included, from any replica, with one request.
     *
     * @param keys at most {@value #MAX_KEYS}
     * @return the entries by key, without the keys that the replica has no entry of
     * @throws io.unibus.store.errors.StoreUnavailableException when no server answered
     */
    Map<String, BucketEntry> readReplica(KvBucket bucket, Collection<String> keys);

    /**
     * Reads the last entries of several keys, delete markers included, with one concurrent request for each key. It asks
     * any replica first, and then the leader for the entries that the replica does not have. This is faster than {@link
     * #readReplica(KvBucket, Collection)} for old entries, since a server finds a single key without a scan of the stream.
     *
     * @param keys at most {@value #MAX_KEYS} different keys
     * @return the entries by key, without the keys that the leader has no entry of
     * @throws io.unibus.store.errors.StoreUnavailableException when no server answered
     */
    Map<String, BucketEntry> readEach(KvBucket bucket, Collection<String> keys);

    /**
     * Reads the last entry of a key, which may be a delete marker, from the leader of the bucket's stream.
     *
     * @return empty when the leader has no entry of the key
     * @throws io.unibus.store.errors.StoreUnavailableException when no server answered
     */
    Optional<BucketEntry> readLeader(KvBucket bucket, String key);

    /**
     * Reads a page of the bucket from one replica, in ascending order of revisions. It has only the last entry of each
     * key: entries that were overwritten are missing.
     *
     * @param fromSequence the lowest revision to return
     * @param limit the largest number of entries
     * @throws io.unibus.store.errors.StoreUnavailableException when no server answered
     */
    Page readPage(KvBucket bucket, long fromSequence, int limit);

    /**
     * Reads a page like {@link #readPage}, but with one concurrent request for each revision, to any replica. This takes longer
     * for an entry, but keeps no writer waiting: for each {@code readPage} in the first half of a bucket, nats-server 2.15 visits
     * all its keys, and takes no writes meanwhile.
     *
     * @param revisions the number of requests. That for an overwritten revision returns the next entry, so the page may be shorter
     * @throws io.unibus.store.errors.StoreUnavailableException when no server answered
     */
    Page readRevisions(KvBucket bucket, long fromSequence, int revisions);

    /**
     * A part of a bucket.
     *
     * @param remaining the number of entries after this page at that replica, or 1 when there may be more but their
     *     number is unknown
     */
    record Page(List<BucketEntry> entries, long remaining) {
        public Page {
            entries = List.copyOf(entries);
        }
    }
}
