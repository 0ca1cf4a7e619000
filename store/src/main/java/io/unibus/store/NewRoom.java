package io.unibus.store;

import io.unibus.protocol.CreateRoomRequest;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.RightsTable;
import io.unibus.protocol.chain.RoomLink;
import java.time.Instant;
import java.util.Collections;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A room to be created, which the rules allow. Its creator is the owner and the first member.
 *
 * @param keys in an encrypted room the creator's key of epoch 1, otherwise empty
 * @param link the first link of the room's chain, committed with the room; empty in a room without a chain
 * @param shard see {@link RoomState#shard}
 */
public record NewRoom(
        Room room, Member owner, SortedMap<Endpoint, SealedKey> keys, Optional<RoomLink> link, OptionalInt shard) {
    /** @throws IllegalArgumentException when the link is of another room, or not the first */
    public NewRoom {
        LinkPlace.require(room.roomId(), Optional.empty(), link);
        keys = Collections.unmodifiableSortedMap(new TreeMap<>(keys));
    }

    /**
     * Decides whether {@code creator} may create a room at {@code now}. The result has no link.
     *
     * @param roomId the id chosen in the request, or a new one
     */
    public static Outcome<NewRoom> decide(CreateRoomRequest request, RoomId roomId, Endpoint creator, Instant now) {
        Room room = new Room(
                roomId,
                request.subject().orElseGet(() -> Subject.defaultFor(roomId)),
                Epoch.FIRST,
                request.policy(),
                creator,
                false,
                now,
                now);
        Member owner = new Member(creator, MemberRole.OWNER, now);
        return KeyCover.of(request.policy(), Set.of(creator), request.keys())
                .map(keys -> new NewRoom(room, owner, keys, Optional.empty(), OptionalInt.empty()));
    }

    /**
     * Returns this room with the first link of its chain. The caller has verified that the link describes the same
     * room.
     */
    public NewRoom withLink(RoomLink link) {
        return new NewRoom(room, owner, keys, Optional.of(link), shard);
    }

    public Optional<RightsTable> rights() {
        return link.flatMap(signed -> signed.content().rights());
    }

    public NewRoom inShard(int number) {
        return new NewRoom(room, owner, keys, link, OptionalInt.of(number));
    }
}
