package io.unibus.client.internal.invitation;

import io.unibus.client.invitation.InvitationInfo;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.invitation.InvitationStatus;
import io.unibus.protocol.invitation.InvitationTerms;
import io.unibus.protocol.invitation.Redemption;
import io.unibus.protocol.invitation.RegisteredInvitation;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Tells the state of an invitation from its status, its uses and the time. */
public final class InvitationStates {
    private InvitationStates() {}

    /** Returns the state by the word of a node. */
    public static InvitationInfo info(RegisteredInvitation registered, Instant now) {
        return info(
                registered.terms(),
                registered.terms().handle().map(Handle::value),
                registered.status(),
                registered.redemptions().stream().map(Redemption::endpoint).toList(),
                now);
    }

    static InvitationInfo info(
            InvitationTerms terms, Optional<String> name, InvitationStatus status, List<Endpoint> joined, Instant now) {
        InvitationInfo.State state = switch (status) {
            case REVOKED -> InvitationInfo.State.REVOKED;
            case VOID -> InvitationInfo.State.VOID;
            case ACTIVE -> {
                if (joined.size() >= terms.uses()) {
                    yield InvitationInfo.State.USED;
                }
                yield now.isBefore(terms.expiresAt()) ? InvitationInfo.State.OPEN : InvitationInfo.State.EXPIRED;
            }
        };
        return new InvitationInfo(terms, name, state, joined);
    }
}
