package io.unibus.cluster;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.chain.ChainHead;
import io.unibus.protocol.chain.RoomLink;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The rooms as a store or a node shows them, for comparison with what they must be. Thread-safe. */
public interface RoomView {
    /**
     * Returns a room; empty when it does not exist.
     *
     * @param candidates endpoints of which at least one is a member if the room exists
     */
    Optional<Found> room(RoomId id, Collection<Endpoint> candidates);

    /**
     * Returns the sealed key of an endpoint in an epoch; empty when there is none. Call it only for endpoints whose
     * keys the view shows: see {@link #showsKeysOf}.
     */
    Optional<SealedKey> key(RoomId id, long epoch, Endpoint endpoint);

    boolean showsKeysOf(Found room, Endpoint endpoint);

    /** Returns all links of a room's chain. Call it only for rooms that exist. */
    List<RoomLink> links(RoomId id);

    /** Returns the rooms of which an endpoint is a member. */
    Set<RoomId> roomsOf(Endpoint endpoint);

    /** @param head the head of the chain as the store has it; empty where that is not shown */
    record Found(long epoch, boolean rekeyRequired, SortedMap<Endpoint, MemberRole> roles, Optional<ChainHead> head) {
        public Found {
            roles = Collections.unmodifiableSortedMap(new TreeMap<>(roles));
        }

        Set<Endpoint> members() {
            return roles.keySet();
        }
    }
}
