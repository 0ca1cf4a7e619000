package io.unibus.streams.history;

import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.store.kv.Deadline;
import io.unibus.streams.history.stream.HistoryRange;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Decides where the missing stream of a room begins. Thread-safe.
 *
 * <p>The age of a room does not tell a late stream from a lost one. Only the node that has created the room can, so only that node
 * begins at 1. The others give it time, and then begin above all positions that the room can have had.
 */
final class FirstPositions {
    /** After this time, a stream may have come and gone while the room's creator was cut off. */
    static final Duration YOUTH = Duration.ofMinutes(1);

    static final Duration CREATORS_TURN = Duration.ofSeconds(10);

    private final Instant started;
    private final LongSupplier nanoTime;

    /** The rooms that this node has created and whose streams it has never seen, with the end of their youth. */
    private final Map<RoomId, Deadline> unfinished = new ConcurrentHashMap<>();

    private final Map<RoomId, Deadline> creatorsTurns = new ConcurrentHashMap<>();

    /** @param started the start of this node; it does not wait for the creators of older rooms, as after a restore */
    FirstPositions(Instant started, LongSupplier nanoTime) {
        this.started = started;
        this.nanoTime = nanoTime;
    }

    /** Notes that this node has just created a room. */
    void creating(RoomId room) {
        unfinished.put(room, Deadline.in(YOUTH, nanoTime));
    }

    /** Notes that a room has its stream, whose absence is a loss from now on. */
    void exists(RoomId room) {
        unfinished.remove(room);
        creatorsTurns.put(room, Deadline.in(Duration.ZERO, nanoTime));
    }

    /** Returns the first position for a stream that is missing; empty while it is left to the room's creator. */
    OptionalLong ofMissing(Room room) {
        Deadline youth = unfinished.get(room.roomId());
        if (room.policy().isQueue() || (youth != null && !youth.hasPassed())) {
            return OptionalLong.of(1);
        }
        Deadline turn = creatorsTurns.computeIfAbsent(room.roomId(), first -> Deadline.in(CREATORS_TURN, nanoTime));
        return turn.hasPassed() || room.createdAt().isBefore(started)
                ? OptionalLong.of(HistoryRange.firstAfterLoss())
                : OptionalLong.empty();
    }

    /** Frees the memory for rooms that no longer exist. */
    void forgetOthers(List<Room> rooms) {
        unfinished.values().removeIf(Deadline::hasPassed);
        creatorsTurns.keySet().retainAll(rooms.stream().map(Room::roomId).collect(Collectors.toSet()));
    }
}
