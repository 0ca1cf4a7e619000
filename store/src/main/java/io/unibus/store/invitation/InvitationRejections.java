package io.unibus.store.invitation;

import io.unibus.protocol.Endpoint;
import io.unibus.store.Rejection;
import io.unibus.store.RejectionCode;
import java.time.Instant;

/** The refusals that concern invitations, in words for whoever gets them. */
public final class InvitationRejections {
    private static final String ASK = "; ask for a new invitation.";

    private InvitationRejections() {}

    /** Returns the refusal for an invitation that does not exist, and for a caller who may not know that it does. */
    public static Rejection unknown() {
        return new Rejection.OfInvitation(
                RejectionCode.INVITATION_UNKNOWN,
                "This bus knows no such invitation: it is of another bus, of another inviter, or ended long ago.");
    }

    static Rejection exists() {
        return new Rejection.OfInvitation(
                RejectionCode.INVITATION_EXISTS, "Another invitation has this key; make a new key for each one.");
    }

    static Rejection expired(Instant at) {
        return new Rejection.OfInvitation(RejectionCode.INVITATION_EXPIRED, "The invitation expired at " + at + ASK);
    }

    static Rejection used(int uses) {
        return new Rejection.OfInvitation(
                RejectionCode.INVITATION_USED,
                uses == 1
                        ? "The invitation was used by another identity. If that was not you, tell the inviter" + ASK
                        : "All " + uses + " uses of the invitation are taken" + ASK);
    }

    static Rejection revoked() {
        return new Rejection.OfInvitation(RejectionCode.INVITATION_REVOKED, "The invitation was revoked" + ASK);
    }

    /** Returns the refusal for an invitation that nobody has revoked, with the clause that says why it is void. */
    public static Rejection voided(String reason) {
        return new Rejection.OfInvitation(RejectionCode.INVITATION_VOID, "The invitation is void: " + reason + ASK);
    }

    /** Returns the refusal for a joiner who would not be served, since the invitation adds no user. */
    public static Rejection forUsers(Endpoint joiner) {
        return new Rejection.OfInvitation(
                RejectionCode.INVITATION_FOR_USERS,
                "The invitation is only for users of this bus, and " + joiner + " is none. Use it with the identity"
                        + " that you have there, or first get an admin's invitation; no use was spent.");
    }

    /** Returns the refusal for a joiner whose membership would not end, since it is a user already. */
    public static Rejection forGuests() {
        return new Rejection.OfInvitation(
                RejectionCode.INVITATION_FOR_GUESTS,
                "The invitation is for a guest with an end date, and you are a user of this bus already. Join with a new profile, as with --profile NAME; no use was spent.");
    }

    static Rejection tooMany(int limit) {
        return new Rejection.OfInvitation(
                RejectionCode.USER_LIMIT,
                "You have " + limit + " invitations that are neither expired nor revoked, which is the limit: revoke"
                        + " some.");
    }

    /** Returns the refusal for an address that has named too many unknown invitations. */
    public static Rejection tooManyGuesses() {
        return new Rejection.OfInvitation(
                RejectionCode.TOO_MANY_REQUESTS,
                "Too many invitations from this address were unknown to this bus, and so is this one: wait a minute.");
    }
}
