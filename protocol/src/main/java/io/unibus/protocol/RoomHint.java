package io.unibus.protocol;

import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The header by which a hint names the rooms that have changed, as {@code rooms:ID,ID}. A hint without it may concern any room.
 */
public final class RoomHint {
    public static final String HEADER = "Unibus-Changed";

    /** The value by which a node says that it has no routes to a majority, so that the client looks for a node that is ready. */
    public static final String NO_MAJORITY = "no-majority";

    /** The connection name of the clients that act on {@link #NO_MAJORITY}. A node without a majority disconnects all others. */
    public static final String CLIENT_NAME = "unibus client";

    /** The largest number of rooms in a hint, and in a request for their entries in a member's list. */
    public static final int MAX_ROOMS = 50;

    private RoomHint() {}

    /** Returns the value of the header; empty if the rooms are too many. */
    public static Optional<String> header(Collection<RoomId> rooms) {
        return rooms.size() > MAX_ROOMS ? Optional.empty() : Optional.of(GrantRequest.loginToken(rooms));
    }

    /** Returns the rooms that a value of the header names; empty if it has another form. */
    public static Optional<List<RoomId>> rooms(String header) {
        return GrantRequest.roomsOfToken(header).filter(rooms -> rooms.size() <= MAX_ROOMS);
    }
}
