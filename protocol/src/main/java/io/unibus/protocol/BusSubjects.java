package io.unibus.protocol;

import java.util.Optional;

/**
 * The subjects on which a member of a room publishes and subscribes. Each holds the room id as one token. No
 * {@link Subject} of a room begins with an underscore or a dollar sign, so these subjects never collide with a room's
 * own.
 */
public final class BusSubjects {
    /** Matches the messages published in all rooms with history. */
    public static final String ALL_WRITTEN = "_W.>";
    /** Matches the messages that the histories of all rooms have stored. */
    public static final String ALL_LOGGED = "_L.>";
    /** Matches the requests of all endpoints for further rooms. */
    public static final String ALL_GRANT_REQUESTS = "_G.*";
    /** Matches the inboxes of all endpoints, to which replies are published. */
    public static final String ALL_INBOXES = "_INBOX.>";

    private static final String STREAM_PREFIX = "ROOM_";

    private BusSubjects() {}

    /** Returns where a member publishes: the room's subject or, with history, {@code _W.<room>}. */
    public static String published(RoomId room, Subject subject, RoomPolicy policy) {
        return policy.history().isPresent() ? written(room) : subject.value();
    }

    /**
     * Returns where a member hears what was published: the room's subject or, with history, {@code _L.<room>}. Messages
     * there were stored by a quorum and carry their stream sequence in the header {@code Nats-Sequence}.
     */
    public static String heard(RoomId room, Subject subject, RoomPolicy policy) {
        return policy.history().isPresent() ? logged(room) : subject.value();
    }

    /** Returns {@code _W.<room>}, the subject that the stream of the room's history captures. */
    public static String written(RoomId room) {
        return "_W." + room.value();
    }

    /**
     * Returns {@code _L.<room>}, to which the stream of the room's history republishes each message that it has stored.
     */
    public static String logged(RoomId room) {
        return "_L." + room.value();
    }

    /** Returns the room of {@code _W.<room>} or {@code _L.<room>}; empty for any other text. */
    public static Optional<RoomId> roomOfHistorySubject(String subject) {
        try {
            return subject.startsWith("_W.") || subject.startsWith("_L.")
                    ? Optional.of(new RoomId(subject.substring("_W.".length())))
                    : Optional.empty();
        } catch (MalformedException e) {
            return Optional.empty();
        }
    }

    /** Returns {@code _R.<room>.>}, on which members of a room send each other requests. */
    public static String requests(RoomId room) {
        return "_R." + room.value() + ".>";
    }

    /** Returns {@code _N.<endpoint>}: an empty message there says that a room of this endpoint has changed. */
    public static String hints(Endpoint endpoint) {
        return "_N." + endpoint.nkey();
    }

    /** Returns {@code _G.<endpoint>}, on which an endpoint publishes each {@link GrantRequest}. */
    public static String grantRequests(Endpoint endpoint) {
        return "_G." + endpoint.nkey();
    }

    /** Returns {@code _INBOX.<endpoint>}, the prefix of the subjects on which an endpoint receives replies. */
    public static String inbox(Endpoint endpoint) {
        return "_INBOX." + endpoint.nkey();
    }

    /** Returns {@code _INBOX.<endpoint>.<room>.<instance>}, on which one run of a client receives its calls in a room. */
    public static String inbox(Endpoint endpoint, RoomId room, String instance) {
        return inbox(endpoint) + "." + room.value() + "." + instance;
    }

    /** Returns {@code _R.<room>.all}, on which the instances in a room announce themselves. */
    public static String announcements(RoomId room) {
        return "_R." + room.value() + ".all";
    }

    /** Returns {@code ROOM_<room>}, the name of the stream that stores the room's history. */
    public static String historyStream(RoomId room) {
        return STREAM_PREFIX + room.value();
    }

    /** Returns the room whose history a stream stores; empty when it is another stream. */
    public static Optional<RoomId> roomOfHistory(String stream) {
        return stream.startsWith(STREAM_PREFIX)
                ? Optional.of(new RoomId(stream.substring(STREAM_PREFIX.length())))
                : Optional.empty();
    }
}
