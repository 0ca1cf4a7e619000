package io.unibus.store.jetstream;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.Handle;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomKey;
import io.unibus.protocol.User;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.chain.RoomLink;
import io.unibus.protocol.invitation.InvitationId;
import io.unibus.protocol.invitation.RegisteredInvitation;
import io.unibus.store.AccessListener;
import io.unibus.store.ChangeListener;
import io.unibus.store.ChangePosition;
import io.unibus.store.ChangeSource;
import io.unibus.store.LastImport;
import io.unibus.store.LinkPage;
import io.unibus.store.NewRoom;
import io.unibus.store.Outcome;
import io.unibus.store.PageRequest;
import io.unibus.store.RecordCounts;
import io.unibus.store.RoomChange;
import io.unibus.store.RoomState;
import io.unibus.store.Store;
import io.unibus.store.UserStore;
import io.unibus.store.errors.QuorumUnconfirmedException;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.errors.StoreUnusableException;
import io.unibus.store.kv.ConnectionSource;
import io.unibus.store.kv.Deadline;
import io.unibus.store.kv.EntryListener;
import io.unibus.store.kv.GroupCommitter;
import io.unibus.store.kv.HeapLimit;
import io.unibus.store.kv.JetStreamReader;
import io.unibus.store.kv.JetStreamWriter;
import io.unibus.store.kv.QuorumReadBarrier;
import io.unibus.store.kv.QuorumReadBarriers;
import io.unibus.store.kv.ReadBarrier;
import io.unibus.store.kv.TaskTimer;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.ChangeIds;
import io.unibus.store.records.RoomRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * The store of a cluster, in five replicated buckets. Thread-safe; the caller who opened it closes it.
 *
 * <p>A write is on the disks of a quorum when it returns. Reads are served from memory with bounded staleness: as of at
 * most {@code maxStaleness} ago, and only while a quorum confirms that. Through the store that made a write, later
 * reads always see it. Without a quorum, reads fail with {@link QuorumUnconfirmedException}.
 */
public final class JetStreamStore implements Store {
    private static final Set<Bucket> USERS = Set.of(Bucket.USERS);
    private static final Set<Bucket> ROOMS = Set.of(Bucket.ROOMS);

    private final HeapLimit heap = HeapLimit.watch();
    /** The longest time for which a change of a room waits for the one in flight, to be committed with others. */
    private static final Duration MAX_GROUP_DELAY = Duration.ofMillis(20);

    private final BucketClient buckets;
    private final RoomView rooms;
    private final UserView users;
    private final JetStreamStoreOptions options;
    private final RoomKeys keys;
    private final RoomLinkEntries links;
    private final RoomCommits commits;
    private final RoomCreation creation;
    private final RoomDeletion deletion;
    private final UserWrites userWrites;
    private final InvitationWrites invitationWrites;
    private final Reconciler reconciler;
    private final ViewRefresher refresher;
    private final Runnable release;
    private volatile boolean closed;

    /**
     * Creates the store.
     *
     * @param timer refreshes the views for listeners while nobody reads
     * @param background runs tasks that may follow the result of an operation
     * @param release releases the resources of the store; called once
     */
    JetStreamStore(
            BucketClient buckets,
            RoomView rooms,
            UserView users,
            JetStreamStoreOptions options,
            TaskTimer timer,
            Executor background,
            Runnable release) {
        ChangeIds ids = new ChangeIds(options.random());
        MembershipProjector projector = new MembershipProjector(buckets, rooms, background);
        GroupCommitter committer = new GroupCommitter(
                puts -> buckets.writer().putAll(Bucket.ROOMS, puts), MAX_GROUP_DELAY, buckets.limit());
        this.buckets = buckets;
        this.rooms = rooms;
        this.users = users;
        this.options = options;
        this.keys = new RoomKeys(buckets);
        this.links = new RoomLinkEntries(buckets);
        this.commits = new RoomCommits(buckets, committer, rooms, keys, links, projector, ids);
        this.creation = new RoomCreation(buckets, committer, rooms, keys, links, projector, ids);
        this.deletion = new RoomDeletion(buckets, rooms, commits, background, ids);
        this.userWrites = new UserWrites(buckets, users, ids);
        this.invitationWrites = new InvitationWrites(buckets, users.invitations());
        this.reconciler = new Reconciler(
                buckets,
                rooms,
                projector,
                creation,
                keys,
                commits,
                deletion,
                options.repairGrace(),
                options.nanoTime());
        this.refresher = new ViewRefresher(timer, List.of(buckets.users(), buckets.rooms()));
        this.release = release;
    }

    /**
     * Opens the store; returns at once. Reads wait until the views are complete and a quorum has confirmed them.
     *
     * @param connections connects to the account that owns the buckets, which must exist; the caller closes it after
     *     the store
     */
    public static JetStreamStore open(ConnectionSource connections, JetStreamStoreOptions options) {
        return open(connections, options, begun -> {});
    }

    /**
     * Opens a store that reports the writes that a quorum acknowledged, except those of its read barriers.
     *
     * @param onAcknowledged gets the time at which each of them began, by the clock of the options; must not block
     */
    public static JetStreamStore open(
            ConnectionSource connections, JetStreamStoreOptions options, LongConsumer onAcknowledged) {
        return open(connections, options, onAcknowledged, EnumSet.of(Bucket.USERS, Bucket.ROOMS), true);
    }

    /** Opens only the users: reads no rooms and repairs nothing, which is enough for a command. */
    public static UserStore openUsers(ConnectionSource connections, JetStreamStoreOptions options) {
        return open(connections, options, begun -> {}, USERS, false);
    }

    /** Opens the store for a command that reads rooms. Leaves repairs to the nodes. */
    public static Store openWithoutRepairs(ConnectionSource connections, JetStreamStoreOptions options) {
        return open(connections, options, begun -> {}, EnumSet.of(Bucket.USERS, Bucket.ROOMS), false);
    }

    /** @param viewed the buckets that are read into memory */
    private static JetStreamStore open(
            ConnectionSource connections,
            JetStreamStoreOptions options,
            LongConsumer onAcknowledged,
            Set<Bucket> viewed,
            boolean repairs) {
        RoomView rooms = new RoomView();
        UserView users = new UserView();
        Map<Bucket, EntryListener> views = new EnumMap<>(Map.of(Bucket.ROOMS, rooms, Bucket.USERS, users));
        views.keySet().retainAll(viewed);
        Duration timeout = options.operationTimeout();
        QuorumReadBarriers barriers = QuorumReadBarriers.open(
                connections,
                List.of(Bucket.values()),
                views,
                options.nanoTime(),
                new QuorumReadBarrier.Limits(timeout, options.maxStaleness()),
                options.node(),
                options.damage());
        Map<Bucket, ReadBarrier> byBucket = new EnumMap<>(Bucket.class);
        for (Bucket bucket : Bucket.values()) {
            byBucket.put(bucket, barriers.of(bucket));
        }
        BucketClient buckets = new BucketClient(
                new JetStreamWriter(connections, barriers.timer(), options.nanoTime(), timeout, onAcknowledged),
                new JetStreamReader(connections, options.nanoTime(), timeout, options.damage()),
                byBucket,
                timeout.plusSeconds(1),
                options.nanoTime());
        StoreExecutors background = new StoreExecutors();
        JetStreamStore store = new JetStreamStore(buckets, rooms, users, options, barriers.timer(), background, () -> {
            background.close();
            barriers.close();
        });
        if (repairs) {
            background.repeat(store.reconciler::run, options.repairInterval());
        }
        return store;
    }

    @Override
    public Optional<User> findUser(Endpoint endpoint) {
        return read(USERS, () -> users.find(endpoint).map(held -> held.value().user()));
    }

    @Override
    public LastImport lastImport() {
        return users.lastImport();
    }

    @Override
    public List<User> users() {
        return read(USERS, users::all);
    }

    @Override
    public List<User> users(PageRequest<Endpoint> page) {
        return read(USERS, () -> users.page(page));
    }

    @Override
    public List<User> usersNamed(Handle handle) {
        return read(USERS, () -> users.named(handle));
    }

    @Override
    public List<User> usersWithSharedHandles(int limit) {
        return read(USERS, () -> users.withSharedHandles(limit));
    }

    @Override
    public boolean hasAdmin() {
        return read(USERS, users::hasAdmin);
    }

    @Override
    public Outcome<User> addUser(User user) {
        requireOpen();
        return userWrites.add(user, deadline());
    }

    @Override
    public Outcome<User> renameUser(Endpoint endpoint, Handle handle, Instant at) {
        requireOpen();
        return userWrites.rename(endpoint, handle, at, deadline());
    }

    @Override
    public Outcome<User> revokeUser(Endpoint endpoint, Instant at) {
        requireOpen();
        return userWrites.revoke(endpoint, at, deadline());
    }

    @Override
    public Outcome<User> promoteUser(Endpoint endpoint, Instant at) {
        requireOpen();
        return userWrites.promote(endpoint, at, deadline());
    }

    @Override
    public Optional<RegisteredInvitation> findInvitation(InvitationId id) {
        return read(USERS, () -> users.invitations().basis(id).value());
    }

    @Override
    public Optional<RegisteredInvitation> findLatestInvitation(InvitationId id) {
        requireOpen();
        return buckets.users()
                .readLinearizable(() -> users.invitations().basis(id).value(), deadline());
    }

    @Override
    public List<RegisteredInvitation> invitations(Optional<Endpoint> inviter, PageRequest<InvitationId> page) {
        return read(USERS, () -> users.invitations().page(inviter, page));
    }

    @Override
    public List<InvitationId> invitationsExpiredBefore(Instant time, int limit) {
        return read(USERS, () -> users.invitations().expiredBefore(time, limit));
    }

    @Override
    public Outcome<RegisteredInvitation> changeInvitation(
            InvitationId id, Function<Optional<RegisteredInvitation>, Outcome<RegisteredInvitation>> decision) {
        requireOpen();
        return invitationWrites.change(id, decision, deadline());
    }

    @Override
    public void removeInvitation(InvitationId id) {
        requireOpen();
        invitationWrites.remove(id, deadline());
    }

    @Override
    public Optional<RoomState> findRoom(RoomId room) {
        return read(ROOMS, () -> rooms.state(room));
    }

    @Override
    public Outcome<RoomState> createRoom(NewRoom room) {
        requireOpen();
        requireMemory();
        Deadline deadline = deadline();
        if (!options.damage().serversOf(Bucket.ROOMS.stream()).isEmpty()) {
            // A damaged leader takes an id or subject that it has lost for free, so only a whole view can refuse it.
            buckets.confirmNow(ROOMS, deadline);
        }
        return creation.create(room, deadline);
    }

    @Override
    public Optional<RoomState> commit(RoomChange change) {
        requireOpen();
        if (!change.joining().isEmpty()) {
            requireMemory();
        }
        return commits.commit(change, deadline());
    }

    /** Refuses new records before they fill the memory of every node, none of which could then start again. */
    private void requireMemory() {
        if (heap.isScarce()) {
            throw new StoreUnavailableException(
                    "rooms and members fill most of this node's memory, so it takes no further ones: delete some, or give"
                            + " all nodes more memory (UNIBUS_JAVA_OPTS=-Xmx...)",
                    null);
        }
    }

    @Override
    public boolean deleteRoom(RoomState room, Instant at) {
        requireOpen();
        return deletion.delete(room, at, deadline());
    }

    @Override
    public boolean isDeleted(RoomId room) {
        return read(ROOMS, () -> rooms.isDeleted(room));
    }

    @Override
    public Optional<RoomKey> findKey(RoomId room, Epoch epoch, Endpoint endpoint) {
        return read(ROOMS, () -> rooms.record(room)).flatMap(record -> keys.find(record, epoch, endpoint));
    }

    @Override
    public List<RoomLink> links(RoomId room, long from, int limit) {
        LinkPage.requireRange(from, limit);
        Optional<RoomRecord> record = read(ROOMS, () -> rooms.record(room));
        try {
            return record.map(found -> links.read(found, from, limit)).orElse(List.of());
        } catch (StoreUnusableException e) {
            if (read(ROOMS, () -> rooms.record(room)).isEmpty()) { // deleted meanwhile, with its links
                return List.of();
            }
            throw e;
        }
    }

    @Override
    public List<MemberRoom> roomsOf(Endpoint endpoint) {
        return roomsOf(endpoint, PageRequest.first(Integer.MAX_VALUE));
    }

    @Override
    public List<MemberRoom> roomsOf(Endpoint endpoint, PageRequest<RoomId> page) {
        return read(ROOMS, () -> rooms.roomsOf(endpoint, page));
    }

    @Override
    public Map<RoomId, MemberRights> rightsOf(Endpoint endpoint) {
        return read(ROOMS, () -> rooms.rightsOf(endpoint));
    }

    @Override
    public long countRoomsOf(Endpoint endpoint) {
        return read(ROOMS, () -> rooms.countRoomsOf(endpoint));
    }

    @Override
    public List<Room> rooms(PageRequest<RoomId> page) {
        return read(ROOMS, () -> rooms.page(page));
    }

    @Override
    public List<Room> roomsWithStreams() {
        return read(ROOMS, rooms::withStreams);
    }

    @Override
    public boolean hasSharedHistories() {
        return read(ROOMS, rooms::hasShared);
    }

    @Override
    public RecordCounts counts() {
        return read(EnumSet.of(Bucket.USERS, Bucket.ROOMS), () -> new RecordCounts(users.count(), rooms.count()));
    }

    /**
     * Notifies the listener as soon as the views have a change, which is when the message of the bucket's leader
     * arrives. From the first listener on, regular read barriers detect a lost message within a second. When a view is
     * rebuilt, the access of any endpoint may have changed.
     */
    @Override
    public void addListener(AccessListener listener) {
        requireOpen();
        users.addListener(listener);
        rooms.addListener(listener);
        refresher.start();
    }

    /**
     * Reports changes of rooms and members in {@link ChangeSource#ROOMS} and changes of users in {@link
     * ChangeSource#USERS}, by the revisions of the two buckets, as soon as the views have them; see {@link
     * #addListener}. When a room or user was written several times while this store missed the messages, all changes
     * are reported with the revision of the last write. The same holds when the revisions of a bucket went back.
     *
     * <p><b>Not guaranteed:</b> the single changes between the position and the opening of this store, since only the
     * last state is known. If that leaves open what changed, the room or user is reported as found. What was removed
     * meanwhile is not reported.
     */
    @Override
    public void addChangeListener(ChangeListener listener, ChangePosition after) {
        requireOpen();
        users.addChangeListener(listener, after.in(ChangeSource.USERS));
        rooms.addChangeListener(listener, after.in(ChangeSource.ROOMS));
        refresher.start();
    }

    @Override
    public void refreshRooms() {
        requireOpen();
        buckets.confirmNow(ROOMS, deadline());
    }

    /** Writes to all five buckets. Concurrent callers share the writes. */
    @Override
    public void confirmWritable() {
        requireOpen();
        buckets.confirmNow(EnumSet.allOf(Bucket.class), deadline());
    }

    @Override
    public void close() {
        synchronized (release) {
            if (closed) {
                return;
            }
            closed = true;
        }
        release.run();
    }

    /**
     * Discards what this store has read of a bucket, and reads it again. Call it when damage to a replica of the bucket
     * becomes known, once the options name that replica. Returns at once.
     *
     * @param stream the name of the bucket's stream; any other name is ignored
     */
    public void distrust(String stream) {
        for (Bucket bucket : Bucket.values()) {
            if (bucket.stream().equals(stream)) {
                buckets.barrier(bucket).discardView();
            }
        }
    }

    /** Returns the reconciler, which also runs regularly in the background. */
    public Reconciler reconciler() {
        return reconciler;
    }

    private <T> T read(Set<Bucket> from, Supplier<T> reader) {
        requireOpen();
        return buckets.readBoundedStale(from, reader, deadline());
    }

    /** Returns the deadline of an operation that begins now. */
    private Deadline deadline() {
        return Deadline.in(options.operationTimeout(), options.nanoTime());
    }

    private void requireOpen() {
        if (closed) {
            throw new StoreUnavailableException("the store is closed", null);
        }
    }
}
