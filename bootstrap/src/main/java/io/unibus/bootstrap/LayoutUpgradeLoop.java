package io.unibus.bootstrap;

import io.unibus.store.errors.StoreException;
import io.unibus.store.errors.StoreUnusableException;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketLayout;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings open buckets of an older layout to the current one before any node serves. The node whose server leads the bucket of
 * rooms converts the records and then marks the buckets, and the others wait for that mark. The choice only saves work:
 * nothing is harmed when two nodes convert at once. Use it once, in one thread.
 */
final class LayoutUpgradeLoop {
    private static final Logger log = LoggerFactory.getLogger(LayoutUpgradeLoop.class);

    /** The longest wait for another node that is at work. */
    static final Duration LONGEST_UPGRADE = Duration.ofHours(1);

    private static final long LOG_EVERY_MILLIS = 5_000;

    private final BucketAdmin buckets;
    private final String nodeName;
    private final Runnable conversion;
    private final Duration limit;
    private final TimeSource time;

    private String waitingFor = "";
    private boolean converted;
    private boolean hasTried;
    private long progressAt;

    /**
     * Creates the loop. Call {@link #run} to begin.
     *
     * @param conversion converts all records, and is called again after a {@link StoreException} that may pass
     * @param limit the time for which the buckets may have no leader, or the conversion may fail
     */
    LayoutUpgradeLoop(BucketAdmin buckets, String nodeName, Runnable conversion, Duration limit, TimeSource time) {
        this.buckets = buckets;
        this.nodeName = nodeName;
        this.conversion = conversion;
        this.limit = limit;
        this.time = time;
    }

    /**
     * Returns when all buckets have the current layout.
     *
     * @throws BootstrapException at a time limit, or when interrupted
     * @throws StoreUnusableException when the records cannot be converted
     */
    void run() {
        log.info("the buckets have the layout of unibus 0.0, and are upgraded to layout {} now", BucketLayout.CURRENT);
        long begin = now();
        long logged = begin;
        progressAt = begin;
        Backoff backoff = new Backoff(time.random());
        while (!round()) {
            if (time.millisSince(progressAt) >= limit.toMillis()
                    || time.millisSince(begin) >= LONGEST_UPGRADE.toMillis()) {
                throw new BootstrapException(
                        "the buckets were not upgraded after " + time.millisSince(begin) / 1_000 + " s: " + waitingFor
                                + ". The next start continues the upgrade",
                        null);
            }
            if (time.millisSince(logged) >= LOG_EVERY_MILLIS) {
                logged = now();
                log.info("the buckets are not upgraded after {} s: {}", time.millisSince(begin) / 1_000, waitingFor);
            }
            try {
                time.sleeper().sleep(backoff.nextMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new BootstrapException("interrupted while the buckets were upgraded: " + waitingFor, e);
            }
        }
    }

    /** Makes one attempt. Returns whether all buckets have the current layout. */
    private boolean round() {
        Map<Bucket, BucketStatus> found = look();
        if (isUpgraded(found)) {
            return true;
        }
        Optional<String> leader = Optional.ofNullable(found.get(Bucket.ROOMS)).flatMap(BucketStatus::leader);
        if (found.size() < Bucket.values().length || leader.isEmpty()) {
            waitingFor = "not all buckets have a leader";
        } else if (leader.get().isEmpty() || leader.get().equals(nodeName)) { // no name: a server without a cluster
            convertAndMark(found);
            return isUpgraded(look());
        } else {
            waitingFor = "node " + leader.get() + " is converting their records";
            progressAt = now();
        }
        return false;
    }

    private void convertAndMark(Map<Bucket, BucketStatus> found) {
        try {
            if (!converted) {
                conversion.run();
                converted = true;
                progressAt = now();
            }
            waitingFor = "the servers have not recorded the new layout";
            found.forEach((bucket, status) -> {
                if (status.layout() < BucketLayout.CURRENT) {
                    buckets.markUpgraded(bucket);
                }
            });
        } catch (StoreUnusableException e) {
            if (!isUpgraded(look())) { // else another node was faster, and has served changes since
                throw e;
            }
        } catch (StoreException e) {
            waitingFor = "the conversion failed, and is tried again (" + e.getMessage() + ")";
            progressAt = hasTried ? progressAt : now(); // the first attempt may have taken longer than the limit
            hasTried = true;
        }
    }

    private Map<Bucket, BucketStatus> look() {
        Map<Bucket, BucketStatus> found = new EnumMap<>(Bucket.class);
        for (Bucket bucket : Bucket.values()) {
            if (buckets.look(bucket) instanceof BucketResponse.Found response) {
                found.put(bucket, response.status());
            }
        }
        return found;
    }

    private static boolean isUpgraded(Map<Bucket, BucketStatus> found) {
        return found.size() == Bucket.values().length
                && found.values().stream().allMatch(status -> status.layout() == BucketLayout.CURRENT);
    }

    private long now() {
        return time.nanoTime().getAsLong();
    }
}
