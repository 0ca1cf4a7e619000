package io.unibus.store.jetstream;

import io.unibus.store.errors.OutcomeUnknownException;
import io.unibus.store.errors.QuorumUnconfirmedException;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.kv.BatchPut;
import io.unibus.store.kv.BucketReader;
import io.unibus.store.kv.BucketWriter;
import io.unibus.store.kv.Deadline;
import io.unibus.store.kv.Precondition;
import io.unibus.store.kv.ReadBarrier;
import io.unibus.store.records.Bucket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Writes to the five buckets, reads from them, and waits for their read barriers. Every write of the store goes through
 * its {@link BucketWriter}. Thread-safe.
 *
 * @param limit the longest wait for a write, a little more than the write's own time limit
 * @param nanoTime the monotonic clock for deadlines
 */
record BucketClient(
        BucketWriter writer,
        BucketReader reader,
        Map<Bucket, ReadBarrier> barriers,
        Duration limit,
        LongSupplier nanoTime) {
    BucketClient {
        barriers = Map.copyOf(barriers);
    }

    ReadBarrier barrier(Bucket bucket) {
        return Objects.requireNonNull(barriers.get(bucket));
    }

    ReadBarrier rooms() {
        return barrier(Bucket.ROOMS);
    }

    ReadBarrier users() {
        return barrier(Bucket.USERS);
    }

    /** Returns the deadline of an operation whose caller set none. */
    Deadline deadline() {
        return Deadline.in(limit, nanoTime);
    }

    /**
     * Reads the views of several buckets with bounded staleness: returns a result only if the quorums' confirmations
     * from before the read are still current after it.
     *
     * @param read reads the views; called again when a confirmation expired meanwhile
     * @throws QuorumUnconfirmedException when no quorum confirms the read by the deadline
     */
    <T> T readBoundedStale(Set<Bucket> buckets, Supplier<T> read, Deadline deadline) {
        do {
            List<CompletableFuture<ReadBarrier.Confirmation>> asked = buckets.stream()
                    .map(bucket -> barrier(bucket).boundedStale())
                    .toList();
            List<ReadBarrier.Confirmation> confirmations =
                    asked.stream().map(it -> ReadBarrier.await(it, deadline)).toList();
            T result = read.get();
            if (confirmations.stream().allMatch(ReadBarrier.Confirmation::isCurrent)) {
                return result;
            }
        } while (!deadline.hasPassed());
        throw new QuorumUnconfirmedException(
                "the quorum's confirmation expired during every attempt to read; try again", null);
    }

    /** Waits until the views of these buckets have every write that was acknowledged before this call. */
    void confirmNow(Set<Bucket> buckets, Deadline deadline) {
        List<CompletableFuture<ReadBarrier.Confirmation>> asked =
                buckets.stream().map(bucket -> barrier(bucket).linearizable()).toList();
        asked.forEach(it -> ReadBarrier.await(it, deadline));
    }

    /** Writes an entry and waits for the result; empty when a server refused it, which is not final. */
    OptionalLong put(Bucket bucket, String key, byte[] value, Precondition precondition) {
        return BucketWriter.await(writer.put(bucket, key, value, precondition), limit);
    }

    /** Removes a key and waits for the result; empty when a server refused it, which is not final. */
    OptionalLong delete(Bucket bucket, String key, Precondition precondition) {
        return BucketWriter.await(writer.delete(bucket, key, precondition), limit);
    }

    /**
     * Writes entries in concurrent batches. Use it only for entries that nobody reads yet, or that are the same whoever
     * writes them: a write of unknown outcome then does no harm, and counts as failed.
     *
     * @throws StoreUnavailableException when an entry may not have been written
     */
    void putAll(Bucket bucket, List<BatchPut> puts, Deadline deadline) {
        List<CompletableFuture<OptionalLong>> batches = new ArrayList<>();
        for (int begin = 0; begin < puts.size(); begin += BucketWriter.MAX_BATCH_SIZE) {
            deadline.check("the preparation of entries in " + bucket.bucketName());
            int end = Math.min(puts.size(), begin + BucketWriter.MAX_BATCH_SIZE);
            batches.add(writer.putAll(bucket, puts.subList(begin, end)));
        }
        batches.forEach(batch -> awaitIdempotent(batch, deadline));
    }

    private static void awaitIdempotent(CompletableFuture<OptionalLong> write, Deadline deadline) {
        try {
            BucketWriter.await(write, deadline.left());
        } catch (OutcomeUnknownException e) {
            throw new StoreUnavailableException(
                    "the write of prepared entries was not confirmed: " + e.getMessage(), e);
        }
    }
}
