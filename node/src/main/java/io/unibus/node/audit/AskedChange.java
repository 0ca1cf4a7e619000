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

/**
 * A requested change of the store or of the cluster, as the audit log records it. Contains no secret. Immutable.
 *
 * @param what the kind of change: a {@link StoreChange.Kind}, {@code node-removed}, or a word that begins with {@code invitation-}
 * @param node the node that is removed
 * @param endpoint the endpoint that is added, removed or revoked
 * @param role the role that the endpoint is given; {@code admin} when an admin deletes a room
 * @param epoch the epoch that a rekey begins
 * @param removed the members that a rekey removes
 * @param terms the terms of an invitation that is registered
 */
public record AskedChange(
        String what,
        Optional<String> node,
        Optional<RoomId> room,
        Optional<Endpoint> endpoint,
        Optional<String> role,
        Optional<Epoch> epoch,
        List<Endpoint> removed,
        Optional<InvitationId> invitation,
        Optional<InvitationTerms> terms) {
    /** The answer to a request whose change was made. */
    public static final String DONE = "done";

    /** Limits the removed members that are listed: a refused request may name any number. */
    private static final int MAX_REMOVED = 100;

    public AskedChange {
        removed = List.copyOf(removed);
    }

    private AskedChange(
            String what,
            Optional<String> node,
            Optional<RoomId> room,
            Optional<Endpoint> endpoint,
            Optional<String> role,
            Optional<Epoch> epoch,
            List<Endpoint> removed) {
        this(what, node, room, endpoint, role, epoch, removed, Optional.empty(), Optional.empty());
    }

    /** Returns the registration of an invitation. */
    public static AskedChange ofInvitation(InvitationTerms terms) {
        return new AskedChange(
                "invitation-created",
                Optional.empty(),
                terms.room(),
                Optional.empty(),
                Optional.of(terms.role().toString()),
                Optional.empty(),
                List.of(),
                Optional.of(terms.id()),
                Optional.of(terms));
    }

    /** Returns the use of an invitation by a joiner. */
    public static AskedChange ofRedemption(InvitationTerms terms, Endpoint joiner) {
        return new AskedChange(
                "invitation-redeemed",
                Optional.empty(),
                terms.room(),
                Optional.of(joiner),
                Optional.of(terms.role().toString()),
                Optional.empty(),
                List.of(),
                Optional.of(terms.id()),
                Optional.empty());
    }

    /** Returns the end of an invitation, as revoked or void. */
    public static AskedChange ofInvitationEnd(InvitationId id, InvitationStatus status) {
        return new AskedChange(
                status == InvitationStatus.VOID ? "invitation-voided" : "invitation-revoked",
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Optional.of(id),
                Optional.empty());
    }

    /** Returns the creation of a room. */
    public static AskedChange ofRoom(RoomId room) {
        return new AskedChange(
                StoreChange.Kind.ROOM_CREATED.toString(),
                Optional.empty(),
                Optional.of(room),
                Optional.empty(),
                Optional.empty(),
                Optional.of(Epoch.FIRST),
                List.of());
    }

    /** Returns the deletion of a room. */
    public static AskedChange ofDeletion(RoomId room, boolean byAdmin) {
        return new AskedChange(
                StoreChange.Kind.ROOM_DELETED.toString(),
                Optional.empty(),
                Optional.of(room),
                Optional.empty(),
                byAdmin ? Optional.of(UserRole.ADMIN.toString()) : Optional.empty(),
                Optional.empty(),
                List.of());
    }

    /** Returns a change of one member of a room. */
    public static AskedChange ofMember(StoreChange.Kind kind, RoomId room, Endpoint endpoint, Optional<String> role) {
        return new AskedChange(
                kind.toString(),
                Optional.empty(),
                Optional.of(room),
                Optional.of(endpoint),
                role,
                Optional.empty(),
                List.of());
    }

    /** Returns a rekey of a room. */
    public static AskedChange ofRekey(RoomId room, Epoch epoch, Collection<Endpoint> removed) {
        return new AskedChange(
                StoreChange.Kind.ROOM_REKEYED.toString(),
                Optional.empty(),
                Optional.of(room),
                Optional.empty(),
                Optional.empty(),
                Optional.of(epoch),
                List.copyOf(removed));
    }

    /** Returns the removal of a node from the cluster. */
    public static AskedChange ofNode(String name) {
        return new AskedChange(
                "node-removed",
                Optional.of(name),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of());
    }

    /** Returns a change of the allowlist. */
    public static AskedChange ofUser(StoreChange.Kind kind, Endpoint endpoint, Optional<String> role) {
        return new AskedChange(
                kind.toString(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(endpoint),
                role,
                Optional.empty(),
                List.of());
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
        node.ifPresent(name -> json.field("removed_node", name));
        room.ifPresent(id -> json.field("room", id.value()));
        endpoint.ifPresent(who -> json.field("endpoint", who.nkey()));
        role.ifPresent(word -> json.field("role", word));
        epoch.ifPresent(number -> json.field("epoch", number.number()));
        invitation.ifPresent(id -> json.field("invitation", id.value()));
        terms.ifPresent(given -> {
            given.handle().ifPresent(handle -> json.field("handle", handle.value()));
            json.field("uses", given.uses());
            json.field("expires_at", given.expiresAt());
        });
        if (!removed.isEmpty()) {
            json.strings(
                    "removed",
                    removed.stream().limit(MAX_REMOVED).map(Endpoint::nkey).toList());
        }
        if (removed.size() > MAX_REMOVED) {
            json.field("removed_more", removed.size() - MAX_REMOVED);
        }
        json.field("answer", answer);
        revision.ifPresent(number -> json.field("revision", number));
    }
}
