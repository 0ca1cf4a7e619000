package io.unibus.node.control;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomUpkeep;
import io.unibus.store.RoomState;
import io.unibus.store.Store;
import io.unibus.store.errors.StoreUnusableException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds to lists of members and of rooms who is revoked, which a store keeps only with the users. A damaged record adds
 * nothing, so that it does not spoil the lists of others. Used for one request.
 */
public final class RevocationLookup {
    private static final Logger log = LoggerFactory.getLogger(RevocationLookup.class);

    private final Store store;
    private final Map<Endpoint, Boolean> known = new HashMap<>();

    public RevocationLookup(Store store) {
        this.store = store;
    }

    /** Returns the upkeep of a room; empty if it is gone or damaged. */
    public Optional<RoomUpkeep> upkeepOf(RoomId room) {
        return find(room).map(this::upkeepOf);
    }

    public RoomUpkeep upkeepOf(RoomState room) {
        return RoomUpkeep.of(
                room.room(), room.members().values().stream().map(this::mark).toList());
    }

    /** Returns the member, marked if it is revoked. */
    Member mark(Member member) {
        return isRevoked(member.endpoint())
                ? new Member(member.endpoint(), member.role(), member.joinedAt(), true)
                : member;
    }

    /** Returns the entry with the last link of the room and the number of its revoked members, if it has a chain. */
    MemberRoom mark(MemberRoom listed) {
        Optional<RoomState> room = listed.policy().encrypted() ? find(listed.roomId()) : Optional.empty();
        return room.flatMap(state -> state.head()
                        .map(head -> new MemberRoom(
                                listed.roomId(),
                                listed.subject(),
                                listed.epoch(),
                                listed.policy(),
                                listed.role(),
                                listed.joinedAt(),
                                head.number(),
                                countRevoked(state, listed.role()))))
                .orElse(listed);
    }

    private long countRevoked(RoomState room, MemberRole askedBy) {
        return MemberRoom.countsRevoked(askedBy, room.members().size())
                ? room.members().keySet().stream().filter(this::isRevoked).count()
                : 0;
    }

    private Optional<RoomState> find(RoomId room) {
        try {
            return store.findRoom(room);
        } catch (StoreUnusableException e) {
            log.debug("room {} is listed without its chain: {}", room, e.getMessage());
            return Optional.empty();
        }
    }

    private boolean isRevoked(Endpoint endpoint) {
        return known.computeIfAbsent(endpoint, this::readIsRevoked);
    }

    private boolean readIsRevoked(Endpoint endpoint) {
        try {
            return store.findUser(endpoint).filter(user -> !user.isActive()).isPresent();
        } catch (StoreUnusableException e) {
            log.debug("{} is not listed as revoked: {}", endpoint, e.getMessage());
            return false;
        }
    }
}
