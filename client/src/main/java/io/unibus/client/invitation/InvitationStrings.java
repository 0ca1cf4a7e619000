package io.unibus.client.invitation;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.invitation.InvitationId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Makes and uses the invitation strings of one identity. Thread-safe. Not for implementation outside this library.
 *
 * <p>Only the inviter admits joiners to a room, by its own record in the state directory. Every connected client of that
 * directory does so by itself: when it starts, and when a node tells it of a joiner. Refusals are a {@code ProblemException} with
 * the code {@code invitation-unknown}, {@code -expired}, {@code -used}, {@code -revoked}, {@code -void} or {@code -for-users};
 * or {@code -own} for a string to a room that this identity has made.
 */
public interface InvitationStrings {
    /**
     * Makes a string. For owners of its room; for admins if it has none. It adds new users to the allowlist only if this identity
     * is an admin and no user has the name. A rekey that is due is done first, since any later removal voids the string.
     */
    NewInvitation create(InvitationRequest request);

    /** Returns the invitations of this identity, and to an admin those of everybody, in the order of their expiry. */
    List<InvitationInfo> list();

    /**
     * Revokes an invitation; those who were admitted stay. For its inviter and admins. In the inviter's state directory it holds
     * even if the node fails or lies.
     */
    InvitationInfo revoke(InvitationId id);

    /** Admits all who have used a string of this state directory, and returns them. Asks no node if none is open. */
    List<Endpoint> admit();

    /**
     * Admits those who use an invitation, and returns its state as soon as that differs from a known one, or after the limit.
     * Outlasts nodes that are down.
     */
    InvitationInfo awaitChange(InvitationInfo known, Duration limit);

    /**
     * Uses a string for this identity, at the nodes of this client; harmless to repeat. From then on, its room is joined once the
     * inviter has admitted this identity, and refused with any other chain than the inviter's. {@code BusJoiner} does all that for
     * a profile.
     *
     * @return this identity's handle; empty when it is not on the allowlist, or the node has not said
     */
    Optional<Handle> redeem(InvitationString string);

    /**
     * Waits until the inviter of a redeemed string has admitted this identity, and verifies that. Returns false when the limit has
     * passed first, and true at once for a string without a room.
     */
    boolean awaitAdmission(InvitationString string, Duration limit);
}
