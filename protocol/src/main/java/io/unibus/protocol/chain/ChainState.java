package io.unibus.protocol.chain;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import java.util.Collection;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of a room after a verified link: the content of that link, and the members. Immutable and thread-safe.
 * Created by {@link ChainRules}, or by {@link #restore} from a stored state.
 */
public final class ChainState {
    /** The maximum number of members: the sealed keys of this many fit into one request to rekey the room. */
    public static final int MAX_MEMBERS = 6_000;

    private final RoomLink link;
    private final SortedMap<Endpoint, ChainMember> members;

    /** @param members not copied; must not be changed afterwards */
    ChainState(RoomLink link, SortedMap<Endpoint, ChainMember> members) {
        this.link = link;
        this.members = Collections.unmodifiableSortedMap(members);
    }

    /**
     * Restores a stored state. Verifies no signature and no rule: the link must have been verified before.
     *
     * @param link the last of the chain
     * @param members after that link, in any order
     * @throws MalformedException when the link was not signed for these members and roles. Names are not checked
     */
    public static ChainState restore(RoomLink link, Collection<ChainMember> members) {
        SortedMap<Endpoint, ChainMember> byEndpoint = new TreeMap<>();
        for (ChainMember member : members) {
            if (byEndpoint.put(member.endpoint(), member) != null) {
                throw new MalformedException("room-chain", "it has " + member.endpoint() + " twice among the members");
            }
        }
        if (!ChainDigests.orderedMembers(byEndpoint.values())
                .equals(link.content().membersDigest())) {
            throw new MalformedException(
                    "room-chain",
                    "link " + link.number() + " of room " + link.content().room()
                            + " was not signed for these members");
        }
        return new ChainState(link, byEndpoint);
    }

    /** Returns the last link. */
    public RoomLink link() {
        return link;
    }

    /** Returns the number and hash of the last link. */
    public ChainHead head() {
        return link.place();
    }

    public RoomId room() {
        return link.content().room();
    }

    public Epoch epoch() {
        return link.content().epoch();
    }

    /** Returns the {@link ChainDigests#roomKeyCommitment} of the epoch's room key. */
    public ChainDigest keyCommitment() {
        return link.content().keyCommitment();
    }

    public RoomPolicy policy() {
        return link.content().policy();
    }

    public Subject subject() {
        return link.content().subject();
    }

    /** Returns the members by endpoint; unmodifiable. */
    public SortedMap<Endpoint, ChainMember> members() {
        return members;
    }

    public Optional<ChainMember> member(Endpoint endpoint) {
        return Optional.ofNullable(members.get(endpoint));
    }

    /** Returns the rights of all members; empty in a room that was never limited. */
    public Optional<RightsTable> rights() {
        return link.content().rights();
    }

    /** Returns whether the room is a queue with the second rules. */
    public boolean hasSecondRules() {
        return link.content().hasSecondRules();
    }

    /** Returns the rights of a member. */
    public MemberRights rightsOf(Endpoint member) {
        return rights().orElse(RightsTable.UNLIMITED).of(member);
    }

    /** Returns whether {@code endpoint} is an owner, who may sign any kind of next link. */
    public boolean isOwner(Endpoint endpoint) {
        return member(endpoint).map(ChainMember::isOwner).orElse(false);
    }

    /**
     * Returns whether a former member could still open the current key. The last link is enough to decide: a link that
     * removes somebody without new keys keeps the old key, and nobody can be added until a later link brings new ones.
     */
    public boolean rekeyRequired() {
        return link.content().keysDigest().isNone() && link.content().removesAnybody();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ChainState that && link.equals(that.link) && members.equals(that.members);
    }

    @Override
    public int hashCode() {
        return link.hashCode();
    }

    @Override
    public String toString() {
        return "ChainState[" + link + ", epoch " + epoch() + ", " + members.size() + " members]";
    }
}
