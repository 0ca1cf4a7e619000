package io.unibus.client.internal.queue.ledger;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.chain.MemberRights;
import java.util.Optional;

/** The members of the room after each link that a batch names. */
public interface MemberRoles {
    Optional<MemberRole> roleOf(Endpoint endpoint, long link);

    /** Returns the rights of a member, or the last ones of a former member. */
    default MemberRights rightsOf(Endpoint endpoint, long link) {
        return MemberRights.ALL;
    }

    /** Returns whether the batches of an endpoint can count. */
    default boolean mayWrite(Endpoint endpoint, long link) {
        return roleOf(endpoint, link).isPresent() && !rightsOf(endpoint, link).equals(MemberRights.READ);
    }
}
