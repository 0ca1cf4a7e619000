package io.unibus.cluster;

import io.unibus.client.Identity;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.ChainDigest;
import io.unibus.protocol.chain.ChainDigests;
import io.unibus.protocol.chain.ChainMember;
import io.unibus.protocol.chain.ChainRoomId;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.CreationNonce;
import io.unibus.protocol.chain.LinkAction;
import io.unibus.protocol.chain.LinkContent;
import io.unibus.protocol.chain.LinkDraft;
import io.unibus.protocol.chain.LinkOutcome;
import io.unibus.protocol.chain.RoomLink;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Creates changes of encrypted rooms, with links that one identity signs. The rules may forbid them, since clients also
 * ask for what nodes must refuse; {@link LinkDraft} would not sign such a link. The room keys are random bytes, which
 * nobody gets. Used by one thread.
 */
public final class LinkMaker {
    private final Identity author;
    private final Random random;

    public LinkMaker(Identity author, Random random) {
        this.author = author;
        this.random = random;
    }

    public CreationNonce freshNonce() {
        return CreationNonce.random(Randoms.secure(random));
    }

    public RoomChange create(CreationNonce nonce, Optional<Subject> subject, SealedKey key) {
        Endpoint creator = author.endpoint();
        RoomId room = ChainRoomId.derive(creator, nonce);
        Map<Endpoint, SealedKey> keys = Map.of(creator, key);
        LinkOutcome outcome = LinkDraft.create(
                        creator, nonce, RoomPolicy.DEFAULT, subject.orElse(Subject.defaultFor(room)), someRoomKey())
                .add(creator, MemberRole.OWNER)
                .keys(keys)
                .sign(Instant.now(), author::sign);
        if (outcome instanceof LinkOutcome.Accepted accepted) {
            return RoomChange.of(accepted.state().link(), keys);
        }
        throw new AssertionError("a new room was refused: " + outcome);
    }

    /** @param epoch the epoch that the inviter has seen */
    public RoomChange invite(ChainState before, long epoch, Endpoint endpoint, MemberRole role, SealedKey key) {
        return follow(
                before,
                new Epoch(epoch),
                before.keyCommitment(),
                Map.of(endpoint, key),
                List.of(new LinkAction.Add(endpoint, role, Optional.empty())));
    }

    public RoomChange remove(ChainState before, Endpoint endpoint) {
        return follow(
                before, before.epoch(), before.keyCommitment(), Map.of(), List.of(new LinkAction.Remove(endpoint)));
    }

    /** @param epoch the new epoch */
    public RoomChange rekey(
            ChainState before, long epoch, Map<Endpoint, SealedKey> keys, Collection<Endpoint> leaving) {
        Epoch next = new Epoch(epoch);
        return follow(
                before,
                next,
                ChainDigests.roomKeyCommitment(before.room(), next, someRoomKey()),
                keys,
                leaving.stream().map(LinkAction.Remove::new).toList());
    }

    private RoomChange follow(
            ChainState before,
            Epoch epoch,
            ChainDigest keyCommitment,
            Map<Endpoint, SealedKey> keys,
            Collection<? extends LinkAction> actions) {
        List<LinkAction> ordered = new ArrayList<>(actions);
        ordered.sort(Comparator.comparing(LinkAction::endpoint));
        LinkContent content = new LinkContent(
                before.room(),
                before.head().number() + 1,
                before.head().hash(),
                epoch,
                keyCommitment,
                ChainDigests.sealedKeys(epoch, keys),
                before.policy(),
                before.subject(),
                ordered,
                ChainDigests.members(membersAfter(before, ordered)),
                author.endpoint(),
                Instant.now().truncatedTo(ChronoUnit.MILLIS),
                Optional.empty(),
                Optional.empty(),
                before.rights(),
                before.link().content().isResized(),
                before.link().content().rules(),
                Optional.empty());
        return RoomChange.of(RoomLink.sign(content, author::sign), keys);
    }

    private static Collection<ChainMember> membersAfter(ChainState before, List<LinkAction> actions) {
        SortedMap<Endpoint, ChainMember> members = new TreeMap<>(before.members());
        for (LinkAction action : actions) {
            members.remove(action.endpoint());
            if (action instanceof LinkAction.Add add) {
                members.put(add.endpoint(), new ChainMember(add.endpoint(), add.role(), add.name()));
            }
        }
        return members.values();
    }

    private byte[] someRoomKey() {
        byte[] key = new byte[ChainDigests.ROOM_KEY_BYTES];
        random.nextBytes(key);
        return key;
    }
}
