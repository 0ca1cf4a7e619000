package io.unibus.store.jetstream;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.User;
import io.unibus.store.AccessListener;
import io.unibus.store.AccessListeners;
import io.unibus.store.ChangeListener;
import io.unibus.store.ChangeSource;
import io.unibus.store.LastImport;
import io.unibus.store.PageRequest;
import io.unibus.store.StoreChange;
import io.unibus.store.kv.BucketEntry;
import io.unibus.store.kv.EntryListener;
import io.unibus.store.kv.Revisioned;
import io.unibus.store.packed.PackedMap;
import io.unibus.store.packed.PackedUser;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketKeys;
import io.unibus.store.records.UndecodableRecords;
import io.unibus.store.records.UserRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * The users in memory, kept up to date by the follower of their bucket. Thread-safe. Reads may be stale; only a read
 * barrier tells how current the view is.
 */
final class UserView implements EntryListener {
    /** The bytes of each {@link PackedUser} by its endpoint. */
    private final PackedMap users = new PackedMap();

    private final Map<Endpoint, Long> removed = new HashMap<>();
    private final UndecodableRecords undecodable = new UndecodableRecords(Bucket.USERS);
    private final HandleIndex handles = new HandleIndex();
    private final InvitationView invitations = new InvitationView();
    private final AccessListeners listeners = new AccessListeners();
    /** Reports changes. Always lock it before this view. */
    private final ChangeReporter<Endpoint, PackedUser> reporter =
            new ChangeReporter<>(ChangeSource.USERS, new UserComparison());

    private LastImport.Reader imports = new LastImport.Reader();

    /** Stays while the bucket is read again, so that peers do not take this node for an old host. */
    private volatile LastImport lastImport = LastImport.NONE;

    private long applied;
    private int activeAdmins;

    /**
     * The state that the revocation of a user is based on.
     *
     * @param user the user to be revoked
     * @param applied the revision of the last applied write to the bucket
     */
    record Basis(Optional<Revisioned<UserRecord>> user, int activeAdmins, long applied) {}

    /**
     * The state that the assignment of a handle to a user is based on.
     *
     * @param user the user who is to get the handle
     * @param revision the revision of that user's record, or of the delete marker in its place; 0 without either
     * @param taken the revision at which the handle was last taken; 0 if it never was
     * @param holder another user who has the handle
     */
    record HandleBasis(Optional<UserRecord> user, long revision, long taken, Optional<Endpoint> holder) {
        /** Returns whether a write that is based on the earlier state can still succeed. */
        boolean isUnchangedSince(HandleBasis before) {
            return revision == before.revision && taken == before.taken;
        }
    }

    /**
     * Notifies a listener of the user that each applied entry concerns, in the follower's thread and outside the lock
     * of this view.
     */
    void addListener(AccessListener listener) {
        listeners.add(listener);
    }

    /**
     * Reports to a listener the states that are newer than a position, and from then on each change, in the follower's
     * thread.
     */
    void addChangeListener(ChangeListener listener, OptionalLong after) {
        reporter.add(listener, after, this::records);
    }

    /** Returns the invitations, which are in the same bucket. */
    InvitationView invitations() {
        return invitations;
    }

    private Stream<PackedUser> records() {
        return recordsAfter(Optional.empty());
    }

    private Stream<PackedUser> recordsAfter(Optional<Endpoint> endpoint) {
        return users.after(endpoint.map(Endpoint::nkey).orElse(""))
                .map(entry -> new PackedUser(new Endpoint(entry.getKey()), entry.getValue()));
    }

    private Optional<PackedUser> record(Endpoint endpoint) {
        return users.get(endpoint.nkey()).map(bytes -> new PackedUser(endpoint, bytes));
    }

    synchronized Optional<Revisioned<UserRecord>> find(Endpoint endpoint) {
        undecodable.requireDecodable(BucketKeys.user(endpoint));
        return record(endpoint).map(PackedUser::unpack);
    }

    synchronized HandleBasis handleBasis(Endpoint endpoint, Handle handle) {
        Optional<Revisioned<UserRecord>> user = find(endpoint);
        Optional<Endpoint> holder =
                handles.holders(handle).filter(other -> !other.equals(endpoint)).findFirst();
        if (holder.isEmpty()) {
            undecodable.requireAllDecodable();
        }
        return new HandleBasis(
                user.map(Revisioned::value),
                user.map(Revisioned::revision).orElseGet(() -> removed.getOrDefault(endpoint, 0L)),
                handles.taken(handle),
                holder);
    }

    synchronized List<User> named(Handle handle) {
        undecodable.requireAllDecodable();
        return users(handles.holders(handle));
    }

    synchronized List<User> withSharedHandles(int limit) {
        return users(handles.sharedHolders().limit(limit));
    }

    private List<User> users(Stream<Endpoint> endpoints) {
        return endpoints
                .flatMap(endpoint -> record(endpoint).stream())
                .map(PackedUser::user)
                .toList();
    }

    synchronized List<User> all() {
        undecodable.requireAllDecodable();
        return records().map(PackedUser::user).toList();
    }

    synchronized List<User> page(PageRequest<Endpoint> page) {
        undecodable.requireAllDecodable();
        return recordsAfter(page.after())
                .limit(page.limit())
                .map(PackedUser::user)
                .toList();
    }

    synchronized long count() {
        return users.size();
    }

    synchronized boolean hasAdmin() {
        if (activeAdmins == 0) {
            undecodable.requireAllDecodable();
        }
        return activeAdmins > 0;
    }

    synchronized Basis basis(Endpoint endpoint) {
        return new Basis(find(endpoint), activeAdmins, applied);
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
        applied = entry.revision();
        reporter.advance(applied);
        if (BucketKeys.isTakenHandle(entry.key())) {
            handles.take(entry.key(), applied);
        }
        if (BucketKeys.isImportPart(entry.key())) {
            addImportPart(entry);
        }
        if (BucketKeys.isInvitation(entry.key())) {
            invitations.apply(entry);
            return List.of();
        }
        if (!BucketKeys.isRecord(entry.key())) {
            return List.of();
        }
        boolean wasUnreadable = undecodable.remove(entry.key());
        try {
            Endpoint endpoint = BucketKeys.parseUser(entry.key());
            changes.add(endpoint);
            return putUser(endpoint, entry, wasUnreadable);
        } catch (MalformedException e) {
            undecodable.add(entry.key(), e);
            changes.addAny();
            return List.of();
        }
    }

    private void addImportPart(BucketEntry entry) {
        try {
            imports.add(entry.value());
            lastImport = imports.whole().generation() == 0 ? lastImport : imports.whole();
        } catch (MalformedException e) { // as that of a deleted key. The users are served without it
            imports = new LastImport.Reader();
        }
    }

    LastImport lastImport() {
        return lastImport;
    }

    private List<StoreChange> putUser(Endpoint endpoint, BucketEntry entry, boolean wasUnreadable) {
        PackedUser before = record(endpoint).orElse(null);
        if (before != null) {
            remove(before.user());
        }
        removed.remove(endpoint);
        PackedUser after = null;
        if (entry.deleted()) {
            removed.put(endpoint, entry.revision());
        } else {
            try {
                after = add(endpoint, UserRecord.fromJson(entry.value()), entry.revision());
            } catch (MalformedException e) {
                reporter.keep(endpoint, before);
                throw e;
            }
        }
        return reporter.changes(endpoint, entry.revision(), before, after, wasUnreadable);
    }

    private PackedUser add(Endpoint endpoint, UserRecord record, long revision) {
        User user = record.user();
        if (!user.endpoint().equals(endpoint)) {
            throw new MalformedException("json", "it is the record of user " + user.endpoint());
        }
        PackedUser packed = PackedUser.of(record, revision);
        users.put(endpoint.nkey(), packed.bytes());
        handles.add(user);
        activeAdmins += user.isActiveAdmin() ? 1 : 0;
        return packed;
    }

    private void remove(User user) {
        users.remove(user.endpoint().nkey());
        handles.remove(user);
        activeAdmins -= user.isActiveAdmin() ? 1 : 0;
    }

    @Override
    public void caughtUp() {
        reporter.caughtUp(this::isReadable);
    }

    private synchronized boolean isReadable(Endpoint endpoint) {
        return !undecodable.contains(BucketKeys.user(endpoint));
    }

    @Override
    public void clear() {
        reporter.report(this::reset);
        listeners.anyAccessMayHaveChanged();
    }

    private synchronized List<StoreChange> reset() {
        handles.clear(); // first, since the reporter needs its memory
        reporter.clear(records(), PackedUser::endpoint);
        users.clear();
        removed.clear();
        invitations.clear();
        undecodable.clear();
        applied = 0;
        activeAdmins = 0;
        return List.of();
    }
}
