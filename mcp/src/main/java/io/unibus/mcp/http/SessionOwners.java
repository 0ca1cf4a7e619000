package io.unibus.mcp.http;

import io.unibus.protocol.Endpoint;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The member to whom the server has given each session. A full table forgets the longest unused session of the member with the
 * most, so nobody can push out the few of another. Thread-safe.
 */
final class SessionOwners {
    private final int capacity;
    private final Map<String, Endpoint> owners = new LinkedHashMap<>();

    SessionOwners(int capacity) {
        this.capacity = capacity;
    }

    /** Notes the owner. An id that the server gives out again is no longer its former owner's. */
    synchronized void bind(String session, Endpoint owner) {
        owners.remove(session);
        owners.put(session, owner);
        if (owners.size() > capacity) {
            Map<Endpoint, Integer> counts = new LinkedHashMap<>();
            owners.values().forEach(member -> counts.merge(member, 1, Integer::sum));
            owners.values()
                    .remove(Collections.max(counts.entrySet(), Map.Entry.comparingByValue())
                            .getKey());
        }
    }

    /** Returns whether the session is the caller's, and if so counts it as used. */
    synchronized boolean admits(String session, Endpoint caller) {
        boolean isOwner = owners.remove(session, caller);
        if (isOwner) {
            owners.put(session, caller);
        }
        return isOwner;
    }

    synchronized void forget(String session) {
        owners.remove(session);
    }
}
