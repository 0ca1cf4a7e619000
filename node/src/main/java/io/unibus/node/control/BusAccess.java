package io.unibus.node.control;

import io.unibus.protocol.RoomId;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The permissions of an endpoint on the bus with bus-auth {@code enforce}. */
public sealed interface BusAccess {
    /**
     * The endpoint may publish and subscribe in its rooms.
     *
     * @param memberships all its rooms; if one connection cannot have them all, in the order in which it gets them
     * @param examined the rooms to which the memberships are limited; empty if they are complete
     * @param obsolete permissions that a connection holds, and that give access to nothing any more
     */
    record Granted(List<GrantedRoom> memberships, Optional<Set<RoomId>> examined, Set<GrantedRoom> obsolete)
            implements BusAccess {
        /**
         * Limits the subjects in the permissions of one connection, so that the answer to nats-server, which encodes them in
         * base64 twice, stays below 1 MiB.
         */
        private static final int MAX_PERMISSION_CHARACTERS = 500_000;

        public Granted {
            memberships = List.copyOf(memberships);
        }

        /** Creates the access to all rooms of an endpoint. */
        public Granted(List<GrantedRoom> memberships) {
            this(memberships, Optional.empty(), Set.of());
        }

        /** Returns whether a room would be among the memberships if the endpoint were a member of it. */
        public boolean covers(RoomId room) {
            return examined.map(rooms -> rooms.contains(room)).orElse(true);
        }

        /** Returns the rooms of a connection that names none: as many as fit. */
        public Set<GrantedRoom> rooms() {
            return fitting(memberships);
        }

        /** Returns the rooms of a connection that names them: those that it holds and may keep, and as many wanted ones as fit. */
        public Set<GrantedRoom> rooms(Set<GrantedRoom> held, Predicate<RoomId> isWanted) {
            return fitting(Stream.concat(
                            memberships.stream().filter(held::contains),
                            memberships.stream().filter(room -> !held.contains(room) && isWanted.test(room.roomId())))
                    .toList());
        }

        private static Set<GrantedRoom> fitting(List<GrantedRoom> rooms) {
            Set<GrantedRoom> fitting = new HashSet<>();
            long length = 0;
            for (GrantedRoom room : rooms) {
                length += room.permissionLength();
                if (length > MAX_PERMISSION_CHARACTERS) {
                    break;
                }
                fitting.add(room);
            }
            return Set.copyOf(fitting);
        }
    }

    /** The endpoint may not log in. */
    record Denied(DenialReason reason) implements BusAccess {}
}
