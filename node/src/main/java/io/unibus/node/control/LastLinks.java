package io.unibus.node.control;

import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.ChainHead;
import io.unibus.protocol.chain.RoomLink;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Caches the last link of the rooms that were changed most recently, which spares the next change a read of the store. A link
 * is found only by its hash, so one that was never committed or was followed by another does no harm. Thread-safe.
 */
final class LastLinks {
    private static final int MAX_ROOMS = 256;
    /** Most links have 400 bytes; one that removes thousands of members is not worth its memory. */
    private static final int MAX_ACTIONS = 16;

    /** The links, least recently used first. */
    private final Map<RoomId, RoomLink> links = new LinkedHashMap<>(16, 0.75f, true);

    synchronized Optional<RoomLink> find(RoomId room, ChainHead head) {
        return Optional.ofNullable(links.get(room)).filter(link -> link.place().equals(head));
    }

    synchronized void put(RoomLink link) {
        if (link.content().actions().size() <= MAX_ACTIONS) {
            links.put(link.content().room(), link);
        }
        if (links.size() > MAX_ROOMS) {
            links.remove(links.keySet().iterator().next());
        }
    }
}
