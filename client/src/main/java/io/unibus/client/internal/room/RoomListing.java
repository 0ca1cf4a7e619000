package io.unibus.client.internal.room;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.internal.http.ControlPlane;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.RoomHint;
import io.unibus.protocol.RoomId;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Reads the node's list of a client's rooms. A short list is always read whole. Of a long one, only the rooms that have
 * changed are read, unless nobody has said which they are. Thread-safe.
 */
final class RoomListing {
    /** The length up to which a list is short. */
    static final int FEW_ROOMS = 32;

    /** The number of changed rooms above which the whole list takes fewer requests. */
    private static final int MAX_CHANGED = 10 * RoomHint.MAX_ROOMS;

    private final ControlPlane control;
    private final Endpoint self;

    private volatile boolean isLong;

    @GuardedBy("this")
    private final Set<RoomId> changed = new HashSet<>();

    @GuardedBy("this")
    private boolean anyChanged;

    /**
     * The list, or a part of it.
     *
     * @param covers returns whether a room would be among the entries if the client were a member of it
     */
    record Part(List<MemberRoom> entries, Predicate<RoomId> covers) {}

    RoomListing(ControlPlane control, Endpoint self) {
        this.control = control;
        this.self = self;
    }

    /** Returns whether the list was long when it was last read whole. */
    boolean isLong() {
        return isLong;
    }

    synchronized void anyChanged() {
        anyChanged = true;
    }

    synchronized void changed(Collection<RoomId> rooms) {
        if (!anyChanged) {
            changed.addAll(rooms);
            anyChanged = changed.size() > MAX_CHANGED;
        }
    }

    Part readAll() {
        List<MemberRoom> entries = control.roomsOf(self);
        isLong = entries.size() > FEW_ROOMS;
        return new Part(entries, room -> true);
    }

    /** Reads what has changed since the last call. A caller that fails to handle it calls {@link #anyChanged()}. */
    Part readChanged() {
        return takeChanged().map(this::read).orElseGet(this::readAll);
    }

    /** Returns the entry of one room; empty if the client is no member of it. */
    Optional<MemberRoom> find(RoomId room) {
        return read(Set.of(room)).entries().stream()
                .filter(entry -> entry.roomId().equals(room))
                .findFirst();
    }

    private Part read(Set<RoomId> rooms) {
        return isLong ? new Part(control.roomsOf(self, rooms), rooms::contains) : readAll();
    }

    private synchronized Optional<Set<RoomId>> takeChanged() {
        Optional<Set<RoomId>> taken = anyChanged ? Optional.empty() : Optional.of(Set.copyOf(changed));
        changed.clear();
        anyChanged = false;
        return taken;
    }
}
