package io.unibus.client;

import io.unibus.protocol.RoomId;
import io.unibus.protocol.Subject;
import java.util.Collection;
import java.util.stream.Collectors;

/**
 * Thrown when a name can mean two rooms: the node names another room for a subject than the one that this identity has
 * verified, or the id of one is the subject of another. Nothing was sent.
 */
public final class AmbiguousRoomException extends ClientException {
    private static final long serialVersionUID = 1L;

    public AmbiguousRoomException(RoomId id, Subject subject, RoomId other) {
        super(id + " is the id of one room and the subject of another. For the first, give its subject, " + subject
                + "; for the second, its id, " + other + ".");
    }

    public AmbiguousRoomException(Subject subject, RoomId named, Collection<RoomId> known) {
        super("The node says that " + subject + " is room " + named + ", but "
                + known.stream()
                        .filter(room -> !room.equals(named))
                        .map(RoomId::value)
                        .collect(Collectors.joining(", "))
                + " was verified here under that subject. Give the id of the room that you mean; `unibus room verify ID` shows"
                + " who is in it. With --use-subject, the subject means that room from then on.");
    }
}
