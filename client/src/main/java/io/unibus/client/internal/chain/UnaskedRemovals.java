package io.unibus.client.internal.chain;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * The latest members that rekeys of this client have removed although the program did not name them. A program that revokes a
 * user and then removes it must not fail because its own client was faster. Thread-safe.
 */
public final class UnaskedRemovals {
    private static final int MOST = 10_000;

    private final Set<Map.Entry<RoomId, Endpoint>> removals = new LinkedHashSet<>();

    public synchronized void add(RoomId room, Endpoint member) {
        if (removals.add(Map.entry(room, member)) && removals.size() > MOST) {
            removals.remove(removals.iterator().next());
        }
    }

    public synchronized boolean contains(RoomId room, Endpoint member) {
        return removals.contains(Map.entry(room, member));
    }
}
