package io.unibus.store.jetstream;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.store.AccessListener;
import io.unibus.store.AccessListeners;
import io.unibus.store.ChangeListener;
import io.unibus.store.ChangeSource;
import io.unibus.store.PageRequest;
import io.unibus.store.RoomState;
import io.unibus.store.StoreChange;
import io.unibus.store.kv.BucketEntry;
import io.unibus.store.kv.EntryListener;
import io.unibus.store.kv.Revisioned;
import io.unibus.store.packed.PackedRoom;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketKeys;
import io.unibus.store.records.RoomRecord;
import io.unibus.store.records.RoomTombstone;
import io.unibus.store.records.SubjectReservation;
import io.unibus.store.records.UndecodableRecords;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The rooms and their members in memory, kept up to date by the follower of their bucket. Thread-safe. Reads may be
 * stale; only a read barrier tells how current the view is.
 */
final class RoomView implements EntryListener {
    /** With more changed memberships than this, all memberships count as changed. */
    private static final int MAX_CHANGED = 50_000;

    private final TreeMap<RoomId, PackedRoom> rooms = new TreeMap<>();
    private final TreeMap<RoomId, PackedRoom> roomsWithStreams = new TreeMap<>();
    private final Map<RoomId, Long> removed = new HashMap<>();
    /** The tombstones of deleted rooms whose other entries may not be removed yet. */
    private final Map<RoomId, Revisioned<RoomTombstone>> uncleared = new HashMap<>();
    /** The deleted rooms, of which everything but the tombstone is removed. They are kept forever, so only by their id. */
    private final Set<RoomId> cleared = new HashSet<>();

    private final Map<Subject, RoomId> subjects = new HashMap<>();
    private final Map<Subject, Long> removedSubjects = new HashMap<>();
    private final MembershipIndex memberships = new MembershipIndex();
    private final UndecodableRecords undecodable = new UndecodableRecords(Bucket.ROOMS);
    private final Map<String, ChangeObserver> observers = new HashMap<>();
    private final AccessListeners listeners = new AccessListeners();
    /** Reports changes. Always lock it before this view. */
    private final ChangeReporter<RoomId, PackedRoom> reporter =
            new ChangeReporter<>(ChangeSource.ROOMS, new RoomComparison());

    private Set<BucketKeys.OfMember> changed = new HashSet<>();
    private boolean allChanged;
    private long applied;
    private int sharedCount;
    /** The number of times that revisions were skipped, as happens when the view is repaired by pages. */
    private long gaps;

    /**
     * Observes whether one change of a room is applied to the view, even when later changes follow before anybody asks.
     * Created by {@link #observe}; the caller closes it.
     */
    final class ChangeObserver implements AutoCloseable {
        private final String change;
        private final long gapsBefore = gaps;
        private long revision;

        private ChangeObserver(String change) {
            this.change = change;
        }

        /** Returns the revision of the change; empty if it was not seen. */
        OptionalLong revision() {
            synchronized (RoomView.this) {
                return revision == 0 ? OptionalLong.empty() : OptionalLong.of(revision);
            }
        }

        /**
         * Returns whether the view has applied every single write since. If so, a change that was not seen has not
         * happened.
         */
        boolean hasSeenAll() {
            synchronized (RoomView.this) {
                return gaps == gapsBefore;
            }
        }

        @Override
        public void close() {
            synchronized (RoomView.this) {
                observers.remove(change);
            }
        }
    }

    /**
     * Notifies a listener, in the follower's thread and outside the lock of this view, of the members that each applied
     * entry concerns. This holds after a repair by pages too: each entry is compared with the state in the view,
     * however many writes were skipped.
     */
    void addListener(AccessListener listener) {
        listeners.add(listener);
    }

    /**
     * Reports to a listener the states that are newer than a position, and from then on each change, in the follower's
     * thread.
     */
    void addChangeListener(ChangeListener listener, OptionalLong after) {
        reporter.add(listener, after, () -> all().stream());
    }

    /** Returns all rooms whose records are decodable, ordered by room id. */
    synchronized List<PackedRoom> all() {
        return List.copyOf(rooms.values());
    }

    /** Begins to observe a change. Call it before the change is written. */
    synchronized ChangeObserver observe(String change) {
        ChangeObserver observer = new ChangeObserver(change);
        observers.put(change, observer);
        return observer;
    }

    /** Returns the room and its members at one revision. */
    Optional<RoomState> state(RoomId id) {
        return find(id).map(PackedRoom::state);
    }

    Optional<RoomRecord> record(RoomId id) {
        return find(id).map(PackedRoom::unpack);
    }

    private synchronized Optional<PackedRoom> find(RoomId id) {
        undecodable.requireDecodable(BucketKeys.room(id));
        return Optional.ofNullable(rooms.get(id));
    }

    /**
     * Returns the revision of the delete marker under the key of a room that does not exist; 0 if there is a room or no
     * delete marker.
     */
    synchronized long markerRevision(RoomId id) {
        return removed.getOrDefault(id, 0L);
    }

    /** Returns whether a room was deleted. */
    synchronized boolean isDeleted(RoomId id) {
        undecodable.requireDecodable(BucketKeys.room(id));
        return cleared.contains(id) || uncleared.containsKey(id);
    }

    /** Returns the tombstone of a deleted room whose other entries may not be removed yet. */
    synchronized Optional<Revisioned<RoomTombstone>> unclearedTombstone(RoomId id) {
        return Optional.ofNullable(uncleared.get(id));
    }

    /** Returns the deleted rooms whose other entries may not be removed yet. */
    synchronized List<RoomId> uncleared() {
        return List.copyOf(uncleared.keySet());
    }

    /**
     * Returns the revision of the delete marker under the key of a subject that no room has; 0 if a room has it or there is
     * no delete marker.
     */
    synchronized long markerRevision(Subject subject) {
        return removedSubjects.getOrDefault(subject, 0L);
    }

    /** Returns the room that has a subject. */
    synchronized Optional<RoomId> holder(Subject subject) {
        undecodable.requireDecodable(BucketKeys.subject(subject));
        return Optional.ofNullable(subjects.get(subject));
    }

    /** Returns a page of the rooms, ordered by room id. */
    synchronized List<Room> page(PageRequest<RoomId> page) {
        undecodable.requireAllDecodable();
        return page.of(rooms).map(room -> room.state().room()).toList();
    }

    /** Returns a page of the rooms of an endpoint, ordered by room id. */
    synchronized List<MemberRoom> roomsOf(Endpoint endpoint, PageRequest<RoomId> page) {
        undecodable.requireAllDecodable();
        return memberships
                .page(endpoint, page)
                .map(id -> memberRoom(id, endpoint))
                .toList();
    }

    synchronized Map<RoomId, MemberRights> rightsOf(Endpoint endpoint) {
        undecodable.requireAllDecodable();
        Map<RoomId, MemberRights> found = new HashMap<>();
        memberships
                .page(endpoint, PageRequest.first(Integer.MAX_VALUE))
                .forEach(id -> Objects.requireNonNull(rooms.get(id))
                        .rights()
                        .ifPresent(table -> found.put(id, table.of(endpoint))));
        return found;
    }

    synchronized long countRoomsOf(Endpoint endpoint) {
        undecodable.requireAllDecodable();
        return memberships.count(endpoint);
    }

    private MemberRoom memberRoom(RoomId id, Endpoint endpoint) {
        RoomState state = Objects.requireNonNull(rooms.get(id)).state();
        Room room = state.room();
        Member member = state.member(endpoint).orElseThrow();
        return new MemberRoom(id, room.subject(), room.epoch(), room.policy(), member.role(), member.joinedAt());
    }

    synchronized long count() {
        return rooms.size();
    }

    synchronized boolean hasShared() {
        return sharedCount > 0;
    }

    /** Returns the rooms whose history has a stream of its own, ordered by room id. */
    synchronized List<Room> withStreams() {
        undecodable.requireAllDecodable();
        return roomsWithStreams.values().stream()
                .map(room -> room.state().room())
                .toList();
    }

    /** Adds memberships that {@link #takeChanged} returned to the changed ones again. */
    synchronized void restoreChanged(Optional<? extends Collection<BucketKeys.OfMember>> taken) {
        allChanged |= taken.isEmpty();
        taken.ifPresent(keys -> keys.forEach(key -> addChanged(key.room(), key.endpoint())));
    }

    /** Returns whether the record of the room is decodable, if there is one. */
    synchronized boolean isReadable(BucketKeys.OfMember key) {
        return isReadable(key.room());
    }

    /** Returns a member of a room; empty if either does not exist or the room's record is undecodable. */
    synchronized Optional<Member> member(BucketKeys.OfMember key) {
        return Optional.ofNullable(rooms.get(key.room()))
                .flatMap(record -> record.state().member(key.endpoint()));
    }

    /**
     * Returns the memberships that began, ended or changed since the last call, and forgets them.
     *
     * @return empty when all memberships count as changed, since there were too many or the view was rebuilt
     */
    synchronized Optional<Set<BucketKeys.OfMember>> takeChanged() {
        Set<BucketKeys.OfMember> taken = changed;
        boolean all = allChanged;
        changed = new HashSet<>();
        allChanged = false;
        return all ? Optional.empty() : Optional.of(taken);
    }

    @Override
    public void apply(BucketEntry entry) {
        AccessChanges changes = new AccessChanges();
        try {
            reporter.report(() -> apply(entry, changes));
        } finally {
            changes.notifyListener(listeners);
        }
    }

    private synchronized List<StoreChange> apply(BucketEntry entry, AccessChanges changes) {
        gaps += entry.revision() == applied + 1 ? 0 : 1;
        applied = entry.revision();
        reporter.advance(applied);
        if (!BucketKeys.isRecord(entry.key()) || BucketKeys.isLink(entry.key())) {
            return List.of(); // links are not kept in memory
        }
        boolean wasUnreadable = undecodable.remove(entry.key());
        if (wasUnreadable) {
            changes.addAny(); // until now, nobody's rooms could be listed
        }
        try {
            if (BucketKeys.isSubject(entry.key())) {
                putSubject(BucketKeys.parseSubject(entry.key()), entry);
                return List.of();
            }
            return putRoom(BucketKeys.parseRoom(entry.key()), entry, wasUnreadable, changes);
        } catch (MalformedException e) {
            undecodable.add(entry.key(), e);
            changes.addAny();
            return List.of();
        }
    }

    private void putSubject(Subject subject, BucketEntry entry) {
        subjects.remove(subject);
        removedSubjects.remove(subject);
        if (entry.deleted()) {
            removedSubjects.put(subject, entry.revision());
        } else {
            RoomId holder = SubjectReservation.fromJson(entry.value()).room();
            subjects.put(subject, holder);
            Optional.ofNullable(rooms.get(holder)).ifPresent(this::shareSubject);
        }
    }

    /** Replaces the subject and id in a room's reservation by the room's own instances, to save memory. */
    private void shareSubject(PackedRoom room) {
        if (subjects.remove(room.subject(), room.id())) {
            subjects.put(room.subject(), room.id());
        }
    }

    private List<StoreChange> putRoom(RoomId key, BucketEntry entry, boolean wasUnreadable, AccessChanges changes) {
        PackedRoom before = rooms.remove(key);
        RoomId id = before == null ? key : before.id(); // the instance that the indexes share
        roomsWithStreams.remove(id);
        sharedCount -= before != null && before.state().shard().isPresent() ? 1 : 0;
        removed.remove(id);
        uncleared.remove(id);
        cleared.remove(id);
        PackedRoom after = null;
        try {
            if (entry.deleted()) {
                removed.put(id, entry.revision());
            } else if (RoomTombstone.isIn(entry.value())) {
                RoomTombstone tombstone = RoomTombstone.fromJson(entry.value());
                if (tombstone.isCleared()) {
                    cleared.add(id);
                } else {
                    uncleared.put(id, new Revisioned<>(tombstone, entry.revision()));
                }
                notifyObserver(tombstone.change(), entry.revision());
            } else {
                after = putRecord(id, RoomRecord.fromJson(entry.value(), entry.revision()));
            }
            return reporter.changes(id, entry.revision(), before, after, wasUnreadable);
        } catch (MalformedException e) {
            reporter.keep(id, before);
            throw e;
        } finally {
            changeMembers(id, members(before), members(after), changes);
            if (before != null
                    && after != null
                    && !(before.subject().equals(after.subject())
                            && before.rights().equals(after.rights()))) {
                changes.addAll(after.endpoints());
            }
        }
    }

    private PackedRoom putRecord(RoomId id, RoomRecord record) {
        if (!record.roomId().equals(id)) {
            throw new MalformedException("json", "it is the record of room " + record.roomId());
        }
        PackedRoom room = PackedRoom.of(id, record, memberships::intern);
        rooms.put(id, room);
        if (record.state().shard().isPresent()) {
            sharedCount++;
        } else if (room.policy().history().isPresent()) {
            roomsWithStreams.put(id, room);
        }
        shareSubject(room);
        notifyObserver(record.lastChange(), record.revision());
        return room;
    }

    private void notifyObserver(String change, long revision) {
        ChangeObserver observer = observers.get(change);
        if (observer != null) {
            observer.revision = revision;
        }
    }

    private static SortedMap<Endpoint, Member> members(@Nullable PackedRoom record) {
        return record == null ? new TreeMap<>() : record.state().members();
    }

    private void changeMembers(
            RoomId id, SortedMap<Endpoint, Member> before, SortedMap<Endpoint, Member> after, AccessChanges changes) {
        before.forEach((endpoint, member) -> {
            Member now = after.get(endpoint);
            if (now == null) {
                memberships.remove(endpoint, id);
            }
            if (!member.equals(now)) {
                addChanged(id, endpoint);
                changes.add(endpoint);
            }
        });
        after.keySet().forEach(endpoint -> {
            if (!before.containsKey(endpoint)) {
                memberships.add(endpoint, id);
                addChanged(id, endpoint);
                changes.add(endpoint);
            }
        });
    }

    private void addChanged(RoomId id, Endpoint endpoint) {
        if (changed.size() < MAX_CHANGED) {
            changed.add(new BucketKeys.OfMember(id, endpoint));
        } else {
            allChanged = true;
        }
    }

    @Override
    public void caughtUp() {
        reporter.caughtUp(this::isReadable);
    }

    private synchronized boolean isReadable(RoomId id) {
        return !undecodable.contains(BucketKeys.room(id));
    }

    @Override
    public void clear() {
        reporter.report(this::reset);
        listeners.anyAccessMayHaveChanged();
    }

    private synchronized List<StoreChange> reset() {
        reporter.clear(rooms.values().stream(), PackedRoom::id);
        rooms.clear();
        roomsWithStreams.clear();
        sharedCount = 0;
        removed.clear();
        uncleared.clear();
        cleared.clear();
        subjects.clear();
        removedSubjects.clear();
        memberships.clear();
        undecodable.clear();
        changed.clear();
        allChanged = true;
        applied = 0;
        gaps++;
        return List.of();
    }
}
