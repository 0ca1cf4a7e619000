package io.unibus.store.jetstream;

import io.unibus.protocol.RoomId;
import io.unibus.protocol.Subject;
import io.unibus.store.RoomState;
import io.unibus.store.errors.OutcomeUnknownException;
import io.unibus.store.errors.StoreException;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.kv.BatchPut;
import io.unibus.store.kv.BucketWriter;
import io.unibus.store.kv.Deadline;
import io.unibus.store.kv.Precondition;
import io.unibus.store.kv.Revisioned;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketKeys;
import io.unibus.store.records.ChangeIds;
import io.unibus.store.records.RoomRecord;
import io.unibus.store.records.RoomTombstone;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes a room in the buckets. One atomic batch commits the deletion: it replaces the room's record by a tombstone
 * and releases the room's subject. The sealed keys, links and projections, which nobody can read from then on, are
 * removed in the background, or by a later repair if that is interrupted. Thread-safe.
 */
public final class RoomDeletion {
    private static final Logger LOG = LoggerFactory.getLogger(RoomDeletion.class);

    private static final Duration PURGE_LIMIT = Duration.ofMinutes(1);

    private final BucketClient buckets;
    private final RoomView view;
    private final RoomCommits commits;
    private final Executor background;
    private final ChangeIds ids;

    RoomDeletion(BucketClient buckets, RoomView view, RoomCommits commits, Executor background, ChangeIds ids) {
        this.buckets = buckets;
        this.view = view;
        this.commits = commits;
        this.background = background;
        this.ids = ids;
    }

    /**
     * Deletes a room that is at the revision of {@code before}.
     *
     * @return whether this call deleted the room; if not, it has changed or is gone
     */
    boolean delete(RoomState before, Instant at, Deadline deadline) {
        Optional<RoomRecord> basis = commits.basis(before, deadline);
        if (basis.isEmpty()) {
            return false;
        }
        RoomTombstone tombstone = new RoomTombstone(at.truncatedTo(ChronoUnit.MILLIS), ids.next(), false);
        deadline.check("the deletion of room " + basis.get().roomId());
        boolean deleted;
        try (RoomView.ChangeObserver observer = view.observe(tombstone.change())) {
            deleted = put(basis.get(), tombstone, observer);
        }
        if (deleted) {
            clearInBackground(basis.get().roomId());
        }
        return deleted;
    }

    /**
     * Returns the batch that deletes a room. The subject needs no precondition: it belongs to the room as long as the
     * room's record exists, which the second write requires.
     */
    static List<BatchPut> puts(RoomId room, Subject subject, long revision, RoomTombstone tombstone) {
        return List.of(
                BatchPut.removal(BucketKeys.subject(subject), Precondition.NOTHING),
                new BatchPut(BucketKeys.room(room), tombstone.toJson(), new Precondition.KeyAt(revision)));
    }

    private boolean put(RoomRecord before, RoomTombstone tombstone, RoomView.ChangeObserver observer) {
        List<BatchPut> puts = puts(before.roomId(), before.room().subject(), before.revision(), tombstone);
        OutcomeUnknownException unknown;
        try {
            OptionalLong revision = BucketWriter.await(buckets.writer().putAll(Bucket.ROOMS, puts), buckets.limit());
            if (revision.isPresent()) {
                buckets.rooms().awaitVisible(revision.getAsLong());
                return true;
            }
            unknown = new OutcomeUnknownException(
                    "the deletion of room " + before.roomId() + " was refused for now", null);
        } catch (OutcomeUnknownException e) {
            unknown = e;
        }
        return resolve(before, observer, unknown);
    }

    /**
     * Resolves a deletion that was refused or not answered, by reading the room behind a read barrier. If the record is
     * unchanged, it is rewritten first, so that the deletion can no longer be taken. This has a time limit of its own.
     */
    private boolean resolve(RoomRecord before, RoomView.ChangeObserver observer, OutcomeUnknownException unknown) {
        try {
            if (isUnchanged(before)) {
                commits.touch(before); // the outcome is read below in any case
            }
            if (!isUnchanged(before)) {
                return observer.revision().isPresent();
            }
        } catch (StoreException e) {
            unknown.addSuppressed(e);
        }
        throw unknown; // also when another unfinished write made both fail
    }

    private boolean isUnchanged(RoomRecord before) {
        return buckets.rooms()
                .readLinearizable(() -> view.record(before.roomId()), buckets.deadline())
                .filter(found -> found.revision() == before.revision())
                .isPresent();
    }

    private void clearInBackground(RoomId room) {
        try {
            background.execute(() -> clear(room));
        } catch (RejectedExecutionException e) {
            LOG.debug("the store is closing: the remains of room {} are left to the repair of another node", room);
        }
    }

    /**
     * Removes everything of a deleted room but its tombstone, and records that in the tombstone.
     *
     * @return whether there was anything to remove
     * @throws StoreException when it could not be finished
     */
    boolean clear(RoomId room) {
        Optional<Revisioned<RoomTombstone>> found = view.unclearedTombstone(room);
        found.ifPresent(tombstone -> {
            purge(buckets.writer(), room);
            buckets.put( // if another node was faster, its tombstone is the same
                    Bucket.ROOMS,
                    BucketKeys.room(room),
                    tombstone.value().cleared().toJson(),
                    new Precondition.KeyAt(tombstone.revision()));
        });
        return found.isPresent();
    }

    /**
     * Removes the sealed keys of a deleted room, also those that were written after the deletion, and returns their
     * number.
     */
    long purgeKeys(RoomId room) {
        return await(buckets.writer().purge(Bucket.ROOM_KEYS, BucketKeys.allSealedKeys(room)));
    }

    /** Removes the sealed keys, links and projections of a deleted room. */
    public static void purge(BucketWriter writer, RoomId room) {
        List.of(
                        writer.purge(Bucket.ROOM_KEYS, BucketKeys.allSealedKeys(room)),
                        writer.purge(Bucket.ROOMS, BucketKeys.allLinks(room)),
                        writer.purge(Bucket.MEMBERS, BucketKeys.allMembers(room)),
                        writer.purge(Bucket.ROOMS_BY_MEMBER, BucketKeys.allRoomsByMember(room)))
                .forEach(RoomDeletion::await);
    }

    private static long await(CompletableFuture<OptionalLong> purge) {
        return BucketWriter.await(purge, PURGE_LIMIT)
                .orElseThrow(
                        () -> new StoreUnavailableException("the remains of a deleted room were not removed", null));
    }
}
