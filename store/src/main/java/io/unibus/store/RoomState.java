package io.unibus.store;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.InviteRequest;
import io.unibus.protocol.Member;
import io.unibus.protocol.RekeyRequest;
import io.unibus.protocol.Room;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.chain.ChainHead;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.chain.RightsTable;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A room and its members at one revision, with the rules by which they change. Immutable.
 *
 * @param revision grows with every committed change of the room or its members; otherwise opaque
 * @param members the members by endpoint
 * @param head the number and hash of the last link of the room's chain; empty in a room without a chain, which is one
 *     without encryption or created without a link
 * @param shard the number of the stream that the room's history shares, which never changes; empty if it has its own, or none
 * @param rights those of the last link; empty in a room that was never limited
 */
public record RoomState(
        Room room,
        long revision,
        SortedMap<Endpoint, Member> members,
        Optional<ChainHead> head,
        OptionalInt shard,
        Optional<RightsTable> rights) {
    /**
     * The largest number of members of a room. The sealed keys of this many members, as this project's client makes
     * them, fit into one rekey request of 1 MiB. The replicated store's record of a room could hold more.
     */
    public static final int MAX_MEMBERS = ChainState.MAX_MEMBERS;

    public RoomState {
        members = SortedListMap.copyOf(members);
    }

    /** Returns the state of a room without a chain. */
    public static RoomState of(Room room, long revision, Collection<Member> members) {
        return of(room, revision, members, Optional.empty());
    }

    /** Returns the state of a room, with the head of its chain if it has one. */
    public static RoomState of(Room room, long revision, Collection<Member> members, Optional<ChainHead> head) {
        return new RoomState(room, revision, byEndpoint(members), head, OptionalInt.empty(), Optional.empty());
    }

    public RoomState withShard(OptionalInt number) {
        return new RoomState(room, revision, members, head, number, rights);
    }

    public RoomState withRights(Optional<RightsTable> table) {
        return new RoomState(room, revision, members, head, shard, table);
    }

    public MemberRights rightsOf(Endpoint member) {
        return rights.orElse(RightsTable.UNLIMITED).of(member);
    }

    public Optional<Member> member(Endpoint endpoint) {
        return Optional.ofNullable(members.get(endpoint));
    }

    /** Decides whether an invitation is allowed at {@code now}, and returns the change it makes. */
    public Outcome<RoomChange> invite(InviteRequest request, Instant now) {
        if (!request.epoch().equals(room.epoch())) {
            return Outcome.refused(new Rejection.EpochConflict(room.epoch()));
        }
        if (members.containsKey(request.endpoint())) {
            return Outcome.refused(new Rejection.MemberExists(request.endpoint()));
        }
        if (room.rekeyRequired()) {
            return Outcome.refused(new Rejection.RekeyRequired(room.roomId()));
        }
        if (members.size() >= MAX_MEMBERS) {
            return Outcome.refused(new Rejection.RoomFull(room.roomId()));
        }
        SortedMap<Endpoint, SealedKey> keys = new TreeMap<>();
        request.sealedKey().ifPresent(key -> keys.put(request.endpoint(), key));
        Member joining = new Member(request.endpoint(), request.role(), now);
        return KeyCover.of(room.policy(), Set.of(request.endpoint()), keys)
                .map(cover -> change(room.epoch(), false, Set.of(joining), Collections.emptySortedSet(), cover, now));
    }

    /**
     * Decides whether a member may leave or be removed at {@code now}, and returns the change it makes. An encrypted
     * room requires a rekey afterwards.
     */
    public Outcome<RoomChange> remove(Endpoint endpoint, Instant now) {
        if (!members.containsKey(endpoint)) {
            return Outcome.refused(new Rejection.MemberNotFound(endpoint));
        }
        SortedSet<Endpoint> leaving = new TreeSet<>(Set.of(endpoint));
        if (longestStandingOwner(leaving).isEmpty()) {
            return Outcome.refused(new Rejection.LastOwner(endpoint));
        }
        return Outcome.done(
                change(room.epoch(), room.policy().encrypted(), Set.of(), leaving, Collections.emptySortedMap(), now));
    }

    /**
     * Decides whether a rekey is allowed at {@code now}, and returns the change it makes. Its keys must be for exactly
     * the members who remain.
     */
    public Outcome<RoomChange> rekey(RekeyRequest request, Instant now) {
        if (!room.policy().encrypted()) {
            return Outcome.refused(new Rejection.RoomNotEncrypted(room.roomId()));
        }
        Epoch next = room.epoch().next();
        if (!request.epoch().equals(next)) {
            return Outcome.refused(new Rejection.EpochConflict(room.epoch()));
        }
        for (Endpoint endpoint : request.remove()) {
            if (!members.containsKey(endpoint)) {
                return Outcome.refused(new Rejection.MemberNotFound(endpoint));
            }
        }
        if (longestStandingOwner(request.remove()).isEmpty()) {
            return Outcome.refused(new Rejection.LastOwner(room.owner()));
        }
        SortedSet<Endpoint> remaining = new TreeSet<>(members.keySet());
        remaining.removeAll(request.remove());
        return KeyCover.of(room.policy(), remaining, request.keys())
                .map(cover -> change(next, false, Set.of(), request.remove(), cover, now));
    }

    private RoomChange change(
            Epoch epoch,
            boolean rekeyRequired,
            Set<Member> joining,
            SortedSet<Endpoint> leaving,
            SortedMap<Endpoint, SealedKey> keys,
            Instant now) {
        Endpoint owner =
                leaving.contains(room.owner()) ? longestStandingOwner(leaving).orElseThrow() : room.owner();
        Room after = new Room(
                room.roomId(), room.subject(), epoch, room.policy(), owner, rekeyRequired, room.createdAt(), now);
        return new RoomChange(this, after, joining, leaving, keys, Optional.empty());
    }

    private Optional<Endpoint> longestStandingOwner(Set<Endpoint> leaving) {
        return members.values().stream()
                .filter(Member::isOwner)
                .filter(member -> !leaving.contains(member.endpoint()))
                .min(Comparator.comparing(Member::joinedAt).thenComparing(Member::endpoint))
                .map(Member::endpoint);
    }

    private static SortedMap<Endpoint, Member> byEndpoint(Collection<Member> members) {
        SortedMap<Endpoint, Member> byEndpoint = new TreeMap<>();
        members.forEach(member -> byEndpoint.put(member.endpoint(), member));
        return byEndpoint;
    }
}
