package io.unibus.client.internal.chain;

import io.unibus.client.StateDirectoryException;
import io.unibus.client.internal.state.DocumentFolder;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.Subject;
import io.unibus.protocol.invitation.InvitationId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The promises of the invitation strings that were used, until a chain has kept them. Thread-safe. */
public final class AwaitedChains {
    private final DocumentFolder folder;

    public AwaitedChains(DocumentFolder folder) {
        this.folder = folder;
    }

    public void add(InvitationId invitation, AwaitedChain promise) {
        folder.change(invitation.value(), before -> Optional.of(JsonWriter.object(promise::writeFields)));
    }

    public void remove(InvitationId invitation) {
        remove(invitation.value());
    }

    private void remove(String name) {
        folder.change(name, before -> Optional.empty());
    }

    /** Forgets the promises about a room whose chain has kept one, and about earlier rooms of its subject. */
    void settle(AwaitedChain kept) {
        all().forEach((name, promise) -> {
            if (promise.room().equals(kept.room()) || promise.subject().equals(kept.subject())) {
                remove(name);
            }
        });
    }

    public List<AwaitedChain> of(RoomId room) {
        return all().values().stream().filter(it -> it.room().equals(room)).toList();
    }

    List<RoomId> roomsOf(Subject subject) {
        return all().values().stream()
                .filter(it -> it.subject().equals(subject))
                .map(AwaitedChain::room)
                .toList();
    }

    /** Returns whether a room of this id or subject is awaited. */
    boolean has(String name) {
        return all().values().stream()
                .anyMatch(it ->
                        it.room().value().equals(name) || it.subject().value().equals(name));
    }

    private Map<String, AwaitedChain> all() {
        Map<String, AwaitedChain> all = new TreeMap<>();
        folder.readAll().forEach((name, content) -> {
            try {
                all.put(name, AwaitedChain.fromJson(JsonObject.parse(content)));
            } catch (IllegalArgumentException e) {
                throw new StateDirectoryException(
                        folder.placeOf(name) + " is damaged (" + e.getMessage()
                                + "): remove it, and run `unibus join` with the string again",
                        e);
            }
        });
        return all;
    }
}
