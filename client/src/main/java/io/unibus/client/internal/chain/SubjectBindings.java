package io.unibus.client.internal.chain;

import io.unibus.client.internal.state.ChainPins;
import io.unibus.client.internal.state.DeletedRooms;
import io.unibus.client.internal.state.DocumentFolder;
import io.unibus.client.internal.state.RoomOrigin;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.LinkContent;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Decides which of the verified rooms with one subject that subject means. The word of a node never changes it. Thread-safe. */
public final class SubjectBindings {
    private final ChainPins pins;
    private final DeletedRooms deleted;
    private final DocumentFolder replaced;

    SubjectBindings(ChainPins pins, DeletedRooms deleted, DocumentFolder replaced) {
        this.pins = pins;
        this.deleted = deleted;
        this.replaced = replaced;
    }

    /** Returns the origins of all verified rooms with this subject, including deleted and replaced ones. */
    List<RoomOrigin> origins(Subject subject) {
        List<LinkContent> stored = pins.firstLinks(); // first, since a tombstone is written before its chain is removed
        return Stream.concat(
                        stored.stream()
                                .filter(first -> first.subject().equals(subject))
                                .map(RoomOrigin::of),
                        deleted.origins(subject).stream())
                .distinct()
                .toList();
    }

    /**
     * Returns whether a subject may mean a room: it is new here, or the room is the newest of those that were not replaced, and all
     * of them have one creator. A creator has several after setting up a new bus, for example.
     */
    boolean mayMean(Subject subject, RoomId room) {
        List<RoomOrigin> all = origins(subject);
        List<RoomOrigin> rivals = unreplaced(all);
        return all.isEmpty()
                || (isNewest(room, rivals)
                        && rivals.stream().map(RoomOrigin::author).distinct().count() == 1);
    }

    /** Returns the older rooms that keep a subject from meaning a room; none if they are not the only reason. */
    public List<RoomId> olderRivals(Subject subject, RoomId room) {
        List<RoomOrigin> rivals = unreplaced(origins(subject));
        return mayMean(subject, room) || !isNewest(room, rivals)
                ? List.of()
                : rivals.stream()
                        .map(RoomOrigin::room)
                        .filter(other -> !other.equals(room))
                        .toList();
    }

    /** Makes the subject of a verified room mean that room. A crash on the way leaves it ambiguous. */
    public void bind(Subject subject, RoomId room) {
        replaced.change(room.value(), before -> Optional.empty());
        byte[] successor = (room + "\n").getBytes(StandardCharsets.US_ASCII);
        unreplaced(origins(subject)).stream()
                .filter(other -> !other.room().equals(room))
                .forEach(other -> replaced.change(other.room().value(), before -> Optional.of(successor)));
    }

    private List<RoomOrigin> unreplaced(List<RoomOrigin> origins) {
        Set<String> ids = replaced.readAll().keySet();
        return origins.stream()
                .filter(origin -> !ids.contains(origin.room().value()))
                .toList();
    }

    private static boolean isNewest(RoomId room, List<RoomOrigin> origins) {
        return origins.stream()
                .max(Comparator.comparing(RoomOrigin::time))
                .filter(newest -> newest.room().equals(room))
                .isPresent();
    }
}
