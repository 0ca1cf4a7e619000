package io.unibus.client;

import io.unibus.client.internal.state.PositionStore;
import io.unibus.client.internal.state.RoomMarks;
import io.unibus.client.internal.state.RoomMemory;
import io.unibus.client.internal.state.TransientRoomMemory;
import io.unibus.protocol.RoomId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The memory of rooms that a peer keeps from one run to the next, as a state directory does. */
final class SimulatedDisk implements RoomMemory {
    private final RoomMemory memory = new TransientRoomMemory();
    private final Map<RoomId, RoomMarks> marks = new HashMap<>();

    @Override
    public Set<RoomId> joined() {
        return memory.joined();
    }

    @Override
    public void join(RoomId room) {
        memory.join(room);
    }

    @Override
    public void leave(RoomId room) {
        memory.leave(room);
    }

    @Override
    public Optional<RoomMarks> marks(RoomId room) {
        return Optional.ofNullable(marks.get(room));
    }

    @Override
    public void saveMarks(RoomId room, RoomMarks received) {
        marks.put(room, received);
    }

    @Override
    public PositionStore positions(RoomId room, String name) {
        return memory.positions(room, name);
    }

    @Override
    public void forget(Set<RoomId> deleted) {
        memory.forget(deleted);
        marks.keySet().removeAll(deleted);
    }
}
