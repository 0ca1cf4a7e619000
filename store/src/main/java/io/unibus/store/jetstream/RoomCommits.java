package io.unibus.store.jetstream;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Member;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.chain.RoomLink;
import io.unibus.store.RoomChange;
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
import io.unibus.store.records.KeySets;
import io.unibus.store.records.RoomRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Commits each change of a room by one compare-and-set of the room's record; a change with a link by an atomic batch of
 * the link and the record. The sealed keys of a change are written before it, under a name that nobody reads until the
 * record refers to it. Thread-safe.
 */
final class RoomCommits {
    /** Time added to the deadline for each sealed key of a change: two seconds for a thousand. */
    private static final Duration TIME_PER_KEY = Duration.ofMillis(2);

    private final BucketClient buckets;
    private final GroupCommitter committer;
    private final RoomView view;
    private final RoomKeys keys;
    private final RoomLinkEntries links;
    private final MembershipProjector projector;
    private final ChangeIds ids;

    RoomCommits(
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
     * Commits a change.
     *
     * @param deadline the time after which the decision is too old to be written; it is extended by {@link
     *     #TIME_PER_KEY} for each new key
     * @return empty when the room is not at the revision that the change is based on; the keys written for the change
     *     stay unused
     */
    Optional<RoomState> commit(RoomChange change, Deadline deadline) {
        Optional<RoomRecord> basis = basis(change.before(), deadline);
        if (basis.isEmpty()) {
            return Optional.empty();
        }
        RoomRecord before = basis.get();
        Deadline prepared =
                deadline.later(TIME_PER_KEY.multipliedBy(change.keys().size()));
        Optional<KeySets> keySets = writeKeys(before, change, prepared);
        String id = ids.next();
        RoomRecord after = before.after(change, id, keySets);
        Write write = new Write(before, after.toVerifiedJson(), id, change.link(), Precondition.ABSENT);
        prepared.check("the change of room " + after.roomId());
        return put(write, prepared).map(revision -> {
            buckets.rooms().awaitVisible(revision);
            projector.change(after.roomId(), change.leaving());
            projector.change(
                    after.roomId(),
                    change.joining().stream().map(Member::endpoint).toList());
            change.promoted().ifPresent(owner -> projector.change(after.roomId(), List.of(owner.endpoint())));
            return after.at(revision).state();
        });
    }

    /** Returns the record that a change is based on; empty when the room has changed or is gone. */
    Optional<RoomRecord> basis(RoomState before, Deadline deadline) {
        long revision = before.revision();
        RoomId id = before.room().roomId();
        Optional<RoomRecord> record = view.record(id);
        if (record.isEmpty() || record.get().revision() != revision) {
            record = buckets.rooms().readLinearizable(() -> view.record(id), deadline);
        }
        return record.filter(it -> it.revision() == revision);
    }

    /** Writes the sealed keys of a change, and returns the key sets of the room after it. */
    private Optional<KeySets> writeKeys(RoomRecord before, RoomChange change, Deadline deadline) {
        if (change.isRekey()) {
            String set = ids.next();
            keys.writeEpoch(before, set, change.keys(), deadline);
            return Optional.of(KeySets.of(set));
        }
        SortedMap<Endpoint, String> joiners = new TreeMap<>();
        for (Map.Entry<Endpoint, SealedKey> key : change.keys().entrySet()) {
            String set = ids.nextShort();
            keys.write(before.roomId(), before.epoch(), set, Map.of(key.getKey(), key.getValue()), deadline);
            joiners.put(key.getKey(), set);
        }
        return before.keySets().map(sets -> sets.with(joiners));
    }

    /**
     * The write that commits a change.
     *
     * @param value the record after the change
     * @param id the id of the change
     * @param linkPlace the precondition for the key of the link
     */
    @SuppressWarnings("ArrayRecordComponent")
    private record Write(RoomRecord before, byte[] value, String id, Optional<RoomLink> link, Precondition linkPlace) {
        /**
         * Returns the batch: the link, if there is one, and then the record. A view that has applied the record thus
         * has the link too.
         */
        List<BatchPut> puts() {
            List<BatchPut> puts = new ArrayList<>();
            link.ifPresent(it -> puts.add(RoomLinkEntries.put(it, linkPlace)));
            puts.add(new BatchPut(BucketKeys.room(before.roomId()), value, new Precondition.KeyAt(before.revision())));
            return puts;
        }

        /** Returns the same write, based on the rewritten record, and overwriting the entry under the link's key. */
        Write replacing(long leftover, long touched) {
            return new Write(before.at(touched), value, id, link, new Precondition.KeyAt(leftover));
        }
    }

    private Optional<Long> put(Write write, Deadline deadline) {
        try (RoomView.ChangeObserver observer = view.observe(write.id())) {
            OutcomeUnknownException unknown;
            try {
                OptionalLong revision = committer.commit(write.puts(), deadline);
                if (revision.isPresent()) {
                    return Optional.of(revision.getAsLong());
                }
                unknown = new OutcomeUnknownException(
                        "the change of room " + write.before().roomId() + " was refused for now", null);
            } catch (OutcomeUnknownException e) {
                unknown = e;
            }
            return resolve(write, observer, unknown, deadline);
        }
    }

    /**
     * Resolves a write that was refused or not answered, by reading the room behind a read barrier. If the record is
     * unchanged, it is rewritten first, so that the write can no longer be taken. This has a time limit of its own.
     */
    private Optional<Long> resolve(
            Write write, RoomView.ChangeObserver observer, OutcomeUnknownException unknown, Deadline deadline) {
        RoomRecord before = write.before();
        RoomRecord found;
        OptionalLong touched = OptionalLong.empty();
        try {
            found = readCurrent(before);
            if (found.revision() == before.revision()) {
                touched = touch(before);
                found = readCurrent(before);
            }
        } catch (StoreException e) {
            unknown.addSuppressed(e);
            throw unknown;
        }
        if (touched.isPresent()) {
            StoreUnavailableException notWritten =
                    new StoreUnavailableException("the change was not written: " + unknown.getMessage(), unknown);
            return retryOverLeftover(write, touched.getAsLong(), deadline, notWritten);
        }
        if (observer.revision().isPresent()) {
            return Optional.of(observer.revision().getAsLong());
        }
        if (found.hasRecentChange(write.id())) {
            boolean last = found.version() == before.version() + 1;
            // Later changes hide the revision of this one. The revision after its basis is consistent with their order.
            return Optional.of(last ? found.revision() : before.revision() + 1);
        }
        if (view.isDeleted(before.roomId()) && observer.hasSeenAll()) {
            return Optional.empty();
        }
        boolean certain = observer.hasSeenAll() || found.version() - before.version() <= RoomRecord.REMEMBERED;
        if (found.revision() != before.revision() && certain) {
            return Optional.empty();
        }
        throw unknown; // also when another unfinished write made both fail
    }

    /**
     * Repeats a write that did not happen, if an entry under the link's key may have been the reason. Without this, the
     * room could never be changed again.
     *
     * @param touched the revision of the rewritten record
     * @param notWritten the exception when there is no such entry, or the deadline has passed
     */
    private Optional<Long> retryOverLeftover(
            Write write, long touched, Deadline deadline, StoreUnavailableException notWritten) {
        OptionalLong leftover = write.linkPlace().equals(Precondition.ABSENT) && !deadline.hasPassed()
                ? links.leftover(write.link())
                : OptionalLong.empty();
        if (leftover.isEmpty()) {
            throw notWritten;
        }
        return put(write.replacing(leftover.getAsLong(), touched), deadline);
    }

    private RoomRecord readCurrent(RoomRecord before) {
        return buckets.rooms()
                .readLinearizable(() -> view.record(before.roomId()).orElse(before), buckets.deadline());
    }

    /** Rewrites a record unchanged, so that every pending change that is based on its old revision fails. */
    OptionalLong touch(RoomRecord record) {
        return buckets.put(
                Bucket.ROOMS,
                BucketKeys.room(record.roomId()),
                record.toVerifiedJson(),
                new Precondition.KeyAt(record.revision()));
    }
}
