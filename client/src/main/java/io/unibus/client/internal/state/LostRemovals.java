package io.unibus.client.internal.state;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.RightsTable;
import java.util.Optional;
import java.util.Set;

/**
 * The members of a room whose removal this client verified, in links that the node has lost since.
 *
 * @param lastCommonLink the number of the last link that was not lost
 * @param limits the table of rights of the last lost link, until this owner has repeated it
 */
public record LostRemovals(Set<Endpoint> members, long lastCommonLink, Optional<RightsTable> limits) {
    public static final LostRemovals NONE = new LostRemovals(Set.of(), 0);

    public LostRemovals {
        members = Set.copyOf(members);
    }

    public LostRemovals(Set<Endpoint> members, long lastCommonLink) {
        this(members, lastCommonLink, Optional.empty());
    }

    public boolean isEmpty() {
        return members.isEmpty() && limits.isEmpty();
    }
}
