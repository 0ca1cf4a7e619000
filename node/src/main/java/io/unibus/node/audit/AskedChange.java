package io.unibus.node.audit;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.UserRole;
import io.unibus.protocol.invitation.InvitationId;
import io.unibus.protocol.invitation.InvitationStatus;
import io.unibus.protocol.invitation.InvitationTerms;
import io.unibus.store.StoreChange;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * A requested change of the store or of the cluster, as the audit log records it. Contains no secret. Immutable.
 *
 * @param what the kind of change: a {@link StoreChange.Kind}, {@code node-removed}, or a word that begins with {@code invitation-}
 * @param details writes the fields that say what is changed
 */
public record AskedChange(String what, Consumer<JsonWriter> details) {
    /** The answer to a request whose change was made. */
    public static final String DONE = "done";

    /** Limits the removed members that are listed: a refused request may name any number. */
    private static final int MAX_REMOVED = 100;

    /** Returns the registration of an invitation. */
    public static AskedChange ofInvitation(InvitationTerms terms) {
        return new AskedChange("invitation-created", json -> {
            terms.room().ifPresent(room -> json.field("room", room.value()));
            json.field("role", terms.role().toString());
            json.field("invitation", terms.id().value());
            terms.handle().ifPresent(handle -> json.field("handle", handle.value()));
            json.field("uses", terms.uses());
            json.field("expires_at", terms.expiresAt());
        });
    }

    /** Returns the use of an invitation by a joiner. */
    public static AskedChange ofRedemption(InvitationTerms terms, Endpoint joiner) {
        return new AskedChange("invitation-redeemed", json -> {
            terms.room().ifPresent(room -> json.field("room", room.value()));
            json.field("endpoint", joiner.nkey());
            json.field("role", terms.role().toString());
            json.field("invitation", terms.id().value());
        });
    }

    /** Returns the end of an invitation, as revoked or void. */
    public static AskedChange ofInvitationEnd(InvitationId id, InvitationStatus status) {
        String what = status == InvitationStatus.VOID ? "invitation-voided" : "invitation-revoked";
        return new AskedChange(what, json -> json.field("invitation", id.value()));
    }

    /** Returns the creation of a room. */
    public static AskedChange ofRoom(RoomId room) {
        return new AskedChange(StoreChange.Kind.ROOM_CREATED.toString(), json -> {
            json.field("room", room.value());
            json.field("epoch", Epoch.FIRST.number());
        });
    }

    /** Returns the deletion of a room. */
    public static AskedChange ofDeletion(RoomId room, boolean byAdmin) {
        return new AskedChange(StoreChange.Kind.ROOM_DELETED.toString(), json -> {
            json.field("room", room.value());
            if (byAdmin) {
                json.field("role", UserRole.ADMIN.toString());
            }
        });
    }

    /** Returns a change of one member of a room. */
    public static AskedChange ofMember(StoreChange.Kind kind, RoomId room, Endpoint endpoint, Optional<String> role) {
        return new AskedChange(kind.toString(), json -> {
            json.field("room", room.value());
            json.field("endpoint", endpoint.nkey());
            role.ifPresent(word -> json.field("role", word));
        });
    }

    /** Returns a rekey of a room. */
    public static AskedChange ofRekey(RoomId room, Epoch epoch, Collection<Endpoint> removed) {
        List<String> listed =
                removed.stream().limit(MAX_REMOVED).map(Endpoint::nkey).toList();
        int more = removed.size() - listed.size();
        return new AskedChange(StoreChange.Kind.ROOM_REKEYED.toString(), json -> {
            json.field("room", room.value());
            json.field("epoch", epoch.number());
            if (!listed.isEmpty()) {
                json.strings("removed", listed);
            }
            if (more > 0) {
                json.field("removed_more", more);
            }
        });
    }

    /** Returns the removal of a node from the cluster. */
    public static AskedChange ofNode(String name) {
        return new AskedChange("node-removed", json -> json.field("removed_node", name));
    }

    /** Returns a change of the allowlist. */
    public static AskedChange ofUser(StoreChange.Kind kind, Endpoint endpoint, Optional<String> role) {
        return new AskedChange(kind.toString(), json -> {
            json.field("endpoint", endpoint.nkey());
            role.ifPresent(word -> json.field("role", word));
        });
    }

    /**
     * Identifies who requested a change, as far as the node knows.
     *
     * @param name an endpoint, or {@code host} for a command on the node's host
     * @param proof how the identity was proven, in one word
     * @param address the address that the request came from; for a command, the user of the host
     */
    public record Asker(String name, String proof, String address) {}

    /**
     * Writes the fields of an {@code asked} line.
     *
     * @param answer {@link #DONE}, or the code of the problem that was answered
     */
    void write(JsonWriter json, Asker requester, String answer, OptionalLong revision) {
        json.field("by", requester.name());
        json.field("proof", requester.proof());
        json.field("from", requester.address());
        json.field("what", what);
        details.accept(json);
        json.field("answer", answer);
        revision.ifPresent(number -> json.field("revision", number));
    }
}
