package io.unibus.store.transfer;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.Member;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.Subject;
import io.unibus.store.errors.StoreUnusableException;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketKeys;
import io.unibus.store.records.LayoutOneRecords;
import io.unibus.store.records.LayoutOneRecords.RoomDelta;
import io.unibus.store.records.RoomRecord;
import io.unibus.store.records.SealedKeyRecord;
import io.unibus.store.records.SubjectReservation;
import io.unibus.store.sqlite.SpillSorter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Computes the writes that turn entries of layout 1 into those of the current layout, and skips entries that have it.
 *
 * <p>No write changes what the buckets mean, provided that those of {@link #prepare} come before those of {@link
 * #convertRooms}. A conversion can therefore stop anywhere, be read there, and be continued by anybody. The two buckets of
 * memberships are left as they are: nodes correct them once they serve. Not thread-safe.
 */
final class LayoutOneConversion {
    private final SnapshotRows rows;

    LayoutOneConversion(SnapshotRows rows) {
        this.rows = rows;
    }

    /**
     * One write.
     *
     * @param place the place of the key in the rows
     * @param value empty to delete the key
     */
    record Rewrite(Bucket bucket, String key, SpillSorter.Key place, Optional<byte[]> value) {}

    /** Reports all writes, in a valid order. */
    void forEach(Consumer<Rewrite> writes) {
        prepare(writes);
        convertRooms(writes);
    }

    /** Reports the writes of reservations and of sealed keys, some of which only the old record of a room has. */
    void prepare(Consumer<Rewrite> writes) {
        forEachRow(SnapshotRows.Kind.SUBJECT, row -> convertReservation(row, writes));
        forEachRow(SnapshotRows.Kind.SEALED_KEY, row -> convertPastEpoch(row, writes));
        forEachRow(SnapshotRows.Kind.ROOM, row -> delta(row).ifPresent(room -> storeKeys(room, writes)));
    }

    /**
     * Reports the writes of the rooms' records.
     *
     * @throws StoreUnusableException when a room has more members than a record can hold
     */
    void convertRooms(Consumer<Rewrite> writes) {
        forEachRow(SnapshotRows.Kind.ROOM, row -> {
            String key = BucketKeys.room(new RoomId(row.key().first()));
            if (isCalledOff(row)) {
                writes.accept(new Rewrite(Bucket.ROOMS, key, row.key(), Optional.empty()));
            }
            delta(row)
                    .map(this::encode)
                    .ifPresent(value -> writes.accept(new Rewrite(Bucket.ROOMS, key, row.key(), Optional.of(value))));
        });
    }

    /** Returns whether the record of any room has the current layout. */
    boolean hasConvertedRoom() {
        try (SpillSorter.Cursor rooms = rows.all(SnapshotRows.Kind.ROOM)) {
            for (var row = rooms.next(); row.isPresent(); row = rooms.next()) {
                if (!isCalledOff(row.get()) && delta(row.get()).isEmpty()) {
                    return true;
                }
            }
            return false;
        }
    }

    /** Converts a reservation, or deletes it if its room was never created. */
    private void convertReservation(SpillSorter.Row row, Consumer<Rewrite> writes) {
        SnapshotRows.decoded(Bucket.ROOMS, row, () -> LayoutOneRecords.reservation(row.value()))
                .ifPresent(holder -> {
                    Subject subject = new Subject(row.key().first());
                    Optional<byte[]> value = room(holder)
                            .filter(room -> room.subject().equals(subject))
                            .map(room -> new SubjectReservation(holder).toJson());
                    writes.accept(new Rewrite(Bucket.ROOMS, BucketKeys.subject(subject), row.key(), value));
                });
    }

    private Optional<Room> room(RoomId id) {
        return rows.find(SnapshotRows.room(id))
                .filter(row -> !row.deleted() && !isCalledOff(row) && !KvSnapshotSource.isTombstone(row))
                .map(row -> delta(row)
                        .map(RoomDelta::room)
                        .orElseGet(() -> KvSnapshotSource.room(row).room()));
    }

    private static void convertPastEpoch(SpillSorter.Row row, Consumer<Rewrite> writes) {
        SpillSorter.Key place = row.key();
        if (place.middle().isEmpty()) {
            String key = BucketKeys.pastEpoch(new RoomId(place.first()), new Epoch(place.number()));
            SnapshotRows.decoded(Bucket.ROOM_KEYS, row, () -> LayoutOneRecords.pastEpoch(row.value()))
                    .ifPresent(past ->
                            writes.accept(new Rewrite(Bucket.ROOM_KEYS, key, place, Optional.of(past.toJson()))));
        }
    }

    private static void storeKeys(RoomDelta delta, Consumer<Rewrite> writes) {
        RoomId room = delta.room().roomId();
        Epoch epoch = delta.room().epoch();
        delta.keySet()
                .ifPresent(set -> delta.keys()
                        .forEach((endpoint, key) -> writes.accept(new Rewrite(
                                Bucket.ROOM_KEYS,
                                BucketKeys.sealedKey(room, epoch, set, endpoint),
                                SnapshotRows.sealedKey(room, epoch, set, endpoint),
                                Optional.of(SealedKeyRecord.toJson(key))))));
    }

    private byte[] encode(RoomDelta delta) {
        RoomRecord record = delta.appliedTo(settledMembers(delta.room().roomId()));
        int members = record.state().members().size();
        if (members > RoomRecord.MAX_STORED_MEMBERS) {
            throw new StoreUnusableException(
                    "room " + record.roomId() + " has " + members + " members, and a room in a cluster can have "
                            + RoomRecord.MAX_STORED_MEMBERS
                            + ". No record was changed. To do: start the nodes with unibus"
                            + " 0.0, remove members from that room, and upgrade again",
                    null);
        }
        return record.toVerifiedJson();
    }

    private List<Member> settledMembers(RoomId room) {
        List<Member> members = new ArrayList<>();
        forEachRow(
                rows.of(SnapshotRows.Kind.MEMBER, room),
                row -> SnapshotRows.decoded(
                                Bucket.MEMBERS,
                                row,
                                () -> LayoutOneRecords.member(
                                        new Endpoint(row.key().last()), row.value()))
                        .ifPresent(members::add));
        return members;
    }

    private static Optional<RoomDelta> delta(SpillSorter.Row row) {
        return SnapshotRows.decoded(Bucket.ROOMS, row, () -> LayoutOneRecords.room(row.value()));
    }

    private static boolean isCalledOff(SpillSorter.Row row) {
        return SnapshotRows.decoded(Bucket.ROOMS, row, () -> LayoutOneRecords.isCalledOff(row.value()));
    }

    private void forEachRow(SnapshotRows.Kind kind, Consumer<SpillSorter.Row> action) {
        forEachRow(rows.all(kind), action);
    }

    private static void forEachRow(SpillSorter.Cursor cursor, Consumer<SpillSorter.Row> action) {
        try (cursor) {
            for (var row = cursor.next(); row.isPresent(); row = cursor.next()) {
                action.accept(row.get());
            }
        }
    }
}
