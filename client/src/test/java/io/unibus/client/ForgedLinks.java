package io.unibus.client;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.chain.ChainDigests;
import io.unibus.protocol.chain.ChainMember;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.LinkAction;
import io.unibus.protocol.chain.LinkContent;
import io.unibus.protocol.chain.RoomLink;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Creates links that no honest client makes. */
public final class ForgedLinks {
    private ForgedLinks() {}

    /** Returns the link after {@code before} by which {@code author} adds an owner, signed by any signer. */
    public static RoomLink adding(ChainState before, Endpoint ghost, Endpoint author, Identity signer) {
        List<ChainMember> members = new ArrayList<>(before.members().values());
        members.add(new ChainMember(ghost, MemberRole.OWNER, Optional.empty()));
        LinkContent last = before.link().content();
        LinkContent content = new LinkContent(
                before.room(),
                before.head().number() + 1,
                before.head().hash(),
                before.epoch(),
                before.keyCommitment(),
                ChainDigests.members(members), // of keys that nobody sees
                before.policy(),
                before.subject(),
                List.of(new LinkAction.Add(ghost, MemberRole.OWNER, Optional.empty())),
                ChainDigests.members(members),
                author,
                last.time(),
                Optional.empty(),
                Optional.empty(),
                before.rights(),
                before.link().content().isResized(),
                before.link().content().rules(),
                Optional.empty());
        return RoomLink.sign(content, signer::sign);
    }

    /** Returns a link with the same content, signed by another. */
    static RoomLink signedAgain(RoomLink link, Identity signer) {
        return RoomLink.sign(link.content(), signer::sign);
    }

    /** Returns a link by which its author turns encryption off. */
    static RoomLink withoutEncryption(RoomLink link, Identity author) {
        LinkContent content = link.content();
        return RoomLink.sign(
                new LinkContent(
                        content.room(),
                        content.number(),
                        content.previous(),
                        content.epoch(),
                        content.keyCommitment(),
                        content.keysDigest(),
                        new RoomPolicy(false),
                        content.subject(),
                        content.actions(),
                        content.membersDigest(),
                        content.author(),
                        content.time(),
                        content.nonce(),
                        content.previousKey(),
                        content.rights(),
                        content.isResized(),
                        content.rules(),
                        content.promoted()),
                author::sign);
    }

    /** Returns a link's bytes with one of them changed. */
    static byte[] changed(RoomLink link, int index) {
        byte[] bytes = link.bytes();
        bytes[index] ^= 1;
        return bytes;
    }

    /** Returns a link's bytes under the label of the next version. */
    static byte[] ofNextVersion(RoomLink link) {
        int lastOfLabel = 2 + "unibus room link v1".length() - 1;
        byte[] bytes = Arrays.copyOf(link.bytes(), link.bytes().length);
        bytes[lastOfLabel] = '5';
        return bytes;
    }
}
