package io.unibus.cluster;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.chain.LinkAction;
import io.unibus.protocol.chain.RoomLink;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A change of an encrypted room that a client asked for. {@link LinkMaker} makes them.
 *
 * @param link the link that says what it changes
 * @param keys the sealed keys that it gives to members
 * @param outcome the outcome as far as the client knows it
 * @param answer the answer with which it was refused; empty when it was not
 */
public record RoomChange(RoomLink link, Map<Endpoint, SealedKey> keys, Outcome outcome, String answer) {

    enum Kind {
        CREATE,
        INVITE,
        REMOVE,
        REKEY
    }

    enum Outcome {
        ACKNOWLEDGED,
        /** The answer did not come, and it has happened whole or not at all. */
        UNANSWERED,
        /** A node said that it was not done, and it has not happened at all. */
        REFUSED
    }

    public RoomChange {
        keys = Map.copyOf(keys);
    }

    /** Returns a change that was acknowledged. */
    static RoomChange of(RoomLink link, Map<Endpoint, SealedKey> keys) {
        return new RoomChange(link, keys, Outcome.ACKNOWLEDGED, "");
    }

    RoomChange unanswered() {
        return new RoomChange(link, keys, Outcome.UNANSWERED, "");
    }

    /** Returns this change as one that was refused with {@code said}, like {@code 409 epoch-conflict}. */
    RoomChange refused(String said) {
        return new RoomChange(link, keys, Outcome.REFUSED, said);
    }

    Kind kind() {
        if (link.number() == 1) {
            return Kind.CREATE;
        }
        if (!joining().isEmpty()) {
            return Kind.INVITE;
        }
        return keys.isEmpty() ? Kind.REMOVE : Kind.REKEY;
    }

    /** Returns the epoch in which it was made; for a rekey the new one. */
    long epoch() {
        return link.content().epoch().number();
    }

    Set<Endpoint> joining() {
        return endpoints(LinkAction.Add.class);
    }

    Set<Endpoint> leaving() {
        return endpoints(LinkAction.Remove.class);
    }

    private Set<Endpoint> endpoints(Class<? extends LinkAction> kind) {
        return link.content().actions().stream()
                .filter(kind::isInstance)
                .map(LinkAction::endpoint)
                .collect(Collectors.toSet());
    }

    boolean acknowledged() {
        return outcome == Outcome.ACKNOWLEDGED;
    }

    boolean isRefused() {
        return outcome == Outcome.REFUSED;
    }

    boolean gives(Endpoint endpoint, SealedKey key) {
        return Optional.ofNullable(keys.get(endpoint)).filter(key::equals).isPresent();
    }

    boolean beginsEpoch() {
        return kind() == Kind.CREATE || kind() == Kind.REKEY;
    }
}
