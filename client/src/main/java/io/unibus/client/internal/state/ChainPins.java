package io.unibus.client.internal.state;

import io.unibus.client.RoomForkedException;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.LinkContent;
import io.unibus.protocol.chain.RoomLink;
import java.util.List;
import java.util.Optional;

/**
 * Stores the chains that an identity has verified, to compare what nodes show later with them. Thread-safe; rooms
 * do not wait for each other.
 */
public interface ChainPins {
    /** Returns the verified part of a room's chain. */
    Optional<PinnedChain> find(RoomId room);

    /**
     * Stores links that were verified to follow stored ones, and the chain after them. Skips those that another thread or
     * process has stored meanwhile.
     *
     * @param links at least one, the last of them that of {@code after}
     * @throws RoomForkedException when other links were stored in their place
     */
    void append(List<RoomLink> links, PinnedChain after);

    /** Replaces the chain of a room. */
    void replace(List<RoomLink> links, PinnedChain chain);

    /** Returns the removals that the rollbacks of a room have lost, whether or not an owner has repeated them since. */
    LostRemovals lostRemovals(RoomId room);

    /** Replaces the lost removals of a room. */
    void saveLostRemovals(RoomId room, LostRemovals lost);

    /** Returns the rooms that have a chain, even a damaged one. */
    List<RoomId> rooms();

    /** Returns the first links of all rooms. */
    List<LinkContent> firstLinks();

    /** Returns the stored links of a room from a number on. */
    List<RoomLink> links(RoomId room, long from);

    /** Drops what is only cached of a room's chain. */
    default void unload(RoomId room) {}

    /** Removes the chain of a room and its lost removals. Only {@link DeletedRooms} may call it. */
    void forget(RoomId room);
}
