package io.unibus.client.internal.state;

import io.unibus.client.RoomForkedException;
import io.unibus.client.StateDirectoryException;
import io.unibus.protocol.chain.RoomLink;
import java.util.List;

/** Compares verified links with those that were stored while they were fetched. */
final class ChainOverlap {
    private ChainOverlap() {}

    /**
     * Returns the links that are not stored yet.
     *
     * @param verified at least one, in order
     * @param stored the stored links from the one before the first of them on
     * @throws RoomForkedException when the two belong to different chains
     * @throws StateDirectoryException when the link that they follow is not stored any more
     */
    static List<RoomLink> unstored(List<RoomLink> verified, List<RoomLink> stored) {
        RoomLink first = verified.get(0);
        List<RoomLink> overlap = stored;
        if (first.number() > 1) {
            if (stored.isEmpty()) {
                throw new StateDirectoryException("the chain of room "
                        + first.content().room() + " was replaced while its new links were fetched: try again");
            }
            if (!first.content().previous().equals(stored.get(0).hash())) {
                throw new RoomForkedException(stored.get(0), first);
            }
            overlap = stored.subList(1, stored.size());
        }
        int common = Math.min(overlap.size(), verified.size());
        for (int i = 0; i < common; i++) {
            if (!overlap.get(i).equals(verified.get(i))) {
                throw new RoomForkedException(overlap.get(i), verified.get(i));
            }
        }
        return verified.subList(common, verified.size());
    }
}
