package io.unibus.benchmarks;

import io.unibus.protocol.CreateRoomRequest;
import io.unibus.protocol.EncodedLink;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.InviteRequest;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RekeyRequest;
import io.unibus.protocol.RemoveMemberRequest;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.chain.RoomLink;
import io.unibus.store.NewRoom;
import io.unibus.store.Outcome;
import io.unibus.store.RoomChange;
import io.unibus.store.RoomState;
import io.unibus.store.Store;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * Changes rooms through a store like a node does: reads the room, applies the rules, and commits the change with its
 * link. Does not check the link against the rules of the chain.
 */
final class RoomOperations {
    private final Store store;
    private final Clock clock = Clock.systemUTC();

    RoomOperations(Store store) {
        this.store = store;
    }

    /** Creates a room without encryption and adds all members in one change. The first endpoint is the owner. */
    void fill(RoomId id, List<Endpoint> members) {
        Endpoint owner = members.get(0);
        RoomState before =
                done(NewRoom.decide(SampleRooms.creation(id), id, owner, now()).flatMap(store::createRoom));
        Collection<Endpoint> others = members.subList(1, members.size());
        commit(filled(before, others, before.room().epoch(), Collections.emptySortedMap()));
    }

    /** Creates an encrypted room and adds members in one change, which also rekeys it. */
    void fill(SignedRoom room, Collection<Endpoint> joining) {
        create(room);
        RoomState before = read(room.id());
        SortedMap<Endpoint, SealedKey> keys = room.fill(joining);
        commit(filled(before, joining, before.room().epoch().next(), keys).withLink(room.link()));
    }

    private RoomChange filled(
            RoomState before, Collection<Endpoint> endpoints, Epoch epoch, SortedMap<Endpoint, SealedKey> keys) {
        Instant now = now();
        Set<Member> joining = endpoints.stream()
                .map(endpoint -> new Member(endpoint, MemberRole.MEMBER, now))
                .collect(Collectors.toSet());
        Room room = before.room();
        Room after = new Room(
                room.roomId(), room.subject(), epoch, room.policy(), room.owner(), false, room.createdAt(), now);
        return new RoomChange(before, after, joining, Collections.emptySortedSet(), keys, Optional.empty());
    }

    /** Creates an encrypted room with one member. */
    void create(SignedRoom room) {
        CreateRoomRequest request = room.creation();
        done(NewRoom.decide(request, room.id(), room.owner(), now())
                .map(created -> created.withLink(parsed(request.link())))
                .flatMap(store::createRoom));
    }

    /** Invites an endpoint into an encrypted room. */
    void invite(RoomId id, InviteRequest request) {
        commit(read(id).invite(request, now()), request.link());
    }

    /** Removes a member of an encrypted room. */
    void remove(RoomId id, Endpoint endpoint, RemoveMemberRequest request) {
        commit(read(id).remove(endpoint, now()), request.link());
    }

    /** Gives the members of an encrypted room a new key. */
    void rekey(RoomId id, RekeyRequest request) {
        commit(read(id).rekey(request, now()), request.link());
    }

    /** Reads a room with its members. */
    RoomState read(RoomId id) {
        return store.findRoom(id).orElseThrow();
    }

    /** Reads the rooms of an endpoint, which must be exactly one. */
    void readRoomsOf(Endpoint endpoint) {
        int rooms = store.roomsOf(endpoint).size();
        if (rooms != 1) {
            throw new IllegalStateException("not one room, but " + rooms);
        }
    }

    private void commit(Outcome<RoomChange> decided, Optional<EncodedLink> link) {
        commit(done(decided).withLink(parsed(link)));
    }

    private void commit(RoomChange change) {
        if (store.commit(change).isEmpty()) {
            throw new IllegalStateException("another change came first");
        }
    }

    private static RoomLink parsed(Optional<EncodedLink> link) {
        return RoomLink.parse(link.orElseThrow());
    }

    private Instant now() {
        return clock.instant().truncatedTo(ChronoUnit.MILLIS);
    }

    private static <T> T done(Outcome<T> outcome) {
        if (outcome instanceof Outcome.Done<T> done) {
            return done.value();
        }
        throw new IllegalStateException("refused: " + outcome);
    }
}
