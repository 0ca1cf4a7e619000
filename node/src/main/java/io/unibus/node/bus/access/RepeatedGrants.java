package io.unibus.node.bus.access;

import io.unibus.node.control.MinuteCounter;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import java.util.function.LongSupplier;

/**
 * Finds endpoints that cause reloads by logging in and asking for the same rooms again and again. New rooms never count, however
 * fast they come. Thread-safe.
 */
final class RepeatedGrants {
    /** The reloads in a minute for one room of an endpoint that are no repetitions: it may have several connections. */
    static final int FREE_PER_ROOM = 3;

    /** The repetitions in a minute that an endpoint may cause. */
    static final int MOST = 100;

    private final MinuteCounter byRoom;
    private final MinuteCounter repetitions;

    RepeatedGrants(LongSupplier nanoTime) {
        this.byRoom = new MinuteCounter(nanoTime);
        this.repetitions = new MinuteCounter(nanoTime);
    }

    /** Counts a reload that is wanted for a room, and returns whether it is a repetition beyond the limit. */
    boolean isExcessive(Endpoint endpoint, RoomId room) {
        return byRoom.count(endpoint.nkey() + " " + room.value()) >= FREE_PER_ROOM
                && repetitions.count(endpoint.nkey()) >= MOST;
    }
}
