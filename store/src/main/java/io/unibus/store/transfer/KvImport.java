package io.unibus.store.transfer;

import io.unibus.protocol.User;
import io.unibus.protocol.invitation.RegisteredInvitation;
import io.unibus.store.kv.BucketReader;
import io.unibus.store.kv.BucketWriter;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketKeys;
import io.unibus.store.records.InvitationRecord;
import io.unibus.store.records.ProvenanceIds;
import io.unibus.store.records.RoomRecord;
import io.unibus.store.records.RoomTombstone;
import io.unibus.store.records.UserRecord;
import io.unibus.store.snapshot.MergeJoin;
import io.unibus.store.snapshot.PeekedCursor;
import io.unibus.store.snapshot.ProgressListener;
import io.unibus.store.snapshot.SnapshotException;
import io.unibus.store.snapshot.SnapshotRecord;
import io.unibus.store.snapshot.SnapshotSection;
import io.unibus.store.snapshot.SnapshotSource;
import io.unibus.store.sqlite.SpillSorter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Imports a snapshot into the buckets. The users and rooms in the buckets must be a subset of those in the source.
 * Writes its {@link ImportGoal}, the rooms in chunks, the tombstones of deleted rooms, the invitations, and the users. The users come last, since
 * running clients return as soon as their user exists, and would take a missing room for deleted.
 *
 * <p>All imports with the same provenance use the same names for what they write, so an interrupted import is completed
 * by the next one. Use an instance once, in one thread.
 */
public final class KvImport {
    private final KvSnapshotSource before;
    private final ProvenanceIds ids;
    private final ProgressListener progress;
    private final ImportWrites writer;
    private final Chunk limit;
    private final List<RoomImport> chunk = new ArrayList<>();
    private long done;
    private long doneAtChunkStart;
    private long total;

    /**
     * The limits of a chunk of rooms. The rooms of a chunk are written bucket by bucket, because alternating between
     * buckets costs the servers 50% more. A chunk ends at either limit. Its records must be few enough that no node
     * takes the entries of a room for abandoned before the room's record is written.
     *
     * @param batchEntries the maximum number of entries that are collected in one batch
     */
    public record Chunk(int rooms, int records, int batchEntries) {
        static final Chunk DEFAULT = new Chunk(1_024, 40_000, 128);
    }

    KvImport(
            BucketWriter writer,
            BucketReader reader,
            KvSnapshotSource before,
            ProvenanceIds ids,
            Chunk limit,
            ProgressListener progress) {
        this.before = before;
        this.ids = ids;
        this.limit = limit;
        this.progress = progress;
        this.writer = new ImportWrites(writer, reader, before.rows(), limit.batchEntries());
    }

    /**
     * Runs the import.
     *
     * @throws SnapshotException when a room has more members than its record can hold; nothing is written then
     */
    void run(SnapshotSource source) {
        requireWritable(source);
        total = source.count();
        RoomImport.Context context = new RoomImport.Context(before, ids, writer, this::advance);
        boolean finished = false;
        try (PeekedCursor users = new PeekedCursor(source.all());
                PeekedCursor oldUsers = new PeekedCursor(before.all());
                PeekedCursor rooms = new PeekedCursor(source.from(SnapshotSection.ROOMS));
                PeekedCursor oldRooms = new PeekedCursor(before.from(SnapshotSection.ROOMS));
                PeekedCursor members = new PeekedCursor(source.from(SnapshotSection.MEMBERS));
                PeekedCursor keys = new PeekedCursor(source.from(SnapshotSection.SEALED_KEYS));
                PeekedCursor links = new PeekedCursor(source.from(SnapshotSection.LINKS));
                PeekedCursor deleted = new PeekedCursor(source.from(SnapshotSection.DELETED_ROOMS))) {
            writer.put(
                    Bucket.USERS,
                    ImportGoal.KEY,
                    SnapshotRows.importGoal(),
                    ImportGoal.of(source).toJson());
            MergeJoin.forEach(rooms, oldRooms, SnapshotRecord.OfRoom.class::isInstance, (room, old) -> {
                RoomImport next = new RoomImport(context, (SnapshotRecord.OfRoom) room.orElseThrow(), old.isPresent());
                next.writeKeys(keys);
                next.writeLinks(links);
                next.readMembers(members);
                chunk.add(next);
                if (chunk.size() == limit.rooms() || done - doneAtChunkStart >= limit.records()) {
                    finishChunk();
                }
            });
            finishChunk();
            writeTombstones(deleted);
            writeInvitations(source);
            writer.awaitAll();
            writeUsers(users, oldUsers);
            writer.awaitAll();
            finished = true;
        } finally {
            if (!finished) {
                writer.awaitInFlight();
            }
        }
    }

    private static void requireWritable(SnapshotSource source) {
        try (PeekedCursor records = new PeekedCursor(source.from(SnapshotSection.MEMBERS))) {
            String room = "";
            int members = 0;
            while (records.peek().orElse(null) instanceof SnapshotRecord.OfMember record) {
                members = record.first().equals(room) ? members + 1 : 1;
                room = record.first();
                if (members > RoomRecord.MAX_STORED_MEMBERS) {
                    throw new SnapshotException("room " + room + " has more than " + RoomRecord.MAX_STORED_MEMBERS
                            + " members, the maximum of a room in a cluster. Nothing was written. To do:"
                            + " remove members from it in the source, then try again");
                }
                records.skip();
            }
        }
    }

    private void finishChunk() {
        writer.awaitAll();
        chunk.forEach(RoomImport::writeRecord);
        writer.awaitAll();
        chunk.forEach(RoomImport::writeMembers);
        chunk.forEach(RoomImport::writeRoomsByMember);
        chunk.clear();
        doneAtChunkStart = done;
    }

    /**
     * Writes the tombstones of deleted rooms. Other entries of such a room, left by an interrupted import, are removed
     * later by the reconciler of the nodes.
     */
    private void writeTombstones(PeekedCursor deleted) {
        while (deleted.peek().orElse(null) instanceof SnapshotRecord.OfDeletedRoom record) {
            SpillSorter.Key place = SnapshotRows.room(record.room());
            if (before.rows().find(place).filter(KvSnapshotSource::isTombstone).isEmpty()) {
                byte[] tombstone = new RoomTombstone(record.at(), ids.room(record.room(), 0), false).toJson();
                writer.put(Bucket.ROOMS, BucketKeys.room(record.room()), place, tombstone);
            }
            deleted.skip();
            advance();
        }
    }

    /** Writes the invitations, and removes those that the source has removed since an earlier run. */
    private void writeInvitations(SnapshotSource source) {
        try (PeekedCursor invitations = new PeekedCursor(source.from(SnapshotSection.INVITATIONS));
                PeekedCursor old = new PeekedCursor(before.from(SnapshotSection.INVITATIONS))) {
            MergeJoin.forEach(invitations, old, SnapshotRecord.OfInvitation.class::isInstance, (wanted, found) -> {
                RegisteredInvitation invitation =
                        ((SnapshotRecord.OfInvitation) wanted.or(() -> found).orElseThrow()).invitation();
                String key = BucketKeys.invitation(invitation.id());
                SpillSorter.Key place = SnapshotRows.invitation(invitation.id());
                if (wanted.isEmpty()) {
                    writer.delete(Bucket.USERS, key, place);
                    return;
                }
                if (!wanted.equals(found)) {
                    Optional<String> change = Optional.of(ids.invitation(invitation.id()));
                    writer.put(Bucket.USERS, key, place, new InvitationRecord(invitation, change).toJson());
                }
                advance();
            });
        }
    }

    /** Writes the users. Revocations of existing users are written last, so that there is an admin at any time. */
    private void writeUsers(PeekedCursor users, PeekedCursor old) {
        List<User> revoked = new ArrayList<>();
        MergeJoin.forEach(users, old, SnapshotRecord.OfUser.class::isInstance, (wanted, found) -> {
            User user = user(wanted.orElseThrow());
            if (found.isPresent() && !wanted.equals(found) && !user.isActive()) {
                revoked.add(user);
            } else if (!wanted.equals(found)) {
                putUser(user);
            }
            advance();
        });
        if (!revoked.isEmpty()) {
            writer.awaitAll();
            revoked.forEach(this::putUser);
        }
    }

    private static User user(SnapshotRecord record) {
        return ((SnapshotRecord.OfUser) record).user();
    }

    private void putUser(User user) {
        String change = ids.user(user);
        UserRecord record = new UserRecord(user, change, user.isActive() ? Optional.empty() : Optional.of(change));
        writer.put(Bucket.USERS, BucketKeys.user(user.endpoint()), SnapshotRows.user(user.endpoint()), record.toJson());
    }

    private void advance() {
        progress.at(ProgressListener.Step.WRITE, ++done, total);
    }
}
