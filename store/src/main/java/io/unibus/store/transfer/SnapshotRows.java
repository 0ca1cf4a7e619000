package io.unibus.store.transfer;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.Subject;
import io.unibus.protocol.invitation.InvitationId;
import io.unibus.store.kv.BucketEntry;
import io.unibus.store.kv.EntryListener;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketKeys;
import io.unibus.store.records.UndecodableRecords;
import io.unibus.store.sqlite.SpillSorter;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects the entries that followers report from all buckets, and sorts them on disk. Counts the changes of records;
 * the writes of read barriers are not counted. Once frozen, it ignores further entries. Thread-safe until it is frozen;
 * whoever created it closes it.
 */
final class SnapshotRows implements AutoCloseable {
    private static final SpillSorter.Cursor NOTHING = new SpillSorter.Cursor() {
        @Override
        public Optional<SpillSorter.Row> next() {
            return Optional.empty();
        }

        @Override
        public void close() {}
    };

    private final SpillSorter sorter;
    private long changes;
    /** True until a row is added. This saves lookups in the most common case, an import into empty buckets. */
    private boolean empty = true;

    private boolean frozen;
    private @Nullable RuntimeException failure;

    SnapshotRows(SpillSorter sorter) {
        this.sorter = sorter;
    }

    /** The kinds of entries, which are sorted separately. */
    enum Kind {
        ROOM(1),
        SUBJECT(2),
        MEMBER(3),
        INDEX(4),
        SEALED_KEY(5),
        USER(6),
        LINK(7),
        INVITATION(8),
        IMPORT_GOAL(9);

        private final int number;

        Kind(int number) {
            this.number = number;
        }
    }

    static SpillSorter.Key room(RoomId room) {
        return new SpillSorter.Key(Kind.ROOM.number, room.value(), 0, "", "");
    }

    static SpillSorter.Key subject(Subject subject) {
        return new SpillSorter.Key(Kind.SUBJECT.number, subject.value(), 0, "", "");
    }

    static SpillSorter.Key link(RoomId room, long number) {
        return new SpillSorter.Key(Kind.LINK.number, room.value(), number, "", "");
    }

    static SpillSorter.Key member(RoomId room, Endpoint endpoint) {
        return new SpillSorter.Key(Kind.MEMBER.number, room.value(), 0, "", endpoint.nkey());
    }

    static SpillSorter.Key index(Endpoint endpoint, RoomId room) {
        return new SpillSorter.Key(Kind.INDEX.number, endpoint.nkey(), 0, "", room.value());
    }

    /**
     * Returns the key of the entry that names the key sets of a past epoch. It is ordered before the sealed keys of
     * that epoch.
     */
    static SpillSorter.Key pastEpoch(RoomId room, Epoch epoch) {
        return new SpillSorter.Key(Kind.SEALED_KEY.number, room.value(), epoch.number(), "", "");
    }

    static SpillSorter.Key sealedKey(RoomId room, Epoch epoch, String set, Endpoint endpoint) {
        return new SpillSorter.Key(Kind.SEALED_KEY.number, room.value(), epoch.number(), set, endpoint.nkey());
    }

    static SpillSorter.Key user(Endpoint endpoint) {
        return new SpillSorter.Key(Kind.USER.number, endpoint.nkey(), 0, "", "");
    }

    static SpillSorter.Key invitation(InvitationId id) {
        return new SpillSorter.Key(Kind.INVITATION.number, id.value(), 0, "", "");
    }

    static SpillSorter.Key importGoal() {
        return new SpillSorter.Key(Kind.IMPORT_GOAL.number, ImportGoal.KEY, 0, "", "");
    }

    EntryListener listener(Bucket bucket) {
        return new EntryListener() {
            @Override
            public void apply(BucketEntry entry) {
                add(bucket, entry);
            }

            @Override
            public void clear() {
                removeAll(bucket);
            }
        };
    }

    /**
     * Returns the number of changes of records so far.
     *
     * @throws RuntimeException when an entry could not be stored
     */
    synchronized long changes() {
        if (failure != null) {
            throw failure;
        }
        return changes;
    }

    /** Freezes the rows if nothing has changed since {@code before}. Returns whether they are frozen. */
    synchronized boolean freezeIfUnchanged(long before) {
        frozen = changes() == before;
        return frozen;
    }

    long count(Kind kind) {
        return sorter.count(kind.number);
    }

    SpillSorter.Cursor all(Kind kind) {
        return sorter.all(kind.number);
    }

    SpillSorter.Cursor of(Kind kind, RoomId room) {
        return empty ? NOTHING : sorter.of(kind.number, room.value());
    }

    /** Returns a row. The row of a deleted record is returned too, since it has a revision. */
    Optional<SpillSorter.Row> find(SpillSorter.Key key) {
        return empty ? Optional.empty() : sorter.find(key);
    }

    /** Replaces or, for an empty value, deletes a row once the rows are frozen. Its revision is then no longer that in the bucket. */
    void replace(SpillSorter.Key key, Optional<byte[]> value) {
        long revision = find(key).map(SpillSorter.Row::revision).orElse(0L) + 1;
        sorter.put(new SpillSorter.Row(key, value.orElse(new byte[0]), revision, value.isEmpty()));
    }

    /**
     * Decodes the value of a row.
     *
     * @throws io.unibus.store.errors.StoreException naming the row when its value cannot be decoded
     */
    static <T> T decoded(Bucket bucket, SpillSorter.Row row, Supplier<T> decoder) {
        try {
            return decoder.get();
        } catch (MalformedException e) {
            SpillSorter.Key key = row.key();
            throw UndecodableRecords.exception(
                    bucket, key.first() + " " + key.middle() + " " + key.last(), e.getMessage());
        }
    }

    @Override
    public synchronized void close() {
        frozen = true;
        sorter.close();
    }

    private synchronized void add(Bucket bucket, BucketEntry entry) {
        boolean isGoal = entry.key().equals(ImportGoal.KEY);
        if (frozen || failure != null || !(isGoal || BucketKeys.isRecord(entry.key()))) {
            return;
        }
        changes++;
        empty = false;
        try {
            SpillSorter.Key place = isGoal ? importGoal() : key(bucket, entry.key());
            sorter.put(new SpillSorter.Row(place, entry.value(), entry.revision(), entry.deleted()));
        } catch (MalformedException e) {
            failure = UndecodableRecords.exception(bucket, entry.key(), e.getMessage());
        } catch (RuntimeException e) {
            failure = e; // thrown to whoever takes the snapshot, not to the follower
        }
    }

    private synchronized void removeAll(Bucket bucket) {
        if (frozen) {
            return;
        }
        changes++;
        for (Kind kind : Kind.values()) {
            if (bucket(kind) == bucket) {
                sorter.forget(kind.number);
            }
        }
    }

    private static Bucket bucket(Kind kind) {
        return switch (kind) {
            case ROOM, SUBJECT, LINK -> Bucket.ROOMS;
            case MEMBER -> Bucket.MEMBERS;
            case INDEX -> Bucket.ROOMS_BY_MEMBER;
            case SEALED_KEY -> Bucket.ROOM_KEYS;
            case USER, INVITATION, IMPORT_GOAL -> Bucket.USERS;
        };
    }

    private static SpillSorter.Key key(Bucket bucket, String key) {
        return switch (bucket) {
            case ROOMS -> keyOfRooms(key);
            case MEMBERS -> {
                BucketKeys.OfMember member = BucketKeys.parseMember(key);
                yield member(member.room(), member.endpoint());
            }
            case ROOMS_BY_MEMBER -> {
                BucketKeys.OfMember member = BucketKeys.parseRoomByMember(key);
                yield index(member.endpoint(), member.room());
            }
            case ROOM_KEYS -> keyOfRoomKeys(key);
            case USERS ->
                BucketKeys.isInvitation(key)
                        ? invitation(BucketKeys.parseInvitation(key))
                        : user(BucketKeys.parseUser(key));
        };
    }

    private static SpillSorter.Key keyOfRooms(String key) {
        if (BucketKeys.isLink(key)) {
            BucketKeys.OfLink link = BucketKeys.parseLink(key);
            return link(link.room(), link.number());
        }
        return BucketKeys.isSubject(key) ? subject(BucketKeys.parseSubject(key)) : room(BucketKeys.parseRoom(key));
    }

    private static SpillSorter.Key keyOfRoomKeys(String key) {
        if (BucketKeys.isPastEpoch(key)) {
            BucketKeys.OfEpoch past = BucketKeys.parsePastEpoch(key);
            return pastEpoch(past.room(), past.epoch());
        }
        BucketKeys.OfSealedKey sealed = BucketKeys.parseSealedKey(key);
        return sealedKey(sealed.room(), sealed.epoch(), sealed.set(), sealed.endpoint());
    }
}
