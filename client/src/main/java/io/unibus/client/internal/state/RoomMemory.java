package io.unibus.client.internal.state;

import io.unibus.client.StateDirectoryException;
import io.unibus.protocol.RoomId;
import java.util.Optional;
import java.util.Set;

/** Stores which rooms an identity has joined, and which frames were received in them. Thread-safe. */
public interface RoomMemory {
    /** Returns the joined rooms. */
    Set<RoomId> joined();

    /** Stores that a room was joined. */
    void join(RoomId room);

    /** Stores that a room is no longer joined. */
    void leave(RoomId room);

    /** Returns the marks of a room that were stored last. */
    Optional<RoomMarks> marks(RoomId room);

    /** Replaces the marks of a room that were read or stored here, and keeps what other processes have added. */
    void saveMarks(RoomId room, RoomMarks marks);

    /**
     * Opens the stored position of a named reader of a room's history; the caller closes it.
     *
     * @throws StateDirectoryException when another client has it open and does not close it in time
     */
    PositionStore positions(RoomId room, String name);

    /** Removes all that is stored about rooms. Only {@link DeletedRooms} may call it. */
    void forget(Set<RoomId> deleted);
}
