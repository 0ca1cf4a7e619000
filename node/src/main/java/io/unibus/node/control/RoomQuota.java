package io.unibus.node.control;

import io.unibus.node.config.BusAuth;
import io.unibus.node.config.NodeOption;
import io.unibus.node.config.UserLimits;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.store.NewRoom;
import io.unibus.store.Outcome;
import io.unibus.store.Rejection;
import io.unibus.store.RoomChange;
import io.unibus.store.RoomPayer;
import io.unibus.store.RoomState;
import io.unibus.store.Store;
import io.unibus.streams.history.RoomHistories;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;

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
    private final RoomHistories histories;

    /** The rooms whose creation has begun and not ended. Guarded by itself. */
    private final List<NewRoom> creating = new ArrayList<>();

    RoomQuota(UserLimits limits, Store store, BusAuth mode, RoomHistories histories) {
        this.limits = limits;
        this.store = store;
        this.mode = mode;
        this.histories = histories;
    }

    /** Runs the creation of a room if it fits into its creator's limits, together with creations that began earlier. */
    <T> Outcome<T> createWithin(AdmittedCaller caller, NewRoom created, Supplier<Outcome<T>> creation) {
        Room room = created.room();
        if (!appliesTo(caller, room)) {
            return creation.get();
        }
        Map<RoomId, Long> unstored;
        synchronized (creating) {
            creating.add(created);
            unstored = creating.stream()
                    .filter(other -> other.room().owner().equals(room.owner()))
                    .collect(Collectors.toMap(
                            other -> other.room().roomId(),
                            other -> histories.userBytes(other.room(), other.shard()),
                            Math::max));
        }
        try {
            return findExcess(room, new RoomPayer(room.owner(), false), unstored)
                    .map(Outcome::<T>refused)
                    .orElseGet(creation);
        } finally {
            synchronized (creating) {
                creating.remove(created);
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
        Optional<Rejection> excess = mode == BusAuth.ENFORCE
                        && store.findUser(room.owner()).isEmpty()
                ? Optional.of(new Rejection.SuccessorUnknown(room.owner())) // anybody can invent endpoints
                : findExcess(
                        room,
                        new RoomPayer(room.owner(), true),
                        Map.of(
                                room.roomId(),
                                histories.userBytes(room, change.before().shard())));
        return excess.map(Outcome::<RoomChange>refused).orElseGet(() -> Outcome.done(change));
    }

    /** Returns why a history may not grow for the user who pays for it. A shared one counts with what it holds. */
    Optional<Rejection> findExcessOfResize(AdmittedCaller caller, RoomChange change) {
        Room room = change.room();
        RoomState before = change.before();
        long bytes = histories.userBytes(room, before.shard());
        boolean isExempt = caller.isAdmin() || bytes <= histories.userBytes(before.room(), before.shard());
        return isExempt
                ? Optional.empty()
                : findExcessBytes(
                        room,
                        RoomPayer.of(change.after(before.revision())),
                        Map.of(room.roomId(), bytes),
                        Optional.empty());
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

    /** @param unstored the sizes of the rooms that count although the store may not show them yet, including {@code room} */
    private Optional<Rejection> findExcess(Room room, RoomPayer payer, Map<RoomId, Long> unstored) {
        Optional<Endpoint> successor = Optional.of(payer.user()).filter(user -> payer.isHeir());
        long mostRooms = limits.rooms().orElse(Long.MAX_VALUE);
        // All memberships together are usually below the limit, which needs no reading of each room.
        if (store.countRoomsOf(payer.user()) + unstored.size() > mostRooms) {
            long rooms = unstored.size()
                    + store.roomsOf(payer.user()).stream()
                            .filter(listed ->
                                    listed.role() == MemberRole.OWNER && !unstored.containsKey(listed.roomId()))
                            .filter(listed -> store.findRoom(listed.roomId())
                                    .map(RoomPayer::of)
                                    .equals(Optional.of(payer)))
                            .count();
            if (rooms > mostRooms) {
                return Optional.of(
                        new Rejection.UserLimit(NodeOption.USER_MAX_ROOMS.flag(), mostRooms, rooms, successor));
            }
        }
        return findExcessBytes(room, payer, unstored, successor);
    }

    private Optional<Rejection> findExcessBytes(
            Room room, RoomPayer payer, Map<RoomId, Long> unstored, Optional<Endpoint> successor) {
        OptionalLong mostBytes = historyLimitOf(room);
        if (mostBytes.isEmpty()) {
            return Optional.empty();
        }
        long bytes = histories.userBytes(payer, unstored.keySet())
                + unstored.values().stream().mapToLong(Long::longValue).sum();
        return bytes > mostBytes.getAsLong()
                ? Optional.of(new Rejection.UserLimit(
                        NodeOption.USER_MAX_HISTORY_BYTES.flag(), mostBytes.getAsLong(), bytes, successor))
                : Optional.empty();
    }
}
