package io.unibus.node.control;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.User;
import io.unibus.store.Store;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Decides the permissions of endpoints on the bus, with bus-auth {@code enforce}. Thread-safe. */
final class BusAccessPolicy {
    /** So many rooms always fit. */
    private static final int FEW_ROOMS = 500;

    private final Store store;

    BusAccessPolicy(Store store) {
        this.store = store;
    }

    /** Returns the permissions of an endpoint whose identity is proven. */
    BusAccess of(Endpoint endpoint) {
        Optional<User> user = store.findUser(endpoint);
        if (user.isEmpty()) {
            return new BusAccess.Denied(DenialReason.USER_UNKNOWN);
        }
        if (!user.get().isActive()) {
            return new BusAccess.Denied(DenialReason.USER_REVOKED);
        }
        List<MemberRoom> rooms = store.roomsOf(endpoint);
        List<MemberRoom> ordered = rooms.size() <= FEW_ROOMS ? rooms : inOrderOfJoining(rooms);
        return new BusAccess.Granted(ordered.stream().map(GrantedRoom::of).toList());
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
