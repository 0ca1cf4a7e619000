package io.unibus.client.internal.invitation;

import io.unibus.protocol.User;
import io.unibus.protocol.invitation.InvitationId;
import io.unibus.protocol.invitation.InvitationProof;
import io.unibus.protocol.invitation.InvitationStatus;
import io.unibus.protocol.invitation.InvitationTerms;
import io.unibus.protocol.invitation.RedeemAnswer;
import io.unibus.protocol.invitation.RegisteredInvitation;
import java.util.List;

/** The routes of invitations. All are harmless to repeat. Thread-safe. */
public interface InvitationRoutes {
    RegisteredInvitation register(InvitationTerms terms);

    List<RegisteredInvitation> list();

    RegisteredInvitation find(InvitationId id);

    /** Revokes or voids an invitation. */
    RegisteredInvitation end(InvitationId id, InvitationStatus status);

    RedeemAnswer redeem(InvitationId id, InvitationProof proof);

    /** Returns the entry of this identity in the allowlist. */
    User ownUser();
}
