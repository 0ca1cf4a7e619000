package io.unibus.store.transfer;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.Member;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomKey;
import io.unibus.protocol.chain.ChainHead;
import io.unibus.protocol.chain.RightsTable;
import io.unibus.store.RoomState;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketKeys;
import io.unibus.store.records.KeySets;
import io.unibus.store.records.MembershipRecord;
import io.unibus.store.records.PastEpoch;
import io.unibus.store.records.ProvenanceIds;
import io.unibus.store.records.RoomRecord;
import io.unibus.store.records.SealedKeyRecord;
import io.unibus.store.records.SubjectReservation;
import io.unibus.store.snapshot.PeekedCursor;
import io.unibus.store.snapshot.SnapshotException;
import io.unibus.store.snapshot.SnapshotRecord;
import io.unibus.store.sqlite.SpillSorter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Imports one room in steps: sealed keys and links, then the record, then the projections of the members. The record is
 * written only after all keys and links, so no reader ever sees an incomplete room. An existing room is updated only if
 * its record was written by an import with the same provenance. Not thread-safe.
 */
final class RoomImport {
    private static final long INITIAL_VERSION = 1;
    /** The maximum number of links in one write. */
    private static final int MAX_BATCH_LINKS = 200;

    private static final int MAX_BATCH_BYTES = 64 * 1024;

    private final SnapshotRows rows;
    private final ProvenanceIds ids;
    private final ImportWrites writes;
    private final Runnable advance;
    private final Room room;
    private final Optional<ChainHead> head;
    private final OptionalInt shard;
    private final Optional<RightsTable> rights;
    private final Optional<RoomRecord> existing;
    /** True if the room exists with a record of another provenance, which must not be changed. */
    private final boolean isForeign;

    private final List<Member> members = new ArrayList<>();
    private int linkVersion;

    /**
     * The state that all rooms of an import share.
     *
     * @param before the snapshot of the buckets before the import
     * @param advance called for each record of the source that was read
     */
    record Context(KvSnapshotSource before, ProvenanceIds ids, ImportWrites writes, Runnable advance) {}

    /**
     * Creates the import of a room.
     *
     * @param exists whether the room existed before the import
     */
    RoomImport(Context context, SnapshotRecord.OfRoom source, boolean exists) {
        this.rows = context.before().rows();
        this.ids = context.ids();
        this.writes = context.writes();
        this.advance = context.advance();
        this.room = source.room();
        this.head = source.head();
        this.shard = source.shard();
        this.rights = source.rights();
        this.existing =
                exists ? rows.find(SnapshotRows.room(room.roomId())).map(KvSnapshotSource::room) : Optional.empty();
        this.isForeign = existing.filter(record -> !ids.made(record)).isPresent();
    }

    /**
     * Writes the sealed keys, and for past epochs the entry that names their key set. Deletes existing keys in the same
     * sets that the source does not have.
     */
    void writeKeys(PeekedCursor keys) {
        try (ExistingKeyCursor written = new ExistingKeyCursor(rows, room.roomId(), this::keySet, this::deleteKey)) {
            long epoch = 0;
            String set = "";
            while (keys.peek().orElse(null) instanceof SnapshotRecord.OfKey record
                    && record.key().roomId().equals(room.roomId())) {
                RoomKey key = record.key();
                if (!isForeign) {
                    if (key.epoch().number() != epoch) {
                        epoch = key.epoch().number();
                        set = keySet(key.epoch());
                        putPastEpoch(key.epoch(), set);
                    }
                    written.deleteBefore(key);
                    writeKey(key, set, written.take(key, set));
                }
                keys.skip();
                advance.run();
            }
            if (!isForeign) {
                written.deleteAll();
            }
        }
    }

    private void writeKey(RoomKey key, String set, Optional<SpillSorter.Row> found) {
        String name = BucketKeys.sealedKey(key.roomId(), key.epoch(), set, key.endpoint());
        byte[] value = SealedKeyRecord.toJson(key.sealedKey());
        boolean isReferenced =
                existing.isPresent() && key.epoch().compareTo(existing.get().epoch()) <= 0;
        if (isReferenced) {
            writes.put(Bucket.ROOM_KEYS, name, found, value);
        } else { // what an interrupted import left may be removed as abandoned at this moment
            writes.putAnew(Bucket.ROOM_KEYS, name, found, value);
        }
    }

    /** Returns the name of the key set that an epoch has, or will have after the import. */
    private String keySet(Epoch epoch) {
        String imported = ids.keySet(room.roomId(), epoch);
        if (existing.isEmpty()) {
            return imported;
        }
        int order = epoch.compareTo(existing.get().epoch());
        if (order == 0) {
            return existing.get().keySets().map(KeySets::name).orElse(imported);
        }
        return rows.find(SnapshotRows.pastEpoch(room.roomId(), epoch))
                .filter(row -> order < 0 && !row.deleted())
                .map(row -> SnapshotRows.decoded(Bucket.ROOM_KEYS, row, () -> PastEpoch.fromJson(row.value()))
                        .keySets()
                        .name())
                .orElse(imported);
    }

    private void putPastEpoch(Epoch epoch, String set) {
        if (epoch.compareTo(room.epoch()) < 0) {
            writes.put(
                    Bucket.ROOM_KEYS,
                    BucketKeys.pastEpoch(room.roomId(), epoch),
                    SnapshotRows.pastEpoch(room.roomId(), epoch),
                    new PastEpoch(KeySets.of(set), 0).toJson());
        }
    }

    private void deleteKey(SpillSorter.Key place) {
        Epoch epoch = new Epoch(place.number());
        String key = BucketKeys.sealedKey(room.roomId(), epoch, place.middle(), new Endpoint(place.last()));
        writes.delete(Bucket.ROOM_KEYS, key, place);
    }

    /** Writes the links. Replaces differing links of earlier imports with the same provenance. */
    void writeLinks(PeekedCursor links) {
        List<ImportWrites.EntryWrite> batch = new ArrayList<>();
        int bytes = 0;
        while (links.peek().orElse(null) instanceof SnapshotRecord.OfLink record
                && record.first().equals(room.roomId().value())) {
            linkVersion = record.link().content().version();
            byte[] value = record.link().bytes();
            if (batch.size() == MAX_BATCH_LINKS || bytes + value.length > MAX_BATCH_BYTES) {
                writes.putAll(Bucket.ROOMS, batch);
                batch.clear();
                bytes = 0;
            }
            if (!isForeign) {
                bytes += value.length;
                batch.add(new ImportWrites.EntryWrite(
                        BucketKeys.link(room.roomId(), record.number()),
                        rows.find(SnapshotRows.link(room.roomId(), record.number())),
                        value));
            }
            links.skip();
            advance.run();
        }
        writes.putAll(Bucket.ROOMS, batch);
    }

    /** Reads the members, which are written later. */
    void readMembers(PeekedCursor cursor) {
        while (cursor.peek().orElse(null) instanceof SnapshotRecord.OfMember record
                && record.room().equals(room.roomId())) {
            members.add(record.member());
            cursor.skip();
            advance.run();
        }
    }

    /**
     * Writes the record of the room. For a new room, reserves its subject in the same atomic write. Call this only
     * after all keys and links were written.
     */
    void writeRecord() {
        if (existing.isEmpty()) {
            requireFreeSubject();
            RoomRecord record = new RoomRecord(
                    state(), INITIAL_VERSION, List.of(ids.room(room.roomId(), INITIAL_VERSION)), keySets());
            writes.putAll(
                    Bucket.ROOMS,
                    List.of(
                            new ImportWrites.EntryWrite(
                                    BucketKeys.subject(room.subject()),
                                    rows.find(SnapshotRows.subject(room.subject())),
                                    new SubjectReservation(room.roomId()).toJson()),
                            entryOf(record.withLinkVersion(linkVersion))));
        } else if (!isForeign && isChanged(existing.get())) {
            RoomRecord old = existing.get();
            String change = ids.room(room.roomId(), old.version() + 1);
            writes.putAll(
                    Bucket.ROOMS,
                    List.of(entryOf(old.replaced(state(), change, keySets()).withLinkVersion(linkVersion))));
        }
        advance.run();
    }

    private void requireFreeSubject() {
        rows.find(SnapshotRows.subject(room.subject()))
                .filter(row -> !row.deleted())
                .map(row -> SnapshotRows.decoded(Bucket.ROOMS, row, () -> SubjectReservation.fromJson(row.value())))
                .filter(holder -> !holder.room().equals(room.roomId()))
                .ifPresent(holder -> {
                    throw new SnapshotException("rooms " + holder.room() + " and " + room.roomId()
                            + " have the same subject " + room.subject() + "; the cluster has the first one already");
                });
    }

    private boolean isChanged(RoomRecord old) {
        return !old.state()
                .equals(RoomState.of(room, old.revision(), members, head)
                        .withShard(shard)
                        .withRights(rights));
    }

    private RoomState state() {
        return RoomState.of(room, 0, members, head).withShard(shard).withRights(rights);
    }

    private Optional<KeySets> keySets() {
        return room.policy().encrypted() ? Optional.of(KeySets.of(keySet(room.epoch()))) : Optional.empty();
    }

    private ImportWrites.EntryWrite entryOf(RoomRecord record) {
        return new ImportWrites.EntryWrite(
                BucketKeys.room(room.roomId()), rows.find(SnapshotRows.room(room.roomId())), record.toVerifiedJson());
    }

    /** Writes the members of a new room to their bucket. For an existing room, the nodes update this projection. */
    void writeMembers() {
        if (existing.isEmpty()) {
            members.forEach(member -> writes.put(
                    Bucket.MEMBERS,
                    BucketKeys.member(room.roomId(), member.endpoint()),
                    SnapshotRows.member(room.roomId(), member.endpoint()),
                    MembershipRecord.toJson(member)));
        }
    }

    /** Writes the room to the index of rooms by member. For an existing room, the nodes update this projection. */
    void writeRoomsByMember() {
        if (existing.isEmpty()) {
            members.forEach(member -> writes.put(
                    Bucket.ROOMS_BY_MEMBER,
                    BucketKeys.roomByMember(member.endpoint(), room.roomId()),
                    SnapshotRows.index(member.endpoint(), room.roomId()),
                    MembershipRecord.toJson(member)));
        }
    }
}
