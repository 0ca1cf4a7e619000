package io.unibus.store.sqlite;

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
import io.unibus.store.AccessListeners;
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
import io.unibus.store.errors.OutcomeUnknownException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The store of a single node, in one SQLite file. Thread-safe; whoever opened it closes it.
 *
 * <p>A write is durable (synced to disk) when it returns. Several processes may have the file open at the same time:
 * each sees the commits of the others. Reads see every write that returned before they began. The operation timeout
 * limits the wait for locks, but not that for a disk that hangs. Once the file {@link MigrationMarkers#migrated}
 * exists, no process accepts writes any more, and after at most 10 ms reads are refused too.
 */
public final class SqliteStore implements Store {
    private final TransactionWriter writer;
    private final ReadConnections readers;
    private final RecordCache cache;
    private final AccessListeners listeners = new AccessListeners();
    private final ChangeTail tail;
    private final DataVersionPoller poller;
    private final Optional<PairingRecorder> pairing;
    private final LastImport lastImport;

    private SqliteStore(
            TransactionWriter writer,
            ReadConnections readers,
            RecordCache cache,
            LastImport lastImport,
            Optional<PairingRecorder> pairing) {
        this.lastImport = lastImport;
        this.writer = writer;
        this.readers = readers;
        this.cache = cache;
        this.tail = new ChangeTail(readers);
        this.pairing = pairing;
        this.poller =
                new DataVersionPoller(writer, listeners, tail, () -> pairing.ifPresent(PairingRecorder::recordRun));
    }

    /**
     * Opens the store in {@code file}. A missing file is created, in an existing directory; the file gets mode 0600 in
     * any case. A file of at most 64 MiB is first checked for damage ({@code PRAGMA quick_check}); damage in a larger
     * file is reported when a query finds it.
     *
     * @param operationTimeout how long an operation waits for locks of this process or another
     * @throws io.unibus.store.errors.StoreUnusableException when the file is not a database, is damaged, belongs to another
     *     program or a newer unibus, or cannot be written by this process; it is not changed then
     * @throws io.unibus.store.errors.StoreUnavailableException when the file is locked for longer than the timeout, or the
     *     disk is full
     */
    public static SqliteStore open(Path file, Duration operationTimeout) {
        return open(file, Optional.empty(), operationTimeout);
    }

    /**
     * Opens the store of a node like {@link #open(Path, Duration)}, and notes its state beside its streams: when it is closed, and each
     * second once it has a listener.
     *
     * @throws io.unibus.store.errors.StoreUnusableException also when the file or the streams are missing, or older than the other
     */
    public static SqliteStore open(Path file, PairedStreams streams, Duration operationTimeout) {
        return open(file, Optional.of(streams), operationTimeout);
    }

    private static SqliteStore open(Path file, Optional<PairedStreams> streams, Duration operationTimeout) {
        Path path = file.toAbsolutePath().normalize();
        LastImport lastImport = Files.isRegularFile(path) ? LastImportFile.read(path) : LastImport.NONE;
        SqliteErrors errors = new SqliteErrors(path);
        DatabaseFile database = new DatabaseFile(path, errors, operationTimeout);
        Optional<PairingCheck> check = streams.map(folder -> new PairingCheck(folder, errors));
        check.ifPresent(pair -> pair.requireDatabase(path));
        SqliteSession prepared = database.prepare(session -> {
            if (check.isPresent()) {
                check.get().run(session);
            }
        });
        TransactionWriter writer = new TransactionWriter(database, errors, operationTimeout, prepared);
        ReadConnections readers = new ReadConnections(database, errors, operationTimeout);
        RecordCache cache = new RecordCache(database, errors, operationTimeout, readers, writer);
        writer.onBegin(cache::transactionBegun);
        return new SqliteStore(
                writer,
                readers,
                cache,
                lastImport,
                streams.map(folder -> new PairingRecorder(folder, check.orElseThrow(), writer, readers)));
    }

    @Override
    public LastImport lastImport() {
        return lastImport;
    }

    /** Returns the writer, for tests. */
    TransactionWriter writer() {
        return writer;
    }

    /** Returns the read connections, for tests. */
    ReadConnections readers() {
        return readers;
    }

    @Override
    public Optional<User> findUser(Endpoint endpoint) {
        return cache.user(endpoint);
    }

    @Override
    public List<User> users() {
        return readers.read(UserRows::all);
    }

    @Override
    public List<User> users(PageRequest<Endpoint> page) {
        return readers.read(session -> UserRows.page(session, page));
    }

    @Override
    public List<User> usersNamed(Handle handle) {
        return readers.read(session -> UserRows.named(session, handle));
    }

    @Override
    public List<User> usersWithSharedHandles(int limit) {
        return readers.read(session -> UserRows.withSharedHandles(session, limit));
    }

    @Override
    public boolean hasAdmin() {
        return readers.read(UserRows::hasAdmin);
    }

    @Override
    public Outcome<User> addUser(User user) {
        return notifyIfDone(writeUser(user.endpoint(), session -> UserRows.add(session, user)), user.endpoint());
    }

    @Override
    public Outcome<User> renameUser(Endpoint endpoint, Handle handle, Instant at) {
        return notifyIfDone(writeUser(endpoint, session -> UserRows.rename(session, endpoint, handle, at)), endpoint);
    }

    @Override
    public Outcome<User> revokeUser(Endpoint endpoint, Instant at) {
        return notifyIfDone(writeUser(endpoint, session -> UserRows.revoke(session, endpoint, at)), endpoint);
    }

    @Override
    public Outcome<User> promoteUser(Endpoint endpoint, Instant at) {
        return notifyIfDone(writeUser(endpoint, session -> UserRows.promote(session, endpoint, at)), endpoint);
    }

    @Override
    public Optional<RegisteredInvitation> findInvitation(InvitationId id) {
        return readers.read(session -> InvitationRows.find(session, id));
    }

    @Override
    public Optional<RegisteredInvitation> findLatestInvitation(InvitationId id) {
        return findInvitation(id);
    }

    @Override
    public List<RegisteredInvitation> invitations(Optional<Endpoint> inviter, PageRequest<InvitationId> page) {
        return readers.read(session -> InvitationRows.page(session, inviter, page));
    }

    @Override
    public List<InvitationId> invitationsExpiredBefore(Instant time, int limit) {
        return readers.read(session -> InvitationRows.expiredBefore(session, time, limit));
    }

    @Override
    public Outcome<RegisteredInvitation> changeInvitation(
            InvitationId id, Function<Optional<RegisteredInvitation>, Outcome<RegisteredInvitation>> decision) {
        return write(session -> InvitationRows.change(session, id, decision), () -> {});
    }

    @Override
    public void removeInvitation(InvitationId id) {
        write(session -> InvitationRows.remove(session, id), () -> {});
    }

    @Override
    public Optional<RoomState> findRoom(RoomId room) {
        return cache.room(room);
    }

    @Override
    public Outcome<RoomState> createRoom(NewRoom room) {
        return notifyIfDone(
                writeRoom(room.room().roomId(), session -> RoomRows.create(session, room)),
                room.owner().endpoint());
    }

    @Override
    public Optional<RoomState> commit(RoomChange change) {
        Optional<RoomState> after = writeRoom(change.room().roomId(), session -> RoomRows.commit(session, change));
        if (after.isPresent()) {
            change.joining().forEach(member -> listeners.accessMayHaveChanged(member.endpoint()));
            change.leaving().forEach(listeners::accessMayHaveChanged);
            if (change.isRekey() && !change.rights().equals(change.before().rights())) {
                after.get().members().keySet().forEach(listeners::accessMayHaveChanged);
            }
        }
        return after;
    }

    @Override
    public boolean deleteRoom(RoomState room, Instant at) {
        boolean deleted = writeRoom(room.room().roomId(), session -> RoomRows.delete(session, room, at));
        if (deleted) {
            room.members().keySet().forEach(listeners::accessMayHaveChanged);
        }
        return deleted;
    }

    @Override
    public boolean isDeleted(RoomId room) {
        return readers.read(session -> RoomRows.isDeleted(session, room));
    }

    @Override
    public Optional<RoomKey> findKey(RoomId room, Epoch epoch, Endpoint endpoint) {
        return readers.read(session -> RoomRows.findKey(session, room, epoch, endpoint));
    }

    @Override
    public List<RoomLink> links(RoomId room, long from, int limit) {
        LinkPage.requireRange(from, limit);
        return readers.readSnapshot(session -> RoomRows.links(session, room, from, limit));
    }

    @Override
    public List<MemberRoom> roomsOf(Endpoint endpoint) {
        return roomsOf(endpoint, PageRequest.first(Integer.MAX_VALUE));
    }

    @Override
    public List<MemberRoom> roomsOf(Endpoint endpoint, PageRequest<RoomId> page) {
        return readers.read(session -> RoomRows.ofMember(session, endpoint, page));
    }

    @Override
    public Map<RoomId, MemberRights> rightsOf(Endpoint endpoint) {
        return readers.read(session -> RoomRows.rightsOf(session, endpoint));
    }

    @Override
    public long countRoomsOf(Endpoint endpoint) {
        return readers.read(session -> session.list(
                        "SELECT count(*) FROM members WHERE endpoint = ?", row -> row.getLong(1), endpoint.nkey())
                .get(0));
    }

    @Override
    public List<Room> rooms(PageRequest<RoomId> page) {
        return readers.read(session -> RoomRows.page(session, page));
    }

    @Override
    public List<Room> roomsWithStreams() {
        return readers.read(RoomRows::withStreams);
    }

    @Override
    public boolean hasSharedHistories() {
        return readers.read(RoomRows::hasShared);
    }

    @Override
    public RecordCounts counts() {
        return readers.read(session -> new RecordCounts(
                session.number("SELECT count(*) FROM users"), session.number("SELECT count(*) FROM rooms")));
    }

    /**
     * Adds a listener. It is told of writes through this store in the writing thread, before the write returns. Writes
     * through other stores or processes are reported within a second, in a thread of this store, and only as a change
     * that may affect any access.
     */
    @Override
    public void addListener(AccessListener listener) {
        listeners.add(listener);
        poller.start();
    }

    /**
     * Adds a listener, which is told of every committed change of a row, also of changes by other programs and of those
     * made while this process was not running. At least the newest 10,000 changes are kept for that. Rows that another
     * program removes by {@code INSERT OR REPLACE} are not reported, because SQLite runs no trigger for them. Changes
     * are reported within a second, in a thread of this store. Positions count in {@link ChangeSource#CHANGES}.
     */
    @Override
    public void addChangeListener(ChangeListener listener, ChangePosition after) {
        tail.add(listener, after.in(ChangeSource.CHANGES));
        poller.start();
        poller.wake();
    }

    /**
     * {@inheritDoc}
     *
     * <p>Concurrent callers share one write.
     */
    @Override
    public void confirmWritable() {
        writer.confirm();
    }

    /** Closes the store. The last process to do so also checkpoints and removes the write-ahead log. */
    @Override
    public void close() {
        poller.close();
        pairing.ifPresent(PairingRecorder::record);
        cache.close();
        readers.close();
        writer.close();
    }

    private <T> T writeUser(Endpoint user, TransactionWriter.Work<T> work) {
        return write(work, () -> cache.forget(user));
    }

    private <T> T writeRoom(RoomId room, TransactionWriter.Work<T> work) {
        return write(work, () -> cache.forget(room));
    }

    private <T> T write(TransactionWriter.Work<T> work, Runnable onEnd) {
        try {
            return writer.write(work, onEnd);
        } catch (OutcomeUnknownException e) {
            listeners.anyAccessMayHaveChanged();
            throw e;
        } finally {
            poller.written();
        }
    }

    private <T> Outcome<T> notifyIfDone(Outcome<T> outcome, Endpoint endpoint) {
        if (outcome instanceof Outcome.Done<T>) {
            listeners.accessMayHaveChanged(endpoint);
        }
        return outcome;
    }
}
