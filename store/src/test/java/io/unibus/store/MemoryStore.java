package io.unibus.store;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.Handle;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomKey;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.User;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.chain.RoomLink;
import io.unibus.protocol.invitation.InvitationId;
import io.unibus.protocol.invitation.RegisteredInvitation;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A {@link Store} in memory. A test can run code between a decision and its commit. Thread-safe. */
public final class MemoryStore implements Store {
    private final AtomicInteger listings = new AtomicInteger();
    private final TreeMap<Endpoint, User> users = new TreeMap<>();
    private final TreeMap<RoomId, RoomState> rooms = new TreeMap<>();
    private final TreeMap<InvitationId, RegisteredInvitation> invitations = new TreeMap<>();
    private final Set<RoomId> deleted = new HashSet<>();
    private final Map<RoomId, List<RoomLink>> links = new HashMap<>();
    private final Map<KeyName, RoomKey> keys = new HashMap<>();
    private final AccessListeners listeners = new AccessListeners();
    private final ChangeListeners changeListeners = new ChangeListeners(ChangeSource.CHANGES);
    private long changes;
    private Runnable onCall = () -> {};
    private Runnable onCommit = () -> {};
    private Runnable onRefresh = () -> {};

    private record KeyName(RoomId room, Epoch epoch, Endpoint endpoint) {}

    /** Sets an action that runs before every call; the call throws its exceptions. */
    public synchronized void beforeEachCall(Runnable action) {
        onCall = action;
    }

    /** Sets an action that runs after a decision and before its commit. */
    public synchronized void beforeEachCommit(Runnable action) {
        onCommit = action;
    }

    /** Sets an action that the next {@link #refreshRooms} runs, in place of a change that another node has made before. */
    public synchronized void atNextRefresh(Runnable action) {
        onRefresh = action;
    }

    /** Makes the next commit fail, as if another change had been committed first. */
    public synchronized void touch(RoomId room) {
        rooms.computeIfPresent(
                room,
                (id, state) -> new RoomState(
                        state.room(),
                        state.revision() + 1,
                        state.members(),
                        state.head(),
                        state.shard(),
                        state.rights()));
    }

    @Override
    public Optional<User> findUser(Endpoint endpoint) {
        called();
        synchronized (this) {
            return Optional.ofNullable(users.get(endpoint));
        }
    }

    @Override
    public List<User> users() {
        called();
        synchronized (this) {
            return List.copyOf(users.values());
        }
    }

    @Override
    public List<User> users(PageRequest<Endpoint> page) {
        called();
        synchronized (this) {
            return page.of(users).toList();
        }
    }

    @Override
    public List<Room> rooms(PageRequest<RoomId> page) {
        called();
        synchronized (this) {
            return page.of(rooms).map(RoomState::room).toList();
        }
    }

    @Override
    public List<MemberRoom> roomsOf(Endpoint endpoint, PageRequest<RoomId> page) {
        TreeMap<RoomId, MemberRoom> all = new TreeMap<>();
        roomsOf(endpoint).forEach(room -> all.put(room.roomId(), room));
        return page.of(all).toList();
    }

    @Override
    public List<Room> roomsWithStreams() {
        called();
        synchronized (this) {
            return rooms.values().stream()
                    .filter(state -> state.shard().isEmpty())
                    .map(RoomState::room)
                    .filter(room -> room.policy().history().isPresent())
                    .toList();
        }
    }

    @Override
    public synchronized boolean hasSharedHistories() {
        return rooms.values().stream().anyMatch(state -> state.shard().isPresent());
    }

    @Override
    public boolean hasAdmin() {
        called();
        synchronized (this) {
            return users.values().stream().anyMatch(User::isActiveAdmin);
        }
    }

    @Override
    public Outcome<User> addUser(User user) {
        called();
        synchronized (this) {
            if (users.containsKey(user.endpoint())) {
                return Outcome.refused(new Rejection.UserExists(user.endpoint()));
            }
            Optional<Rejection> taken = takenByAnother(user.endpoint(), user.handle());
            if (taken.isPresent()) {
                return Outcome.refused(taken.get());
            }
            users.put(user.endpoint(), user);
            listeners.accessMayHaveChanged(user.endpoint());
            notifyUserListeners(null, user);
            return Outcome.done(user);
        }
    }

    @Override
    public RecordCounts counts() {
        called();
        synchronized (this) {
            return new RecordCounts(users.size(), rooms.size());
        }
    }

    private Optional<Rejection> takenByAnother(Endpoint endpoint, Handle handle) {
        return withHandle(handle)
                .filter(user -> !user.endpoint().equals(endpoint))
                .findFirst()
                .map(user -> new Rejection.HandleTaken(handle, user.endpoint()));
    }

    private Stream<User> withHandle(Handle handle) {
        return users.values().stream().filter(user -> user.handle().folded().equals(handle.folded()));
    }

    @Override
    public List<User> usersNamed(Handle handle) {
        called();
        synchronized (this) {
            return withHandle(handle).toList();
        }
    }

    @Override
    public List<User> usersWithSharedHandles(int limit) {
        return List.of();
    }

    @Override
    public Outcome<User> renameUser(Endpoint endpoint, Handle handle, Instant at) {
        called();
        synchronized (this) {
            Optional<User> user = Optional.ofNullable(users.get(endpoint));
            if (user.isEmpty()) {
                return Outcome.refused(new Rejection.UserNotFound(endpoint));
            }
            Optional<Rejection> taken = takenByAnother(endpoint, handle);
            if (taken.isPresent()) {
                return Outcome.refused(taken.get());
            }
            User renamed = user.get().renamed(handle, at);
            users.put(endpoint, renamed);
            notifyUserListeners(user.get(), renamed);
            return Outcome.done(renamed);
        }
    }

    @Override
    public Outcome<User> revokeUser(Endpoint endpoint, Instant at) {
        called();
        synchronized (this) {
            Optional<User> user = Optional.ofNullable(users.get(endpoint));
            if (user.isEmpty()) {
                return Outcome.refused(new Rejection.UserNotFound(endpoint));
            }
            boolean otherAdmin = users.values().stream()
                    .anyMatch(
                            other -> other.isActiveAdmin() && !other.endpoint().equals(endpoint));
            if (user.get().isActiveAdmin() && !otherAdmin) {
                return Outcome.refused(new Rejection.LastAdmin(endpoint));
            }
            User revoked = user.get().revoked(at);
            users.put(endpoint, revoked);
            listeners.accessMayHaveChanged(endpoint);
            notifyUserListeners(user.get(), revoked);
            return Outcome.done(revoked);
        }
    }

    @Override
    public synchronized Outcome<User> promoteUser(Endpoint endpoint, Instant at) {
        called();
        return UserPromotion.decide(endpoint, Optional.ofNullable(users.get(endpoint)), at)
                .map(admin -> {
                    notifyUserListeners(users.put(endpoint, admin), admin);
                    return admin;
                });
    }

    @Override
    public synchronized Optional<RegisteredInvitation> findInvitation(InvitationId id) {
        called();
        return Optional.ofNullable(invitations.get(id));
    }

    @Override
    public synchronized Optional<RegisteredInvitation> findLatestInvitation(InvitationId id) {
        return findInvitation(id);
    }

    @Override
    public synchronized List<RegisteredInvitation> invitations(
            Optional<Endpoint> inviter, PageRequest<InvitationId> page) {
        called();
        return new PageRequest<>(page.after(), Integer.MAX_VALUE)
                .of(invitations)
                .filter(it -> inviter.isEmpty() || it.inviter().equals(inviter))
                .limit(page.limit())
                .toList();
    }

    @Override
    public synchronized List<InvitationId> invitationsExpiredBefore(Instant time, int limit) {
        called();
        return invitations.values().stream()
                .filter(it -> it.terms().expiresAt().isBefore(time))
                .map(RegisteredInvitation::id)
                .limit(limit)
                .toList();
    }

    @Override
    public synchronized Outcome<RegisteredInvitation> changeInvitation(
            InvitationId id, Function<Optional<RegisteredInvitation>, Outcome<RegisteredInvitation>> decision) {
        return decision.apply(findInvitation(id)).map(after -> {
            invitations.put(id, after);
            return after;
        });
    }

    @Override
    public synchronized void removeInvitation(InvitationId id) {
        called();
        invitations.remove(id);
    }

    @Override
    public Optional<RoomState> findRoom(RoomId room) {
        called();
        synchronized (this) {
            return Optional.ofNullable(rooms.get(room));
        }
    }

    @Override
    public Outcome<RoomState> createRoom(NewRoom room) {
        called();
        synchronized (this) {
            RoomId id = room.room().roomId();
            if (rooms.containsKey(id) || deleted.contains(id)) {
                return Outcome.refused(new Rejection.RoomExists(id));
            }
            if (rooms.values().stream()
                    .anyMatch(other -> other.room().subject().equals(room.room().subject()))) {
                return Outcome.refused(new Rejection.SubjectTaken(room.room().subject()));
            }
            RoomState created = RoomState.of(
                            room.room(), 1, List.of(room.owner()), room.link().map(RoomLink::place))
                    .withShard(room.shard())
                    .withRights(room.rights());
            rooms.put(id, created);
            keep(id, Epoch.FIRST, room.keys());
            keep(id, room.link());
            listeners.accessMayHaveChanged(room.owner().endpoint());
            notifyRoomListeners(null, created);
            return Outcome.done(created);
        }
    }

    @Override
    public Optional<RoomState> commit(RoomChange change) {
        called();
        runCommitHook();
        synchronized (this) {
            RoomId id = change.room().roomId();
            long current = rooms.containsKey(id) ? rooms.get(id).revision() : 0;
            if (current != change.before().revision()) {
                return Optional.empty();
            }
            RoomState after = change.after(current + 1);
            rooms.put(id, after);
            keep(id, change.room().epoch(), change.keys());
            keep(id, change.link());
            change.joining().forEach(member -> listeners.accessMayHaveChanged(member.endpoint()));
            change.leaving().forEach(listeners::accessMayHaveChanged);
            notifyRoomListeners(change.before(), after);
            return Optional.of(after);
        }
    }

    @Override
    public boolean deleteRoom(RoomState room, Instant at) {
        called();
        runCommitHook();
        synchronized (this) {
            RoomId id = room.room().roomId();
            RoomState present = rooms.get(id);
            if (present == null || present.revision() != room.revision()) {
                return false;
            }
            rooms.remove(id);
            links.remove(id);
            keys.keySet().removeIf(key -> key.room().equals(id));
            deleted.add(id);
            present.members().keySet().forEach(listeners::accessMayHaveChanged);
            notifyRoomListeners(present, null);
            return true;
        }
    }

    @Override
    public boolean isDeleted(RoomId room) {
        called();
        synchronized (this) {
            return deleted.contains(room);
        }
    }

    @Override
    public Optional<RoomKey> findKey(RoomId room, Epoch epoch, Endpoint endpoint) {
        called();
        synchronized (this) {
            return Optional.ofNullable(keys.get(new KeyName(room, epoch, endpoint)));
        }
    }

    @Override
    public List<RoomLink> links(RoomId room, long from, int limit) {
        called();
        List<RoomLink> page = new ArrayList<>();
        int bytes = 0;
        synchronized (this) {
            for (RoomLink link : links.getOrDefault(room, List.of())) {
                if (link.number() < from) {
                    continue;
                }
                bytes += link.bytes().length;
                if (page.size() == limit || (bytes > LINK_PAGE_BYTES && !page.isEmpty())) {
                    break;
                }
                page.add(link);
            }
        }
        return page;
    }

    @Override
    public Map<RoomId, MemberRights> rightsOf(Endpoint endpoint) {
        synchronized (this) {
            return rooms.values().stream()
                    .filter(state ->
                            state.rights().isPresent() && state.member(endpoint).isPresent())
                    .collect(Collectors.toMap(state -> state.room().roomId(), state -> state.rightsOf(endpoint)));
        }
    }

    @Override
    public long countRoomsOf(Endpoint endpoint) {
        called();
        synchronized (this) {
            return rooms.values().stream()
                    .filter(state -> state.member(endpoint).isPresent())
                    .count();
        }
    }

    /** Returns how often the rooms of an endpoint were listed. */
    public int listings() {
        return listings.get();
    }

    @Override
    public List<MemberRoom> roomsOf(Endpoint endpoint) {
        listings.incrementAndGet();
        called();
        synchronized (this) {
            return rooms.values().stream()
                    .filter(state -> state.member(endpoint).isPresent())
                    .map(state -> new MemberRoom(
                            state.room().roomId(),
                            state.room().subject(),
                            state.room().epoch(),
                            state.room().policy(),
                            state.member(endpoint).orElseThrow().role(),
                            state.member(endpoint).orElseThrow().joinedAt()))
                    .toList();
        }
    }

    @Override
    public void addListener(AccessListener listener) {
        listeners.add(listener);
    }

    /**
     * Adds a listener for later changes; earlier ones are not kept. Their revision is the number of committed writes.
     */
    @Override
    public synchronized void addChangeListener(ChangeListener listener, ChangePosition after) {
        changeListeners.add(listener, after.in(ChangeSource.CHANGES), Stream.empty());
        changeListeners.limitTo(changes);
    }

    @Override
    public void confirmWritable() {
        called();
    }

    @Override
    public synchronized void refreshRooms() {
        Runnable action = onRefresh;
        onRefresh = () -> {};
        action.run();
    }

    @Override
    public void close() {}

    private void notifyUserListeners(@Nullable User before, User after) {
        changeListeners.report(StateDifference.ofUser(ChangeSource.CHANGES, ++changes, before, after));
    }

    private void notifyRoomListeners(@Nullable RoomState before, @Nullable RoomState after) {
        changeListeners.report(StateDifference.ofRoom(ChangeSource.CHANGES, ++changes, before, after));
    }

    private void called() {
        Runnable action;
        synchronized (this) {
            action = onCall;
        }
        action.run();
    }

    private void runCommitHook() {
        Runnable action;
        synchronized (this) {
            action = onCommit;
        }
        action.run();
    }

    private void keep(RoomId room, Optional<RoomLink> link) {
        link.ifPresent(
                it -> links.computeIfAbsent(room, unused -> new ArrayList<>()).add(it));
    }

    private void keep(RoomId room, Epoch epoch, SortedMap<Endpoint, SealedKey> sealed) {
        sealed.forEach((endpoint, key) ->
                keys.put(new KeyName(room, epoch, endpoint), new RoomKey(room, epoch, endpoint, key)));
    }
}
