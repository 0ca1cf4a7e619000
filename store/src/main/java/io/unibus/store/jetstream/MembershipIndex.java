package io.unibus.store.jetstream;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import io.unibus.store.PageRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** An index of rooms by member, which also holds the one shared instance of each member's endpoint. Not thread-safe. */
final class MembershipIndex {
    private final Map<Endpoint, MemberRooms> byMember = new HashMap<>();

    /** @param rooms in ascending order; a list takes a tenth of the memory of a tree */
    private record MemberRooms(Endpoint endpoint, List<RoomId> rooms) {}

    /** Returns the shared instance of an endpoint; the given one if it is in no room. */
    Endpoint intern(Endpoint endpoint) {
        MemberRooms found = byMember.get(endpoint);
        return found == null ? endpoint : found.endpoint();
    }

    /** Adds a membership that is not in the index. */
    void add(Endpoint endpoint, RoomId room) {
        List<RoomId> rooms = byMember.computeIfAbsent(endpoint, key -> new MemberRooms(key, new ArrayList<>(1)))
                .rooms();
        rooms.add(positionAfter(rooms, room), room);
    }

    /** Removes a membership that is in the index. */
    void remove(Endpoint endpoint, RoomId room) {
        List<RoomId> rooms = roomsOf(endpoint);
        rooms.remove(Collections.binarySearch(rooms, room));
        if (rooms.isEmpty()) {
            byMember.remove(endpoint);
        }
    }

    /** Returns a page of the rooms of an endpoint. Consume it before the index changes. */
    Stream<RoomId> page(Endpoint endpoint, PageRequest<RoomId> page) {
        List<RoomId> rooms = roomsOf(endpoint);
        int begin = page.after().map(room -> positionAfter(rooms, room)).orElse(0);
        return rooms.subList(begin, rooms.size()).stream().limit(page.limit());
    }

    int count(Endpoint endpoint) {
        return roomsOf(endpoint).size();
    }

    void clear() {
        byMember.clear();
    }

    private List<RoomId> roomsOf(Endpoint endpoint) {
        MemberRooms found = byMember.get(endpoint);
        return found == null ? List.of() : found.rooms();
    }

    private static int positionAfter(List<RoomId> rooms, RoomId room) {
        int position = Collections.binarySearch(rooms, room);
        return position < 0 ? -position - 1 : position + 1;
    }
}
