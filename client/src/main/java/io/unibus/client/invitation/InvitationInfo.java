package io.unibus.client.invitation;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.invitation.InvitationId;
import io.unibus.protocol.invitation.InvitationTerms;
import java.util.List;
import java.util.Optional;

/**
 * The state of an invitation, without its secret. Where this client has the inviter's record, that counts, and not the node's.
 *
 * @param terms without a handle, the invitation adds nobody to the allowlist, and so is for those who are users already
 * @param name that of joiners in the room, or else their handle; empty if neither is known here
 * @param joined the endpoints that were admitted; by the node's word, those that have used it
 */
public record InvitationInfo(InvitationTerms terms, Optional<String> name, State state, List<Endpoint> joined) {
    /** The states of an invitation. Only an open one admits anybody, and none becomes open again. */
    public enum State {
        OPEN,
        USED,
        EXPIRED,
        REVOKED,
        /** A member was removed since it was made, a joiner has lost a right that it gives, or the inviter may no longer invite. */
        VOID
    }

    public InvitationInfo {
        joined = List.copyOf(joined);
    }

    /** Returns the name of the invitation. */
    public InvitationId id() {
        return terms.id();
    }
}
