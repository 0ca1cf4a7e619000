package io.unibus.store.transfer;

import io.unibus.store.errors.OutcomeUnknownException;
import io.unibus.store.errors.StoreException;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.kv.BatchPut;
import io.unibus.store.kv.BucketEntry;
import io.unibus.store.kv.BucketReader;
import io.unibus.store.kv.BucketWriter;
import io.unibus.store.kv.Precondition;
import io.unibus.store.records.Bucket;
import io.unibus.store.sqlite.SpillSorter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Writes a snapshot's records into the buckets, a bounded number at once. Each write is a compare-and-set against the
 * revision that the import found, and is repeated until its outcome is known. Writes to the same bucket are collected and
 * sent as one atomic batch, which spares the servers a sync for each; {@link #awaitAll} sends the rest. Not thread-safe.
 */
final class ImportWrites {
    private static final int MAX_IN_FLIGHT = 512;
    private static final int MAX_ATTEMPTS = 5;

    /** The maximum size of the values in a group; a larger write goes alone. */
    private static final int GROUP_BYTES = 64 << 10;

    private final BucketWriter writer;
    private final BucketReader reader;
    private final SnapshotRows existing;
    private final int groupEntries;
    private final Semaphore inFlight = new Semaphore(MAX_IN_FLIGHT);
    private final Map<Bucket, WriteGroup> collected = new EnumMap<>(Bucket.class);
    private final Queue<Write> unresolved = new ConcurrentLinkedQueue<>();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    /** @param groupEntries the maximum number of entries in a group, at most {@value #MAX_IN_FLIGHT} */
    ImportWrites(BucketWriter writer, BucketReader reader, SnapshotRows existing, int groupEntries) {
        this.writer = writer;
        this.reader = reader;
        this.existing = existing;
        this.groupEntries = groupEntries;
    }

    /**
     * A value to write and the key to write it to.
     *
     * @param found the entry that existed there before the import
     */
    @SuppressWarnings("ArrayRecordComponent")
    record EntryWrite(String key, Optional<SpillSorter.Row> found, byte[] value) {
        long revision() {
            return found.map(SpillSorter.Row::revision).orElse(0L);
        }

        boolean holdsValue() {
            return found.filter(row -> !row.deleted() && Arrays.equals(row.value(), value))
                    .isPresent();
        }
    }

    /** Writes a value, unless the key already has it. */
    void put(Bucket bucket, String key, SpillSorter.Key place, byte[] value) {
        put(bucket, key, existing.find(place), value);
    }

    /**
     * Writes a value, unless the key already has it.
     *
     * @param found the entry that existed before the import
     */
    void put(Bucket bucket, String key, Optional<SpillSorter.Row> found, byte[] value) {
        putAll(bucket, List.of(new EntryWrite(key, found, value)));
    }

    /**
     * Writes a value also when the key already has it. The entry gets another revision, so that a node that is about to
     * remove the earlier one as abandoned fails.
     *
     * @param found the entry that existed before the import
     */
    void putAnew(Bucket bucket, String key, Optional<SpillSorter.Row> found, byte[] value) {
        EntryWrite entry = new EntryWrite(key, found, value);
        send(new Write(bucket, List.of(new Part(key, Optional.of(value), entry.revision()))));
    }

    /** Writes several values atomically. Leaves out those that already exist. */
    void putAll(Bucket bucket, List<EntryWrite> entries) {
        List<Part> parts = entries.stream()
                .filter(entry -> !entry.holdsValue())
                .map(entry -> new Part(entry.key(), Optional.of(entry.value()), entry.revision()))
                .toList();
        if (!parts.isEmpty()) {
            send(new Write(bucket, parts));
        }
    }

    /** Deletes an entry, if it existed before the import. */
    void delete(Bucket bucket, String key, SpillSorter.Key place) {
        existing.find(place)
                .filter(row -> !row.deleted())
                .ifPresent(row -> send(new Write(bucket, List.of(new Part(key, Optional.empty(), row.revision())))));
    }

    /** Waits until no write is in flight. The outcome of some writes may still be unknown. */
    void awaitInFlight() {
        inFlight.acquireUninterruptibly(MAX_IN_FLIGHT);
        inFlight.release(MAX_IN_FLIGHT);
    }

    /** Waits until every write has succeeded. Repeats writes with unknown outcome. */
    void awaitAll() {
        requireNoFailure();
        List.copyOf(collected.keySet()).forEach(this::sendCollected);
        do {
            resolveUnknown();
            awaitInFlight();
            requireNoFailure();
        } while (!unresolved.isEmpty());
    }

    private void send(Write write) {
        requireNoFailure();
        WriteGroup group = collected.get(write.bucket);
        if (group != null && !group.hasRoomFor(write)) {
            sendCollected(write.bucket);
        }
        collected.computeIfAbsent(write.bucket, WriteGroup::new).add(write);
        resolveUnknown();
    }

    private void sendCollected(Bucket bucket) {
        Objects.requireNonNull(collected.remove(bucket)).send();
    }

    private void resolveUnknown() {
        for (Write write = unresolved.poll(); write != null; write = unresolved.poll()) {
            write.resolve();
        }
    }

    private void requireNoFailure() {
        Throwable first = failure.get();
        if (first instanceof StoreException fault) {
            throw fault;
        }
        if (first != null) {
            throw new IllegalStateException("a write of the import failed in an unexpected way", first);
        }
    }

    /**
     * One key of a write.
     *
     * @param value the value to write; empty to delete the key
     * @param expected the revision that existed before the import
     */
    private record Part(String key, Optional<byte[]> value, long expected) {
        BatchPut toPut() {
            Precondition precondition = new Precondition.KeyAt(expected);
            return value.map(bytes -> new BatchPut(key, bytes, precondition))
                    .orElseGet(() -> BatchPut.removal(key, precondition));
        }

        boolean isWrittenIn(Optional<BucketEntry> entry) {
            return entry.filter(found -> found.revision() != expected)
                    .filter(found -> value.isPresent()
                            ? !found.deleted() && Arrays.equals(found.value(), value.get())
                            : found.deleted())
                    .isPresent();
        }
    }

    /** Writes of different keys that are sent as one batch. If that is refused or not answered, each is resolved alone. */
    private final class WriteGroup {
        private final Bucket bucket;
        private final List<Write> writes = new ArrayList<>();
        private final Map<String, BatchPut> puts = new LinkedHashMap<>();
        private int bytes;

        WriteGroup(Bucket bucket) {
            this.bucket = bucket;
        }

        boolean hasRoomFor(Write write) {
            return puts.size() + write.parts.size() <= groupEntries
                    && bytes + write.bytes() <= GROUP_BYTES
                    && write.parts.stream().noneMatch(part -> puts.containsKey(part.key()));
        }

        void add(Write write) {
            writes.add(write);
            write.parts.forEach(part -> puts.put(part.key(), part.toPut()));
            bytes += write.bytes();
        }

        void send() {
            inFlight.acquireUninterruptibly(writes.size());
            CompletableFuture<OptionalLong> batch;
            try {
                batch = writer.putAll(bucket, List.copyOf(puts.values()));
            } catch (RuntimeException | Error e) {
                inFlight.release(writes.size());
                throw e;
            }
            var unused = batch.whenComplete((revision, thrown) -> {
                handleResponse(revision, thrown);
                inFlight.release(writes.size());
            });
        }

        private void handleResponse(@Nullable OptionalLong revision, @Nullable Throwable thrown) {
            if (revision != null && revision.isPresent()) {
                return;
            }
            if (thrown == null || cause(thrown) instanceof OutcomeUnknownException) {
                // Resolved by the importing thread, because reads must not block the thread of responses.
                unresolved.addAll(writes);
            } else {
                failure.compareAndSet(null, cause(thrown));
            }
        }
    }

    /** A write of one key, or an atomic write of several keys, with its attempts. */
    private final class Write {
        private final Bucket bucket;
        private final List<Part> parts;
        private int attempts = 1;

        Write(Bucket bucket, List<Part> parts) {
            this.bucket = bucket;
            this.parts = parts;
        }

        int bytes() {
            return parts.stream()
                    .mapToInt(part -> part.value().map(value -> value.length).orElse(0))
                    .sum();
        }

        /**
         * Reads whether an earlier attempt succeeded, and sends the write again if not. Fails if somebody else changed
         * a key.
         */
        void resolve() {
            boolean written = true;
            for (Part part : parts) {
                Optional<BucketEntry> entry = reader.readLeader(bucket, part.key());
                boolean isWritten = part.isWrittenIn(entry);
                written &= isWritten;
                if (!isWritten && entry.map(BucketEntry::revision).orElse(0L) != part.expected()) {
                    throw unavailable(
                            part,
                            "was changed by somebody else during the import",
                            "make sure that nobody uses the cluster yet");
                }
            }
            if (!written && attempts == MAX_ATTEMPTS) {
                throw unavailable(parts.get(0), "could not be written", "check the nodes with `unibus status`");
            }
            if (!written) {
                attempts++;
                WriteGroup alone = new WriteGroup(bucket);
                alone.add(this);
                alone.send();
            }
        }

        private StoreUnavailableException unavailable(Part part, String reason, String advice) {
            return new StoreUnavailableException(
                    "Key " + part.key() + " of " + bucket.bucketName() + " " + reason
                            + ". The next run of the import continues there. To do: " + advice + ", and try"
                            + " again.",
                    null);
        }
    }

    private static Throwable cause(Throwable thrown) {
        Throwable cause = thrown.getCause();
        return thrown instanceof CompletionException && cause != null ? cause : thrown;
    }
}
