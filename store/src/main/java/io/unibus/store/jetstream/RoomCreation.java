package io.unibus.store.jetstream;

import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.RoomLink;
import io.unibus.store.NewRoom;
import io.unibus.store.Outcome;
import io.unibus.store.Rejection;
import io.unibus.store.RoomState;
import io.unibus.store.errors.OutcomeUnknownException;
import io.unibus.store.errors.StoreException;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.kv.BatchPut;
import io.unibus.store.kv.Deadline;
import io.unibus.store.kv.GroupCommitter;
import io.unibus.store.kv.Precondition;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketKeys;
import io.unibus.store.records.ChangeIds;
import io.unibus.store.records.RoomRecord;
import io.unibus.store.records.SubjectReservation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Creates a room in the buckets. It writes the sealed key of the creator first. One atomic batch then commits the
 * creation: the first link if there is one, the reservation of the subject, and the room's record. Thread-safe.
 */
final class RoomCreation {
    private final BucketClient buckets;
    private final GroupCommitter committer;
    private final RoomView view;
    private final RoomKeys keys;
    private final RoomLinkEntries links;
    private final MembershipProjector projector;
    private final ChangeIds ids;

    RoomCreation(
            BucketClient buckets,
            GroupCommitter committer,
            RoomView view,
            RoomKeys keys,
            RoomLinkEntries links,
            MembershipProjector projector,
            ChangeIds ids) {
        this.buckets = buckets;
        this.committer = committer;
        this.view = view;
        this.keys = keys;
        this.links = links;
        this.projector = projector;
        this.ids = ids;
    }

    /**
     * Creates a room.
     *
     * @param deadline the time after which the decision is too old to be written
     */
    Outcome<RoomState> create(NewRoom created, Deadline deadline) {
        Room room = created.room();
        if (rejection(room).isPresent()) {
            // Never refuse on the basis of a stale view: the subject may have become free.
            Optional<Rejection> rejection = buckets.rooms().readLinearizable(() -> rejection(room), deadline);
            if (rejection.isPresent()) {
                return Outcome.refused(rejection.get());
            }
        }
        // Read before the keys are written, so that the batch fails if a repair writes a delete marker later.
        ExpectedRevisions expected =
                new ExpectedRevisions(view.markerRevision(room.roomId()), view.markerRevision(room.subject()));
        String change = ids.next();
        String keySet = ids.next();
        RoomRecord record = RoomRecord.created(created, change, keySet);
        keys.write(room.roomId(), room.epoch(), keySet, created.keys(), deadline);
        Write write = new Write(record, record.toVerifiedJson(), created.link(), Precondition.ABSENT, expected);
        deadline.check("the creation of room " + room.roomId());
        try {
            return put(write, deadline).map(this::done);
        } catch (StoreUnavailableException e) {
            if (view.markerRevision(room.subject()) == expected.subject() || deadline.hasPassed()) {
                throw e;
            }
            return create(created, deadline); // another room has had the subject meanwhile, and was deleted
        }
    }

    /**
     * The revisions that the batch expects.
     *
     * @param room the revision of the delete marker under the room's key, or 0
     * @param subject the revision of the delete marker under the subject's key, or 0
     */
    private record ExpectedRevisions(long room, long subject) {}

    /**
     * The write that commits a creation.
     *
     * @param value the encoded record
     * @param linkPlace the precondition for the key of the link
     */
    @SuppressWarnings("ArrayRecordComponent")
    private record Write(
            RoomRecord record,
            byte[] value,
            Optional<RoomLink> link,
            Precondition linkPlace,
            ExpectedRevisions expected) {
        /** Returns the batch, with the record last: a view that has applied the record thus has everything. */
        List<BatchPut> puts() {
            Room room = record.room();
            List<BatchPut> puts = new ArrayList<>();
            link.ifPresent(it -> puts.add(RoomLinkEntries.put(it, linkPlace)));
            puts.add(new BatchPut(
                    BucketKeys.subject(room.subject()),
                    new SubjectReservation(room.roomId()).toJson(),
                    new Precondition.KeyAt(expected.subject())));
            puts.add(new BatchPut(BucketKeys.room(room.roomId()), value, new Precondition.KeyAt(expected.room())));
            return puts;
        }

        /**
         * Returns the same write, replacing a later delete marker of the room, and overwriting the entry under the link's
         * key.
         */
        Write replacing(long leftover, long later) {
            return new Write(
                    record,
                    value,
                    link,
                    new Precondition.KeyAt(leftover),
                    new ExpectedRevisions(later, expected.subject()));
        }
    }

    private Outcome<RoomRecord> put(Write write, Deadline deadline) {
        RoomRecord record = write.record();
        try (RoomView.ChangeObserver observer = view.observe(record.lastChange())) {
            OutcomeUnknownException unknown;
            try {
                OptionalLong revision = committer.commit(write.puts(), deadline);
                if (revision.isPresent()) {
                    return Outcome.done(record.at(revision.getAsLong()));
                }
                unknown = new OutcomeUnknownException(
                        "the creation of room " + record.roomId() + " was refused for now", null);
            } catch (OutcomeUnknownException e) {
                unknown = e;
            }
            return resolve(write, observer, unknown, deadline);
        }
    }

    /** Returns the reason why a room cannot be created, according to the view. */
    private Optional<Rejection> rejection(Room room) {
        if (view.record(room.roomId()).isPresent() || view.isDeleted(room.roomId())) {
            return Optional.of(new Rejection.RoomExists(room.roomId()));
        }
        return otherHolder(room);
    }

    /**
     * Returns a rejection if another room has the subject. A view that is applying a batch has the subject's entry
     * before the room's record.
     */
    private Optional<Rejection> otherHolder(Room room) {
        return view.holder(room.subject())
                .filter(holder -> !holder.equals(room.roomId()))
                .map(holder -> new Rejection.SubjectTaken(room.subject()));
    }

    /**
     * Resolves a batch that was refused or not answered, by reading the room behind a read barrier. If neither the room
     * nor an obstacle exists, a delete marker is written under the room's key first, so that the batch can no longer be
     * taken. This has a time limit of its own.
     */
    private Outcome<RoomRecord> resolve(
            Write write, RoomView.ChangeObserver observer, OutcomeUnknownException unknown, Deadline deadline) {
        RoomRecord record = write.record();
        long marker = write.expected().room();
        RoomId id = record.roomId();
        Optional<Outcome<RoomRecord>> outcome;
        long found;
        try {
            outcome = buckets.rooms().readLinearizable(() -> outcome(record, observer, marker), buckets.deadline());
            if (outcome.isPresent()) {
                return outcome.get();
            }
            putMarker(id, marker);
            outcome = buckets.rooms().readLinearizable(() -> outcome(record, observer, marker), buckets.deadline());
            found = view.markerRevision(id);
        } catch (StoreException e) {
            unknown.addSuppressed(e);
            throw unknown;
        }
        if (outcome.isPresent()) {
            return outcome.get();
        }
        if (found <= marker) {
            throw unknown; // another unfinished write made both fail, or too many later changes hide who created the
            // room
        }
        StoreUnavailableException notCreated =
                new StoreUnavailableException("the room was not created: " + unknown.getMessage(), unknown);
        return retryOverLeftover(write, found, deadline, notCreated);
    }

    /**
     * Repeats a batch that did not happen, if an entry under the link's key may have been the reason. Without this, the
     * room could never be created.
     *
     * @param marker the revision of the present delete marker under the room's key
     * @param notCreated the exception when there is no such entry, or the deadline has passed
     */
    private Outcome<RoomRecord> retryOverLeftover(
            Write write, long marker, Deadline deadline, StoreUnavailableException notCreated) {
        OptionalLong leftover = write.linkPlace().equals(Precondition.ABSENT) && !deadline.hasPassed()
                ? links.leftover(write.link())
                : OptionalLong.empty();
        if (leftover.isEmpty()) {
            throw notCreated;
        }
        return put(write.replacing(leftover.getAsLong(), marker), deadline);
    }

    /**
     * Returns the outcome of a creation according to the view; empty when the room does not exist and nothing prevents
     * it.
     */
    private Optional<Outcome<RoomRecord>> outcome(RoomRecord record, RoomView.ChangeObserver observer, long marker) {
        if (observer.revision().isPresent()) {
            return Optional.of(Outcome.done(record.at(observer.revision().getAsLong())));
        }
        Optional<RoomRecord> found = view.record(record.roomId());
        if (view.isDeleted(record.roomId()) && observer.hasSeenAll()) {
            return Optional.of(Outcome.refused(new Rejection.RoomExists(record.roomId())));
        }
        if (found.isEmpty()) {
            // Do not check for the record again: it may be applied between two reads of the view.
            return otherHolder(record.room()).map(Outcome::refused);
        }
        if (found.get().hasRecentChange(record.lastChange())) {
            boolean last = found.get().version() == record.version();
            // Later changes hide the revision of this one. The revision after the delete marker is consistent with
            // their
            // order.
            return Optional.of(Outcome.done(record.at(last ? found.get().revision() : marker + 1)));
        }
        return observer.hasSeenAll() || found.get().version() <= RoomRecord.REMEMBERED
                ? Optional.of(Outcome.refused(new Rejection.RoomExists(record.roomId())))
                : Optional.empty();
    }

    /**
     * Writes a delete marker under the key of a room that does not exist, so that every pending creation of it fails.
     *
     * @param present the revision of the present delete marker; 0 without one
     */
    OptionalLong putMarker(RoomId room, long present) {
        return buckets.delete(Bucket.ROOMS, BucketKeys.room(room), new Precondition.KeyAt(present));
    }

    private RoomState done(RoomRecord record) {
        buckets.rooms().awaitVisible(record.revision());
        projector.change(record.roomId(), record.state().members().keySet());
        return record.state();
    }
}
