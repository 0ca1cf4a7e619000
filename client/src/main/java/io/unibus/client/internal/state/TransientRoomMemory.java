package io.unibus.client.internal.state;

import io.unibus.protocol.RoomId;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Stores the memory of rooms in this process only. */
public final class TransientRoomMemory implements RoomMemory {
    private final Set<RoomId> rooms = ConcurrentHashMap.newKeySet();
    private final Map<String, MessagePosition> positions = new ConcurrentHashMap<>();
    private final Map<String, RoomMarks> marks = new ConcurrentHashMap<>();
    private final Map<String, byte[]> anchors = new ConcurrentHashMap<>();

    @Override
    public Set<RoomId> joined() {
        return Set.copyOf(rooms);
    }

    @Override
    public void join(RoomId room) {
        rooms.add(room);
    }

    @Override
    public void leave(RoomId room) {
        rooms.remove(room);
    }

    @Override
    public Optional<RoomMarks> marks(RoomId room) {
        return Optional.empty();
    }

    @Override
    public void saveMarks(RoomId room, RoomMarks marks) {}

    @Override
    public PositionStore positions(RoomId room, String name) {
        String reader = room + "." + name;
        return new PositionStore() {
            @Override
            public Optional<MessagePosition> read() {
                return Optional.ofNullable(positions.get(reader));
            }

            @Override
            public void write(MessagePosition position) {
                positions.put(reader, position);
            }

            @Override
            public Optional<RoomMarks> marks() {
                return Optional.ofNullable(marks.get(reader));
            }

            @Override
            public void writeMarks(RoomMarks received) {
                marks.put(reader, received);
            }

            @Override
            public Optional<byte[]> anchor() {
                return Optional.ofNullable(anchors.get(reader))
                        .filter(anchor -> anchor.length > 0)
                        .map(byte[]::clone);
            }

            @Override
            public void writeAnchor(byte[] anchor) {
                anchors.put(reader, anchor.clone());
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void forget(Set<RoomId> deleted) {
        rooms.removeAll(deleted);
        Stream.of(positions, marks, anchors)
                .forEach(byReader -> byReader.keySet().removeIf(FileRoomMemory.isNamedAfter(deleted)));
    }
}
