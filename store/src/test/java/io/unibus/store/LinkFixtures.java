package io.unibus.store;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.Room;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.chain.ChainDigest;
import io.unibus.protocol.chain.ChainDigests;
import io.unibus.protocol.chain.ChainHead;
import io.unibus.protocol.chain.ChainMember;
import io.unibus.protocol.chain.CreationNonce;
import io.unibus.protocol.chain.LinkAction;
import io.unibus.protocol.chain.LinkContent;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.chain.RightsTable;
import io.unibus.protocol.chain.RoomLink;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.spec.NamedParameterSpec;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Creates signed links for creations and changes of rooms. The bytes, digests and hashes are valid. The rules of
 * chains, which no store verifies, are not observed: one author signs all links, and rooms have any ids.
 */
public final class LinkFixtures {
    private static final KeyPair AUTHOR = authorKeys();

    private LinkFixtures() {}

    /** Returns a room with its first link. */
    public static NewRoom linked(NewRoom room) {
        return room.withLink(link(room, actions(List.of(room.owner()), List.of())));
    }

    /** Returns a change with the next link, or the first of a room that has none. */
    public static RoomChange linked(RoomChange change) {
        return change.withLink(link(change, actions(change.joining(), change.leaving())));
    }

    /** Returns a rekey of a queue with a link of version 4, which makes a member an owner. */
    public static RoomChange promoting(RoomChange rekey, Endpoint member) {
        LinkContent plain = link(rekey, List.of()).content();
        List<ChainMember> members = rekey.before().members().values().stream()
                .map(each -> new ChainMember(
                        each.endpoint(),
                        each.endpoint().equals(member) ? MemberRole.OWNER : each.role(),
                        Optional.empty()))
                .toList();
        return rekey.withLink(RoomLink.sign(
                new LinkContent(
                        plain.room(),
                        plain.number(),
                        plain.previous(),
                        plain.epoch(),
                        plain.keyCommitment(),
                        plain.keysDigest(),
                        plain.policy(),
                        plain.subject(),
                        plain.actions(),
                        ChainDigests.members(members),
                        plain.author(),
                        plain.time(),
                        plain.nonce(),
                        plain.previousKey(),
                        Optional.of(RightsTable.UNLIMITED),
                        plain.isResized(),
                        LinkContent.SECOND_RULES,
                        Optional.of(member)),
                LinkFixtures::sign));
    }

    /** Returns a change with a link that is as long as many actions make it: about 75 bytes each. */
    public static RoomChange linkedAtLength(RoomChange change, int actions) {
        SortedMap<Endpoint, LinkAction> many = new TreeMap<>();
        for (int i = 0; i < actions; i++) {
            Endpoint endpoint = StoreFixtures.endpoint(1_000_000 + i);
            many.put(
                    endpoint,
                    new LinkAction.Add(
                            endpoint,
                            MemberRole.MEMBER,
                            Optional.of(MemberName.of("n".repeat(MemberName.MAX_LENGTH)))));
        }
        return change.withLink(link(change, List.copyOf(many.values())));
    }

    private static RoomLink link(NewRoom room, List<LinkAction> actions) {
        return link(room.room(), Optional.empty(), room.keys(), List.of(room.owner()), actions, false);
    }

    private static RoomLink link(RoomChange change, List<LinkAction> actions) {
        return link(
                change.room(),
                change.before().head(),
                change.keys(),
                change.after(0).members().values(),
                actions,
                change.isResize());
    }

    private static RoomLink link(
            Room room,
            Optional<ChainHead> before,
            Map<Endpoint, SealedKey> keys,
            Collection<Member> members,
            List<LinkAction> actions,
            boolean isResized) {
        Epoch epoch = room.epoch();
        return RoomLink.sign(
                new LinkContent(
                        room.roomId(),
                        before.map(ChainHead::number).orElse(0L) + 1,
                        before.map(ChainHead::hash).orElse(ChainDigest.NONE),
                        epoch,
                        ChainDigests.roomKeyCommitment(room.roomId(), epoch, new byte[ChainDigests.ROOM_KEY_BYTES]),
                        ChainDigests.sealedKeys(epoch, keys),
                        room.policy(),
                        room.subject(),
                        actions,
                        ChainDigests.members(members.stream()
                                .map(member -> new ChainMember(member.endpoint(), member.role(), Optional.empty()))
                                .toList()),
                        author(),
                        StoreFixtures.NOW,
                        before.isPresent()
                                ? Optional.empty()
                                : Optional.of(CreationNonce.of(new byte[CreationNonce.BYTES])),
                        Optional.empty(),
                        Optional.empty(),
                        isResized,
                        LinkContent.FIRST_RULES,
                        Optional.empty()),
                LinkFixtures::sign);
    }

    private static List<LinkAction> actions(Collection<Member> joining, Collection<Endpoint> leaving) {
        SortedMap<Endpoint, LinkAction> actions = new TreeMap<>();
        leaving.forEach(endpoint -> actions.put(endpoint, new LinkAction.Remove(endpoint)));
        joining.forEach(member ->
                actions.put(member.endpoint(), new LinkAction.Add(member.endpoint(), member.role(), Optional.empty())));
        return List.copyOf(actions.values());
    }

    private static Endpoint author() {
        byte[] encoded = AUTHOR.getPublic().getEncoded();
        return Endpoint.ofPublicKey(Arrays.copyOfRange(encoded, encoded.length - 32, encoded.length));
    }

    private static byte[] sign(byte[] text) {
        try {
            Signature signature = Signature.getInstance("Ed25519");
            signature.initSign(AUTHOR.getPrivate());
            signature.update(text);
            return signature.sign();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java runtime has Ed25519", e);
        }
    }

    private static KeyPair authorKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("Ed25519");
            generator.initialize(NamedParameterSpec.ED25519, new SameRandom());
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java runtime has Ed25519", e);
        }
    }

    /** A generator that returns the same numbers in every run, so that the links are the same too. */
    private static final class SameRandom extends SecureRandom {
        private static final long serialVersionUID = 1L;

        @Override
        public void nextBytes(byte[] bytes) {
            Arrays.fill(bytes, (byte) 7);
        }
    }
}
