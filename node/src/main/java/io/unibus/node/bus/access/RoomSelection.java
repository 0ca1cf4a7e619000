package io.unibus.node.bus.access;

import io.unibus.node.control.BusAccess;
import io.unibus.node.control.GrantedRoom;
import io.unibus.protocol.RoomId;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects the rooms of a connection that wants only those that it names, so that invitations which its user never accepts do
 * not concern it. Names are forgotten soon: a client repeats them while it is denied. Guarded by its {@link PeerConnection}.
 */
final class RoomSelection {
    /** Limits the names that wait for a selection. About as many rooms as fit into the permissions of a connection. */
    private static final int MAX_REQUESTED = 4_000;

    /** Limits the names that are kept although the user is no member of those rooms: this node may learn of that a little later. */
    private static final int MAX_UNMATCHED = 16;

    static final Duration UNMATCHED_LIFETIME = Duration.ofSeconds(2);

    private Set<RoomId> requested = new HashSet<>();
    private Set<RoomId> unmatched = Set.of();
    private long unmatchedAtNanos;

    RoomSelection(Collection<RoomId> namedAtLogin) {
        request(namedAtLogin);
    }

    void request(Collection<RoomId> rooms) {
        rooms.stream().limit(MAX_REQUESTED - requested.size()).forEach(requested::add);
    }

    /** Returns the rooms that the next selection may add. */
    Stream<RoomId> candidates() {
        return Stream.concat(requested.stream(), unmatched.stream());
    }

    /** Returns those rooms of an access that the connection holds or has requested. */
    Set<GrantedRoom> select(BusAccess.Granted access, Set<GrantedRoom> held, long nowNanos) {
        Set<RoomId> fresh = requested.stream().filter(access::covers).collect(Collectors.toCollection(HashSet::new));
        requested =
                requested.stream().filter(room -> !fresh.contains(room)).collect(Collectors.toCollection(HashSet::new));
        Set<RoomId> earlier = nowNanos - unmatchedAtNanos < UNMATCHED_LIFETIME.toNanos() ? unmatched : Set.of();
        Set<GrantedRoom> selected = access.rooms(held, room -> fresh.contains(room) || earlier.contains(room));
        selected.forEach(room -> fresh.remove(room.roomId()));
        if (!fresh.isEmpty()) {
            unmatched = Set.copyOf(fresh.stream().limit(MAX_UNMATCHED).toList());
            unmatchedAtNanos = nowNanos;
        }
        return selected;
    }
}
