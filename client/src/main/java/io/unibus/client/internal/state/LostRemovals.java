package io.unibus.client.internal.state;

import io.unibus.protocol.Endpoint;
import java.util.Set;

/**
 * The members of a room whose removal this client verified, in links that the node has lost since.
 *
 * @param lastCommonLink the number of the last link that was not lost
 */
public record LostRemovals(Set<Endpoint> members, long lastCommonLink) {
    public static final LostRemovals NONE = new LostRemovals(Set.of(), 0);

    public LostRemovals {
        members = Set.copyOf(members);
    }
}
