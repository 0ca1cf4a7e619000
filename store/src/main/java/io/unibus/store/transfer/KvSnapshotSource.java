package io.unibus.store.transfer;

import io.unibus.protocol.Member;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.ChainHead;
import io.unibus.protocol.chain.RoomLink;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.kv.ConfirmedFollowers;
import io.unibus.store.kv.EntryListener;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.InvitationRecord;
import io.unibus.store.records.ProvenanceIds;
import io.unibus.store.records.RoomRecord;
import io.unibus.store.records.RoomTombstone;
import io.unibus.store.records.UserRecord;
import io.unibus.store.snapshot.ChainedCursor;
import io.unibus.store.snapshot.SnapshotCursor;
import io.unibus.store.snapshot.SnapshotRecord;
import io.unibus.store.snapshot.SnapshotSection;
import io.unibus.store.snapshot.SnapshotSource;
import io.unibus.store.sqlite.SpillSorter;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A consistent snapshot of the buckets, taken between two read barriers with no change in between. Contains only the
 * sealed keys in key sets that the epochs of a room refer to, and only the links up to the head of a room. Not
 * thread-safe; close it after use.
 */
public final class KvSnapshotSource implements SnapshotSource {
    private final SnapshotRows rows;
    private final long count;

    private KvSnapshotSource(SnapshotRows rows) {
        this.rows = rows;
        this.count = rows.count(SnapshotRows.Kind.USER)
                + countRoomsAndMembers()
                + rows.count(SnapshotRows.Kind.SEALED_KEY)
                + rows.count(SnapshotRows.Kind.LINK)
                + rows.count(SnapshotRows.Kind.INVITATION);
    }

    /** Returns whether a row of a room is a tombstone. */
    static boolean isTombstone(SpillSorter.Row row) {
        return RoomTombstone.isIn(row.value());
    }

    private long countRoomsAndMembers() {
        long found = 0;
        try (Rooms rooms = new Rooms()) {
            for (var room = rooms.nextRoom(); room.isPresent(); room = rooms.nextRoom()) {
                found += 1 + room.get().state().members().size();
            }
        }
        return found;
    }

    /** Takes a snapshot of rows that have the current layout. Closes them when it is closed, or fails. */
    static KvSnapshotSource of(SnapshotRows rows) {
        return closingOnFailure(rows, () -> new KvSnapshotSource(rows));
    }

    /** Takes a snapshot like {@link #of}, of rows of which any may have layout 1. It is only for reading. */
    static KvSnapshotSource ofLayoutOne(SnapshotRows rows) {
        return closingOnFailure(rows, () -> {
            new LayoutOneConversion(rows).forEach(write -> rows.replace(write.place(), write.value()));
            return new KvSnapshotSource(rows);
        });
    }

    /**
     * Reads the entries for a snapshot. Follows the buckets until nothing changes between two read barriers.
     *
     * @param begin starts followers that report entries to the given listeners
     * @param buckets the buckets to read; the projections may be left out if the snapshot is only read
     * @param timeout how long to wait for a moment without changes, once all entries were read
     * @throws io.unibus.store.errors.StoreException when there is no quorum, or the buckets change all the time
     */
    static SnapshotRows read(
            Function<Map<Bucket, EntryListener>, ConfirmedFollowers> begin,
            Set<Bucket> buckets,
            LongSupplier nanoTime,
            Duration timeout) {
        SnapshotRows rows = new SnapshotRows(SpillSorter.create());
        return closingOnFailure(rows, () -> {
            Map<Bucket, EntryListener> listeners = new EnumMap<>(Bucket.class);
            for (Bucket bucket : buckets) {
                listeners.put(bucket, rows.listener(bucket));
            }
            try (ConfirmedFollowers followers = begin.apply(listeners)) {
                followers.awaitCaughtUp();
                awaitNoChange(rows, followers, nanoTime.getAsLong() + timeout.toNanos(), nanoTime);
            }
            return rows;
        });
    }

    private static <T> T closingOnFailure(SnapshotRows rows, Supplier<T> work) {
        try {
            return work.get();
        } catch (RuntimeException | Error e) {
            rows.close();
            throw e;
        }
    }

    /**
     * Waits until two consecutive read barriers enclose no change. Every write that was acknowledged before a read
     * barrier has been applied once the barrier is confirmed. So without a change in between, the rows are the content
     * of the buckets at the second barrier.
     */
    private static void awaitNoChange(
            SnapshotRows rows, ConfirmedFollowers followers, long deadline, LongSupplier nanoTime) {
        followers.confirmNow();
        while (true) {
            long before = rows.changes();
            followers.confirmNow();
            if (rows.freezeIfUnchanged(before)) {
                return;
            }
            if (nanoTime.getAsLong() - deadline >= 0) {
                throw new StoreUnavailableException(
                        "The control plane keeps changing, so a consistent snapshot is not possible. To do: try"
                                + " again when there are fewer changes.",
                        null);
            }
        }
    }

    /** Returns the entries themselves, for the import. */
    SnapshotRows rows() {
        return rows;
    }

    /**
     * Returns whether a record was written by the given migration and has not been changed by a node since. The
     * provenance of a member, a key or a link is that of its room.
     *
     * @param migration the secret name of the migration
     */
    public boolean isMadeBy(String migration, SnapshotRecord record) {
        ProvenanceIds ids = new ProvenanceIds(migration);
        if (record instanceof SnapshotRecord.OfUser user) {
            return rows.find(SnapshotRows.user(user.user().endpoint()))
                    .map(KvSnapshotSource::user)
                    .filter(ids::made)
                    .isPresent();
        }
        if (record instanceof SnapshotRecord.OfInvitation found) {
            return rows.find(SnapshotRows.invitation(found.invitation().id()))
                    .map(KvSnapshotSource::invitation)
                    .filter(ids::made)
                    .isPresent();
        }
        return rows.find(SnapshotRows.room(new RoomId(record.first())))
                .filter(row -> !isTombstone(row))
                .map(KvSnapshotSource::room)
                .filter(ids::made)
                .isPresent();
    }

    @Override
    public long count() {
        return count;
    }

    @Override
    public Optional<String> damage() {
        return rows.find(SnapshotRows.importGoal())
                .filter(row -> !row.deleted())
                .map(row -> SnapshotRows.decoded(Bucket.USERS, row, () -> ImportGoal.fromJson(row.value())))
                .flatMap(goal -> goal.shortfallOf(rows));
    }

    @Override
    public SnapshotCursor from(SnapshotSection first) {
        return ChainedCursor.ofSections(first, this::open);
    }

    @Override
    public void close() {
        rows.close();
    }

    static RoomRecord room(SpillSorter.Row row) {
        return SnapshotRows.decoded(Bucket.ROOMS, row, () -> RoomRecord.fromJson(row.value(), row.revision()));
    }

    private static UserRecord user(SpillSorter.Row row) {
        return SnapshotRows.decoded(Bucket.USERS, row, () -> UserRecord.fromJson(row.value()));
    }

    private static InvitationRecord invitation(SpillSorter.Row row) {
        return SnapshotRows.decoded(Bucket.USERS, row, () -> InvitationRecord.fromJson(row.value()));
    }

    private SnapshotCursor open(SnapshotSection section) {
        return switch (section) {
            case USERS ->
                new RowRecords(
                        SnapshotRows.Kind.USER,
                        row -> new SnapshotRecord.OfUser(user(row).user()));
            case ROOMS -> new Rooms();
            case MEMBERS -> ofRooms(Members::new);
            case SEALED_KEYS -> ofRooms(room -> new SealedKeysCursor(rows, room));
            case LINKS -> ofRooms(Links::new);
            case DELETED_ROOMS -> new DeletedRooms();
            case INVITATIONS ->
                new RowRecords(
                        SnapshotRows.Kind.INVITATION,
                        row -> new SnapshotRecord.OfInvitation(invitation(row).invitation()));
        };
    }

    /** Returns the records that belong to existing rooms, room by room. */
    private SnapshotCursor ofRooms(Function<RoomRecord, SnapshotCursor> opener) {
        Rooms rooms = new Rooms();
        return new ChainedCursor(() -> rooms.nextRoom().map(opener), rooms::close);
    }

    /** The records of a kind of which each row is one. */
    private final class RowRecords implements SnapshotCursor {
        private final SpillSorter.Cursor cursor;
        private final Function<SpillSorter.Row, SnapshotRecord> decoder;

        RowRecords(SnapshotRows.Kind kind, Function<SpillSorter.Row, SnapshotRecord> decoder) {
            this.cursor = rows.all(kind);
            this.decoder = decoder;
        }

        @Override
        public Optional<SnapshotRecord> next() {
            return cursor.next().map(decoder);
        }

        @Override
        public void close() {
            cursor.close();
        }
    }

    private final class Rooms implements SnapshotCursor {
        private final SpillSorter.Cursor rooms = rows.all(SnapshotRows.Kind.ROOM);

        @Override
        public Optional<SnapshotRecord> next() {
            return nextRoom()
                    .map(record -> new SnapshotRecord.OfRoom(
                            record.room(),
                            record.state().head(),
                            record.state().shard(),
                            record.state().rights()));
        }

        Optional<RoomRecord> nextRoom() {
            Optional<SpillSorter.Row> row = rooms.next();
            while (row.filter(KvSnapshotSource::isTombstone).isPresent()) {
                row = rooms.next();
            }
            return row.map(KvSnapshotSource::room);
        }

        @Override
        public void close() {
            rooms.close();
        }
    }

    private final class DeletedRooms implements SnapshotCursor {
        private final SpillSorter.Cursor rooms = rows.all(SnapshotRows.Kind.ROOM);

        @Override
        public Optional<SnapshotRecord> next() {
            Optional<SpillSorter.Row> row = rooms.next();
            while (row.filter(found -> !isTombstone(found)).isPresent()) {
                row = rooms.next();
            }
            return row.map(found -> new SnapshotRecord.OfDeletedRoom(
                    new RoomId(found.key().first()),
                    SnapshotRows.decoded(Bucket.ROOMS, found, () -> RoomTombstone.fromJson(found.value()))
                            .deletedAt()));
        }

        @Override
        public void close() {
            rooms.close();
        }
    }

    private final class Links implements SnapshotCursor {
        private final SpillSorter.Cursor links;
        private final long last;

        Links(RoomRecord record) {
            this.links = rows.of(SnapshotRows.Kind.LINK, record.roomId());
            this.last = record.state().head().map(ChainHead::number).orElse(0L);
        }

        @Override
        public Optional<SnapshotRecord> next() {
            return links.next()
                    .filter(row -> row.key().number() <= last)
                    .map(row -> SnapshotRows.decoded(
                            Bucket.ROOMS, row, () -> new SnapshotRecord.OfLink(RoomLink.parse(row.value()))));
        }

        @Override
        public void close() {
            links.close();
        }
    }

    private static final class Members implements SnapshotCursor {
        private final RoomId room;
        private final Iterator<Member> members;

        Members(RoomRecord record) {
            this.room = record.roomId();
            this.members = record.state().members().values().iterator();
        }

        @Override
        public Optional<SnapshotRecord> next() {
            return members.hasNext()
                    ? Optional.of(new SnapshotRecord.OfMember(room, members.next()))
                    : Optional.empty();
        }

        @Override
        public void close() {}
    }
}
