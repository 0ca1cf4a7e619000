package io.unibus.store.jetstream;

import io.unibus.store.kv.BucketEntry;
import io.unibus.store.kv.BucketReader;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketKeys;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reads the records of a bucket without a follower. The first run, and every {@value #ROUNDS_PER_FULL_SCAN}th after it,
 * reads the whole bucket; the others read only what was written since. Not thread-safe.
 */
final class BucketScanner {
    private static final int MAX_REQUESTS = 64;
    /** The full scans also find entries that the other runs missed, and notice that the bucket was replaced. */
    private static final int ROUNDS_PER_FULL_SCAN = 60;

    private final BucketReader reader;
    private final Bucket bucket;
    private long next = 1;
    private int round;

    BucketScanner(BucketReader reader, Bucket bucket) {
        this.reader = reader;
        this.bucket = bucket;
    }

    /** Returns whether the next {@link #run} reads the whole bucket. */
    boolean isFullScan() {
        return round == 0;
    }

    /** Passes the records that one replica has, delete markers included, to a visitor. */
    void run(Consumer<BucketEntry> visitor) {
        if (isFullScan()) {
            next = 1;
        }
        int requests = 2;
        BucketReader.Page page;
        do {
            page = reader.readRevisions(bucket, next, requests);
            List<BucketEntry> entries = page.entries();
            entries.stream().filter(entry -> BucketKeys.isRecord(entry.key())).forEach(visitor);
            if (entries.isEmpty()) {
                break;
            }
            next = entries.get(entries.size() - 1).revision() + 1;
            // Where most revisions were overwritten, further requests would only return the same entry.
            requests = Math.min(MAX_REQUESTS, 2 * entries.size());
        } while (page.remaining() > 0);
        round = (round + 1) % ROUNDS_PER_FULL_SCAN;
    }
}
