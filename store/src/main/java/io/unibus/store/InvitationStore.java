package io.unibus.store;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.invitation.InvitationId;
import io.unibus.protocol.invitation.RegisteredInvitation;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Stores invitations, with the guarantees of {@link Store}. It knows none of their rules. */
public interface InvitationStore {
    Optional<RegisteredInvitation> findInvitation(InvitationId id);

    /** Returns an invitation with every write that returned before this call, through whichever store. */
    Optional<RegisteredInvitation> findLatestInvitation(InvitationId id);

    /**
     * Returns a page of invitations, ordered by id.
     *
     * @param inviter empty for those of everybody
     */
    List<RegisteredInvitation> invitations(Optional<Endpoint> inviter, PageRequest<InvitationId> page);

    /** Returns at most {@code limit} invitations that expired before a time. */
    List<InvitationId> invitationsExpiredBefore(Instant time, int limit);

    /**
     * Adds or replaces an invitation by a decision on its latest state. No other write comes between the state and its
     * replacement, and a refusal never rests on a stale state.
     *
     * @param decision may be called several times, and must not block. Given its own result, it must return that
     */
    Outcome<RegisteredInvitation> changeInvitation(
            InvitationId id, Function<Optional<RegisteredInvitation>, Outcome<RegisteredInvitation>> decision);

    /** Removes an invitation. May leave one that is changed at the same time. */
    void removeInvitation(InvitationId id);
}
