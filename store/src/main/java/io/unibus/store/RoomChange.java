package io.unibus.store;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.Room;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.chain.ChainHead;
import io.unibus.protocol.chain.RightsTable;
import io.unibus.protocol.chain.RoomLink;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A change of a room, based on the state {@code before}. It is committed completely, and only while the room is still
 * at that revision. Immutable; created by {@link RoomState}.
 *
 * @param room the room after the change
 * @param joining the new members
 * @param leaving the members of {@code before} who are removed
 * @param keys the new sealed keys, of {@code room.epoch()}
 * @param link the next link of the room's chain, committed with the change; empty when the chain does not change
 */
public record RoomChange(
        RoomState before,
        Room room,
        Set<Member> joining,
        SortedSet<Endpoint> leaving,
        SortedMap<Endpoint, SealedKey> keys,
        Optional<RoomLink> link) {

    /** @throws IllegalArgumentException when the link is of another room, or does not follow the head */
    public RoomChange {
        LinkPlace.require(room.roomId(), before.head(), link);
        joining = Set.copyOf(joining);
        leaving = Collections.unmodifiableSortedSet(new TreeSet<>(leaving));
        keys = Collections.unmodifiableSortedMap(new TreeMap<>(keys));
    }

    /** Returns whether this change replaces the room key. */
    public boolean isRekey() {
        return !room.epoch().equals(before.room().epoch());
    }

    /** Returns whether this change gives the room's history other limits. */
    public boolean isResize() {
        return !room.policy().equals(before.room().policy());
    }

    /** Returns this change with other limits for the room's history. A link must sign them. */
    public RoomChange withLimits(HistoryPolicy limits) {
        Room resized = new Room(
                room.roomId(),
                room.subject(),
                room.epoch(),
                room.policy().withHistory(limits),
                room.owner(),
                room.rekeyRequired(),
                room.createdAt(),
                room.updatedAt());
        return new RoomChange(before, resized, joining, leaving, keys, link);
    }

    /**
     * Returns this change with the link that signs it. The caller has verified that the link describes the same change.
     */
    public RoomChange withLink(RoomLink link) {
        return new RoomChange(before, room, joining, leaving, keys, Optional.of(link));
    }

    /** Returns the head of the room's chain after this change. */
    public Optional<ChainHead> head() {
        return link.map(RoomLink::place).or(before::head);
    }

    /** Returns the table of rights after this change. */
    public Optional<RightsTable> rights() {
        return link.map(signed -> signed.content().rights()).orElse(before.rights());
    }

    /** Returns the member whom the link makes an owner, as it is afterwards. */
    public Optional<Member> promoted() {
        return link.flatMap(signed -> signed.content().promoted())
                .flatMap(before::member)
                .map(member -> new Member(member.endpoint(), MemberRole.OWNER, member.joinedAt()));
    }

    /** Returns the room after this change was committed as {@code revision}. */
    public RoomState after(long revision) {
        Map<Endpoint, Member> members = new TreeMap<>(before.members());
        leaving.forEach(members::remove);
        joining.forEach(member -> members.put(member.endpoint(), member));
        promoted().ifPresent(owner -> members.put(owner.endpoint(), owner));
        return RoomState.of(room, revision, members.values(), head())
                .withShard(before.shard())
                .withRights(rights());
    }
}
