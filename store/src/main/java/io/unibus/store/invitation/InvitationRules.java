package io.unibus.store.invitation;

import io.unibus.protocol.UserRole;
import io.unibus.protocol.invitation.InvitationStatus;
import io.unibus.protocol.invitation.InvitationTerms;
import io.unibus.protocol.invitation.Redemption;
import io.unibus.protocol.invitation.RegisteredInvitation;
import io.unibus.store.Outcome;
import java.util.ArrayList;
import java.util.List;

/** The changes of an invitation, as pure functions. Each leaves its own result unchanged. */
public final class InvitationRules {
    private InvitationRules() {}

    /** Returns whether only an admin may give what an invitation gives. */
    public static boolean needsAdmin(InvitationTerms terms) {
        return terms.handle().isPresent() || terms.role() == UserRole.ADMIN;
    }

    /** Counts the use of a joiner, once. Its use stays valid when the invitation expires, but not for a guest, nor when it is ended. */
    public static Outcome<RegisteredInvitation> redeem(RegisteredInvitation invitation, Redemption use) {
        if (invitation.status() == InvitationStatus.REVOKED) {
            return Outcome.refused(InvitationRejections.revoked());
        }
        if (invitation.status() == InvitationStatus.VOID) {
            return Outcome.refused(
                    InvitationRejections.voided("a member was removed or lost a right after it was made"));
        }
        if (invitation.terms().isForGuests() && invitation.isExpired(use.redeemedAt())) {
            return Outcome.refused(
                    InvitationRejections.expired(invitation.terms().expiresAt()));
        }
        if (invitation.isRedeemedBy(use.endpoint())) {
            return Outcome.done(invitation);
        }
        if (invitation.usesLeft() == 0) {
            return Outcome.refused(InvitationRejections.used(invitation.terms().uses()));
        }
        if (invitation.isExpired(use.redeemedAt())) {
            return Outcome.refused(
                    InvitationRejections.expired(invitation.terms().expiresAt()));
        }
        List<Redemption> uses = new ArrayList<>(invitation.redemptions());
        uses.add(use);
        return Outcome.done(with(invitation, invitation.status(), uses));
    }

    /** Ends an invitation. One that has ended keeps its status. */
    static RegisteredInvitation end(RegisteredInvitation invitation, InvitationStatus status) {
        return invitation.status() == InvitationStatus.ACTIVE
                ? with(invitation, status, invitation.redemptions())
                : invitation;
    }

    private static RegisteredInvitation with(
            RegisteredInvitation invitation, InvitationStatus status, List<Redemption> uses) {
        return new RegisteredInvitation(invitation.terms(), invitation.inviter(), status, invitation.createdAt(), uses);
    }
}
