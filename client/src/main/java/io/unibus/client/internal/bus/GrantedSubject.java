package io.unibus.client.internal.bus;

import io.unibus.protocol.RoomId;
import java.util.Optional;

/** A subject that a {@link BusSession} keeps subscribed on every link. Its methods must not block. */
public interface GrantedSubject {
    /** Returns the subject to subscribe to. */
    String subject();

    /** Returns the room whose grant it needs, which the session then asks for. */
    default Optional<RoomId> room() {
        return Optional.empty();
    }

    /** Handles a message, on the thread that reads from the link. */
    void arrived(BusMessage message);

    /** Handles that the server of a link has accepted the subscription. */
    void granted(BusLink link);

    /** Returns whether it publishes on a subject, so that a denial of that subject concerns it. */
    default boolean publishesOn(String other) {
        return false;
    }

    /** Handles a denial. {@link #granted} follows once the server has changed its mind. */
    default void denied() {}

    /** Handles the loss of the link, before any message of the next one arrives. */
    default void disconnected() {}
}
