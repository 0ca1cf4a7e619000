package io.unibus.node.control;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.User;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.store.RoomState;
import io.unibus.store.Store;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Decides the permissions of endpoints on the bus, with bus-auth {@code enforce}. Thread-safe. */
final class BusAccessPolicy {
    /** So many rooms always fit. */
    private static final int FEW_ROOMS = 500;

    /** So many rooms are listed about as quickly as a few are looked up. */
    private static final int SHORT_LIST = 32;

    private final Store store;

    BusAccessPolicy(Store store) {
        this.store = store;
    }

    /** Returns the permissions of an endpoint whose identity is proven. */
    BusAccess of(Endpoint endpoint) {
        return ifActive(endpoint, () -> new BusAccess.Granted(all(endpoint)));
    }

    /** Returns the permissions in some rooms. The work is limited both by their number and by that of the endpoint's rooms. */
    BusAccess of(Endpoint endpoint, Set<RoomId> wanted, Set<GrantedRoom> held) {
        return ifActive(endpoint, () -> {
            boolean listsAll = store.countRoomsOf(endpoint) <= Math.max(SHORT_LIST, wanted.size() - held.size());
            List<GrantedRoom> rooms = listsAll ? all(endpoint) : named(endpoint, wanted);
            return new BusAccess.Granted(
                    rooms, listsAll ? Optional.empty() : Optional.of(wanted), obsolete(held, Set.copyOf(rooms)));
        });
    }

    private Set<GrantedRoom> obsolete(Set<GrantedRoom> held, Set<GrantedRoom> present) {
        return held.stream()
                .filter(room -> !present.contains(room) && room.hasOwnSubjects() && store.isDeleted(room.roomId()))
                .collect(Collectors.toSet());
    }

    private BusAccess ifActive(Endpoint endpoint, Supplier<BusAccess> access) {
        Optional<User> user = store.findUser(endpoint);
        if (user.isEmpty()) {
            return new BusAccess.Denied(DenialReason.USER_UNKNOWN);
        }
        if (!user.get().isActive()) {
            return new BusAccess.Denied(DenialReason.USER_REVOKED);
        }
        return access.get();
    }

    private List<GrantedRoom> all(Endpoint endpoint) {
        return granted(store.roomsOf(endpoint), store.rightsOf(endpoint));
    }

    private List<GrantedRoom> named(Endpoint endpoint, Set<RoomId> wanted) {
        List<RoomState> rooms = NamedRooms.find(store, wanted).toList();
        return granted(
                NamedRooms.entries(rooms.stream(), endpoint).toList(),
                rooms.stream()
                        .collect(Collectors.toMap(state -> state.room().roomId(), state -> state.rightsOf(endpoint))));
    }

    private static List<GrantedRoom> granted(List<MemberRoom> rooms, Map<RoomId, MemberRights> rights) {
        List<MemberRoom> ordered = rooms.size() <= FEW_ROOMS ? rooms : inOrderOfJoining(rooms);
        return ordered.stream()
                .map(room -> GrantedRoom.of(room, rights.getOrDefault(room.roomId(), MemberRights.ALL)))
                .toList();
    }

    /**
     * Returns the rooms that fit first. Anybody can invite an endpoint to any number of rooms, and must not be able to shut
     * it out of those that it has.
     */
    private static List<MemberRoom> inOrderOfJoining(List<MemberRoom> rooms) {
        return rooms.stream()
                .sorted(Comparator.comparing(MemberRoom::joinedAt).thenComparing(MemberRoom::roomId))
                .toList();
    }
}
