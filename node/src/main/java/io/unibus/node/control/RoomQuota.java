package io.unibus.node.control;

import io.unibus.node.config.BusAuth;
import io.unibus.node.config.NodeOption;
import io.unibus.node.config.UserLimits;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.store.Outcome;
import io.unibus.store.Rejection;
import io.unibus.store.RoomChange;
import io.unibus.store.RoomState;
import io.unibus.store.Store;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Limits the number of each user's rooms, and the size of their histories. Rooms that are created on several nodes at
 * the same moment can exceed a limit by their own share. Thread-safe.
 *
 * <p>A room counts for its {@link Room#owner}, which is its creator until that leaves. Rooms that a user has inherited in
 * this way have the same limits, but are counted apart from those that it has created. So nobody gets round the limits
 * by handing rooms over, and nobody can use up what another may create.
 */
final class RoomQuota {
    private final UserLimits limits;
    private final Store store;
    private final BusAuth mode;
    private final ToLongFunction<RoomPolicy> historyBytes;

    /** The rooms whose creation has begun and not ended. Guarded by itself. */
    private final List<Room> creating = new ArrayList<>();

    private enum Origin {
        CREATED,
        INHERITED
    }

    /** @param historyBytes returns the size that the history of a room counts as */
    RoomQuota(UserLimits limits, Store store, BusAuth mode, ToLongFunction<RoomPolicy> historyBytes) {
        this.limits = limits;
        this.store = store;
        this.mode = mode;
        this.historyBytes = historyBytes;
    }

    /** Runs the creation of a room if it fits into its creator's limits, together with creations that began earlier. */
    <T> Outcome<T> createWithin(AdmittedCaller caller, Room room, Supplier<Outcome<T>> creation) {
        if (!appliesTo(caller, room)) {
            return creation.get();
        }
        List<Room> unstored;
        synchronized (creating) {
            creating.add(room);
            unstored = creating.stream()
                    .filter(other -> other.owner().equals(room.owner()))
                    .toList();
        }
        try {
            return findExcess(room, Origin.CREATED, unstored)
                    .map(Outcome::<T>refused)
                    .orElseGet(creation);
        } finally {
            synchronized (creating) {
                creating.remove(room);
            }
        }
    }

    /**
     * Refuses a change that passes a room to an owner who cannot take it. The room of an admin or of a revoked user
     * always passes on.
     */
    Outcome<RoomChange> checkSuccession(AdmittedCaller caller, RoomChange change) {
        Room room = change.room();
        Endpoint former = change.before().room().owner();
        if (room.owner().equals(former) || !appliesTo(caller, room) || isAdminOrRevoked(former)) {
            return Outcome.done(change);
        }
        Optional<Rejection> excess =
                mode == BusAuth.ENFORCE && store.findUser(room.owner()).isEmpty()
                        ? Optional.of(new Rejection.SuccessorUnknown(room.owner())) // anybody can invent endpoints
                        : findExcess(room, Origin.INHERITED, List.of(room));
        return excess.map(Outcome::<RoomChange>refused).orElseGet(() -> Outcome.done(change));
    }

    private boolean appliesTo(AdmittedCaller caller, Room room) {
        return !caller.isAdmin()
                && (limits.rooms().isPresent() || historyLimitOf(room).isPresent());
    }

    private OptionalLong historyLimitOf(Room room) {
        return room.policy().history().isPresent() ? limits.historyBytes() : OptionalLong.empty();
    }

    private boolean isAdminOrRevoked(Endpoint endpoint) {
        return store.findUser(endpoint)
                .filter(user -> user.isActiveAdmin() || !user.isActive())
                .isPresent();
    }

    /** @param unstored the rooms that count although the store may not show them yet, including {@code room} */
    private Optional<Rejection> findExcess(Room room, Origin origin, List<Room> unstored) {
        Endpoint user = room.owner();
        if (historyLimitOf(room).isEmpty()
                && store.countRoomsOf(user) + unstored.size() <= limits.rooms().orElse(Long.MAX_VALUE)) {
            return Optional.empty();
        }
        List<MemberRoom> owned = store.roomsOf(user).stream()
                .filter(listed -> listed.role() == MemberRole.OWNER)
                .toList();
        if (compare(room, origin, policies(owned, unstored)).isEmpty()) {
            return Optional.empty(); // the usual case, which needs no reading of each room
        }
        List<MemberRoom> counted =
                owned.stream().filter(listed -> counts(listed, user, origin)).toList();
        return compare(room, origin, policies(counted, unstored));
    }

    private boolean counts(MemberRoom listed, Endpoint user, Origin origin) {
        return store.findRoom(listed.roomId())
                .map(RoomState::room)
                .filter(room -> room.owner().equals(user))
                .filter(room -> room.createdAt().equals(listed.joinedAt()) == (origin == Origin.CREATED))
                .isPresent();
    }

    private static Map<RoomId, RoomPolicy> policies(List<MemberRoom> stored, List<Room> unstored) {
        Map<RoomId, RoomPolicy> policies = new HashMap<>();
        unstored.forEach(room -> policies.put(room.roomId(), room.policy()));
        stored.forEach(room -> policies.put(room.roomId(), room.policy()));
        return policies;
    }

    private Optional<Rejection> compare(Room room, Origin origin, Map<RoomId, RoomPolicy> rooms) {
        Optional<Endpoint> successor = origin == Origin.INHERITED ? Optional.of(room.owner()) : Optional.empty();
        long mostRooms = limits.rooms().orElse(Long.MAX_VALUE);
        if (rooms.size() > mostRooms) {
            return Optional.of(
                    new Rejection.UserLimit(NodeOption.USER_MAX_ROOMS.flag(), mostRooms, rooms.size(), successor));
        }
        long mostBytes = historyLimitOf(room).orElse(Long.MAX_VALUE);
        long bytes = rooms.values().stream().mapToLong(historyBytes).sum();
        return bytes > mostBytes
                ? Optional.of(
                        new Rejection.UserLimit(NodeOption.USER_MAX_HISTORY_BYTES.flag(), mostBytes, bytes, successor))
                : Optional.empty();
    }
}
