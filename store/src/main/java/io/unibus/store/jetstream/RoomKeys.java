package io.unibus.store.jetstream;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomKey;
import io.unibus.protocol.SealedKey;
import io.unibus.store.errors.OutcomeUnknownException;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.kv.BatchPut;
import io.unibus.store.kv.BucketEntry;
import io.unibus.store.kv.BucketWriter;
import io.unibus.store.kv.Deadline;
import io.unibus.store.kv.Precondition;
import io.unibus.store.kv.ReadBarrier;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketKeys;
import io.unibus.store.records.KeySets;
import io.unibus.store.records.PastEpoch;
import io.unibus.store.records.RoomRecord;
import io.unibus.store.records.SealedKeyRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Writes and reads the members' encrypted copies of room keys in the bucket {@code UNIBUS_room_keys}. They are grouped
 * in key sets with random names. The room's record refers to the key sets of the current epoch, and a {@link
 * PastEpoch} to those of an earlier one. A sealed key never changes after it was written. Thread-safe.
 */
final class RoomKeys {
    private static final int ATTEMPTS = 5;
    private static final int MAX_LEFTOVERS = 100;

    private final BucketClient buckets;

    /**
     * The {@link PastEpoch}s that failed rekeys have left, by their keys. On slow links, one operation has no time both to find such an
     * entry and to replace it.
     */
    private final Map<String, BucketEntry> leftovers = new ConcurrentHashMap<>();

    RoomKeys(BucketClient buckets) {
        this.buckets = buckets;
    }

    /**
     * Writes keys into a new key set, which takes effect when the room's record refers to it.
     *
     * @throws StoreUnavailableException when a key may not have been written
     */
    void write(RoomId room, Epoch epoch, String set, Map<Endpoint, SealedKey> keys, Deadline deadline) {
        buckets.putAll(Bucket.ROOM_KEYS, puts(room, epoch, set, keys), deadline);
    }

    /**
     * Writes the keys of the next epoch, and the {@link PastEpoch} of the one that ends.
     *
     * @throws StoreUnavailableException when a key may not have been written
     */
    void writeEpoch(RoomRecord before, String set, Map<Endpoint, SealedKey> keys, Deadline deadline) {
        List<BatchPut> puts =
                new ArrayList<>(puts(before.roomId(), before.epoch().next(), set, keys));
        PastEpoch ending = new PastEpoch(before.keySets().orElseThrow(), before.version());
        String place = BucketKeys.pastEpoch(before.roomId(), before.epoch());
        long revision = Optional.ofNullable(leftovers.remove(place))
                .filter(left -> PastEpoch.of(left).version() <= ending.version())
                .map(BucketEntry::revision)
                .orElse(0L);
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            int first = Math.min(puts.size(), BucketWriter.MAX_BATCH_SIZE - 1);
            List<BatchPut> batch = new ArrayList<>(puts.subList(0, first));
            batch.add(new BatchPut(place, ending.toJson(), new Precondition.KeyAt(revision)));
            if (isWritten(batch, deadline)) {
                buckets.putAll(Bucket.ROOM_KEYS, puts.subList(first, puts.size()), deadline);
                return;
            }
            Optional<BucketEntry> there = readBehindBarrier(place, deadline);
            if (leftovers.size() >= MAX_LEFTOVERS) {
                leftovers.clear();
            }
            there.ifPresent(left -> leftovers.put(place, left));
            if (there.map(PastEpoch::of)
                    .filter(past -> past.version() >= ending.version())
                    .isPresent()) {
                buckets.putAll(Bucket.ROOM_KEYS, puts, deadline);
                return;
            }
            revision = there.map(BucketEntry::revision).orElse(0L);
        }
        throw new StoreUnavailableException(
                "others keep rekeying room " + before.roomId() + "; nothing was changed; try again", null);
    }

    private boolean isWritten(List<BatchPut> batch, Deadline deadline) {
        deadline.check("the preparation of entries in " + Bucket.ROOM_KEYS.bucketName());
        try {
            OptionalLong revision =
                    BucketWriter.await(buckets.writer().putAll(Bucket.ROOM_KEYS, batch), deadline.left());
            return revision.isPresent();
        } catch (OutcomeUnknownException e) {
            return false;
        }
    }

    /**
     * Reads an entry from the leader behind a read barrier, which shows whether a write that was refused or not
     * answered has happened.
     */
    private Optional<BucketEntry> readBehindBarrier(String key, Deadline deadline) {
        buckets.confirmNow(Set.of(Bucket.ROOM_KEYS), deadline);
        return buckets.reader().readLeader(Bucket.ROOM_KEYS, key).filter(entry -> !entry.deleted());
    }

    private static List<BatchPut> puts(RoomId room, Epoch epoch, String set, Map<Endpoint, SealedKey> keys) {
        return keys.entrySet().stream()
                .map(key -> new BatchPut(
                        BucketKeys.sealedKey(room, epoch, set, key.getKey()),
                        SealedKeyRecord.toJson(key.getValue()),
                        Precondition.NOTHING))
                .toList();
    }

    /** Returns the sealed key of an endpoint for one epoch of a room. */
    Optional<RoomKey> find(RoomRecord room, Epoch epoch, Endpoint endpoint) {
        if (epoch.compareTo(room.epoch()) > 0 || room.keySets().isEmpty()) {
            return Optional.empty();
        }
        // A sealed key never changes, so any replica may return it. Only a leader with a quorum can tell that there is
        // none.
        Optional<BucketEntry> key =
                findKey(room, epoch, endpoint, name -> buckets.reader().readReplica(Bucket.ROOM_KEYS, name));
        if (key.isEmpty()) {
            ReadBarrier barrier = buckets.barrier(Bucket.ROOM_KEYS);
            boolean expected = room.state().members().containsKey(endpoint);
            ReadBarrier.await(expected ? barrier.linearizable() : barrier.boundedStale());
            key = findKey(room, epoch, endpoint, name -> buckets.reader().readLeader(Bucket.ROOM_KEYS, name));
        }
        return key.map(entry ->
                new RoomKey(room.roomId(), epoch, endpoint, SealedKeyRecord.fromJson(entry.key(), entry.value())));
    }

    private static Optional<BucketEntry> findKey(
            RoomRecord room, Epoch epoch, Endpoint endpoint, Function<String, Optional<BucketEntry>> read) {
        Optional<KeySets> sets = epoch.equals(room.epoch())
                ? room.keySets()
                : read.apply(BucketKeys.pastEpoch(room.roomId(), epoch))
                        .filter(entry -> !entry.deleted())
                        .map(entry -> PastEpoch.of(entry).keySets());
        return sets.map(those -> BucketKeys.sealedKey(room.roomId(), epoch, those.nameFor(endpoint), endpoint))
                .flatMap(read)
                .filter(entry -> !entry.deleted());
    }

    /** Returns the key sets of a past epoch, as the leader has them now. */
    Optional<KeySets> pastKeySets(RoomId room, Epoch epoch, Deadline deadline) {
        return readBehindBarrier(BucketKeys.pastEpoch(room, epoch), deadline)
                .map(entry -> PastEpoch.of(entry).keySets());
    }
}
