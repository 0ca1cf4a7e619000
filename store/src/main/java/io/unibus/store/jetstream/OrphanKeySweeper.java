package io.unibus.store.jetstream;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import io.unibus.store.errors.StoreUnusableException;
import io.unibus.store.kv.BucketEntry;
import io.unibus.store.kv.Precondition;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketKeys;
import io.unibus.store.records.KeySets;
import io.unibus.store.records.PastEpoch;
import io.unibus.store.records.RoomRecord;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Removes orphaned sealed keys: those written for a change that failed or whose node died. As long as the change could
 * still be committed, it first rewrites the room's record, or puts a delete marker in its place, so that the
 * compare-and-set of a late commit fails. Idempotent; may run on several nodes at once. Not thread-safe.
 */
final class OrphanKeySweeper {
    /** Bounds the memory. A later scan of the whole bucket finds the key sets beyond it. */
    private static final int MAX_REMEMBERED = 2_000;
    /** The number of unreferenced keys from which on no further key set is remembered: about 10 MiB. */
    static final int MAX_KEYS = 50_000;

    private final BucketClient buckets;
    private final RoomView view;
    private final RoomKeys keys;
    private final RoomCommits commits;
    private final RoomCreation creation;
    private final RoomDeletion deletion;
    private final RepairRunner repairs;
    private final BucketScanner scanner;
    private final GraceTracker<Suspect> suspects;
    /**
     * The key sets of the past epochs that were seen last. A {@link PastEpoch} is written soon after the keys that it
     * refers to, or by an import right before them; so it is enough to remember the keys of one or two epochs of each
     * room.
     */
    private final Map<BucketKeys.OfEpoch, KeySets> pastEpochs = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<BucketKeys.OfEpoch, KeySets> eldest) {
            return size() > MAX_REMEMBERED;
        }
    };

    /** The key sets that no record is known to refer to, with their keys and the revisions of these. */
    private final Map<KeySet, Map<String, Long>> unreferenced = new HashMap<>();

    private int removed;

    /** A key set: the sealed keys that one change wrote. */
    private record KeySet(RoomId room, Epoch epoch, String name) {
        BucketKeys.OfEpoch of() {
            return new BucketKeys.OfEpoch(room, epoch);
        }
    }

    /**
     * A key set that may be abandoned. When one of its keys is written again, as by an import that continues, the grace
     * period begins anew.
     *
     * @param revision the revision of the key that was written last
     */
    private record Suspect(KeySet set, long revision) {}

    /** The view's entry under the key of a room: the revision of a delete marker, or a record. */
    private record Basis(long marker, Optional<RoomRecord> room) {}

    private enum KeySetState {
        IN_USE,
        /** No record refers to it, and none ever will. */
        ORPHANED,
        /** A change that is not committed yet may still refer to it. */
        PENDING
    }

    OrphanKeySweeper(
            BucketClient buckets,
            RoomView view,
            RoomKeys keys,
            RoomCommits commits,
            RoomCreation creation,
            RoomDeletion deletion,
            RepairRunner repairs,
            Duration grace,
            LongSupplier nanoTime) {
        this.buckets = buckets;
        this.view = view;
        this.keys = keys;
        this.commits = commits;
        this.creation = creation;
        this.deletion = deletion;
        this.repairs = repairs;
        this.scanner = new BucketScanner(buckets.reader(), Bucket.ROOM_KEYS);
        this.suspects = new GraceTracker<>(grace, nanoTime);
    }

    /** Runs one round, and returns the number of removed keys. */
    int repair() {
        scanner.run(this::inspect);
        buckets.confirmNow(Set.of(Bucket.ROOMS), buckets.deadline());
        int before = removed;
        removeOfDeletedRooms();
        unreferenced
                .keySet()
                .removeIf(set -> repairs.run(set, () -> stateOf(set, view.record(set.room())) == KeySetState.IN_USE));
        List<Suspect> found = unreferenced.entrySet().stream()
                .map(set ->
                        new Suspect(set.getKey(), Collections.max(set.getValue().values())))
                .toList();
        for (Suspect suspect : suspects.stillWrong(found)) {
            repairs.run(suspect.set(), () -> isOrphaned(suspect.set()) && remove(suspect.set()));
        }
        return removed - before;
    }

    /** Removes keys that were written for a room after its deletion. */
    private void removeOfDeletedRooms() {
        Set<RoomId> rooms = unreferenced.keySet().stream().map(KeySet::room).collect(Collectors.toSet());
        for (RoomId room : rooms) {
            if (repairs.run(room, () -> view.isDeleted(room) && purge(room))) {
                unreferenced.keySet().removeIf(set -> set.room().equals(room));
            }
        }
    }

    private boolean purge(RoomId room) {
        removed += (int) deletion.purgeKeys(room);
        return true;
    }

    private void inspect(BucketEntry entry) {
        try {
            if (BucketKeys.isPastEpoch(entry.key())) {
                inspectPastEpoch(
                        BucketKeys.parsePastEpoch(entry.key()),
                        PastEpoch.of(entry).keySets());
                return;
            }
            BucketKeys.OfSealedKey key = BucketKeys.parseSealedKey(entry.key());
            KeySet set = new KeySet(key.room(), key.epoch(), key.set());
            if (entry.deleted()) {
                forget(set, entry.key());
            } else if (!isKnownInUse(set, key.endpoint()) && (unreferenced.containsKey(set) || hasRoom())) {
                unreferenced.computeIfAbsent(set, unused -> new HashMap<>()).put(entry.key(), entry.revision());
            }
        } catch (MalformedException | StoreUnusableException e) {
            return; // written by another version, which must clean up its own keys
        }
    }

    private boolean hasRoom() {
        return unreferenced.size() < MAX_REMEMBERED && unreferencedKeys() < MAX_KEYS;
    }

    private void inspectPastEpoch(BucketKeys.OfEpoch epoch, KeySets sets) {
        pastEpochs.put(epoch, sets);
        Stream.concat(Stream.of(sets.name()), sets.joiners().values().stream())
                .forEach(name -> unreferenced.remove(new KeySet(epoch.room(), epoch.epoch(), name)));
    }

    private void forget(KeySet set, String key) {
        unreferenced.computeIfPresent(set, (unused, entries) -> {
            entries.remove(key);
            return entries.isEmpty() ? null : entries;
        });
    }

    /** Returns the number of keys in {@link #unreferenced}. */
    int unreferencedKeys() {
        return unreferenced.values().stream().mapToInt(Map::size).sum();
    }

    /** Returns whether a record is known to refer to the set. Once one does, it always will. */
    private boolean isKnownInUse(KeySet set, Endpoint recipient) {
        Optional<RoomRecord> room = view.record(set.room());
        if (room.isEmpty() || set.epoch().compareTo(room.get().epoch()) > 0) {
            return false;
        }
        boolean isPast = set.epoch().compareTo(room.get().epoch()) < 0;
        Optional<KeySets> sets = isPast
                ? Optional.ofNullable(pastEpochs.get(set.of()))
                : room.get().keySets();
        // The recipient's own set first, or each key of a large room would be compared with the sets of all members.
        return sets.filter(those -> those.nameFor(recipient).equals(set.name())).isPresent() || refersTo(sets, set);
    }

    private KeySetState stateOf(KeySet set, Optional<RoomRecord> room) {
        if (room.isEmpty()) {
            return KeySetState.PENDING; // the keys of a creation come before the room
        }
        int future = set.epoch().compareTo(room.get().epoch());
        if (future < 0) {
            Optional<KeySets> past = pastKeySets(set);
            // An encrypted room has a record of each past epoch. A leader that lacks it may be damaged.
            boolean mayBeLost = past.isEmpty() && room.get().keySets().isPresent();
            return mayBeLost || refersTo(past, set) ? KeySetState.IN_USE : KeySetState.ORPHANED;
        }
        return future == 0 && refersTo(room.get().keySets(), set) ? KeySetState.IN_USE : KeySetState.PENDING;
    }

    private static boolean refersTo(Optional<KeySets> sets, KeySet set) {
        return sets.filter(those ->
                        those.name().equals(set.name()) || those.joiners().containsValue(set.name()))
                .isPresent();
    }

    /**
     * Returns the key sets of a past epoch: those seen by the scan, if the set is among them, and otherwise those that
     * the leader has now, since the scan may have been earlier.
     */
    private Optional<KeySets> pastKeySets(KeySet set) {
        Optional<KeySets> seen = Optional.ofNullable(pastEpochs.get(set.of()));
        return refersTo(seen, set) ? seen : keys.pastKeySets(set.room(), set.epoch(), buckets.deadline());
    }

    /**
     * Returns whether the set is orphaned. If a pending change could still refer to it, that change is made to fail
     * first.
     */
    private boolean isOrphaned(KeySet set) {
        // Read both before the state is derived, so that the compare-and-set below fails after any later write.
        Basis basis = buckets.readBoundedStale(
                Set.of(Bucket.ROOMS),
                () -> new Basis(view.markerRevision(set.room()), view.record(set.room())),
                buckets.deadline());
        Optional<RoomRecord> room = basis.room();
        KeySetState stateOf = stateOf(set, room);
        if (stateOf != KeySetState.PENDING) {
            return stateOf == KeySetState.ORPHANED;
        }
        OptionalLong touched =
                room.isPresent() ? commits.touch(room.get()) : creation.putMarker(set.room(), basis.marker());
        touched.ifPresent(revision -> buckets.rooms().awaitVisible(revision));
        return touched.isPresent();
    }

    /**
     * Removes the keys of a set as they were found. An interrupted import that continues at this moment writes its keys
     * anew, so that their removal fails.
     */
    private boolean remove(KeySet set) {
        for (Map.Entry<String, Long> key :
                Map.copyOf(unreferenced.getOrDefault(set, Map.of())).entrySet()) {
            buckets.delete(Bucket.ROOM_KEYS, key.getKey(), new Precondition.KeyAt(key.getValue()))
                    .ifPresent(unused -> removed++);
        }
        unreferenced.remove(set);
        return true;
    }
}
