package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.protocol.EncodedLink;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomKey;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.CreationNonce;
import io.unibus.protocol.chain.LinkDraft;
import io.unibus.protocol.chain.LinkOutcome;
import io.unibus.protocol.chain.RoomLink;
import io.unibus.protocol.frame.EpochFrameKey;
import io.unibus.protocol.frame.FrameRefusal;
import io.unibus.protocol.frame.SealedFrame;
import io.unibus.testsupport.HangLimit;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that clients believe nothing that an evil node tells them over HTTP about rooms, unless an owner has signed it.
 */
final class EvilNodeIT extends EvilSceneBase {
    private static final SecureRandom random = new SecureRandom();

    private final Endpoint ghost = Identity.generate(random).endpoint();
    private EvilNode evil;
    private WatchedPeer bob;
    private RoomId room;

    @BeforeEach
    void meet() throws Exception {
        evil = scene.evil;
        bob = scene.bob;
        room = scene.room.id();
    }

    private static void assertForged(Runnable attempt, String message) {
        assertThatExceptionOfType(RoomForgedException.class)
                .isThrownBy(attempt::run)
                .withMessageContaining(message);
    }

    @Test
    @Threat("lists a member more, a member less, or with another role than was signed")
    void aGhostIsNamedAndGetsNoKey() {
        evil.showMembers(members -> {
            List<Member> more = new ArrayList<>(members);
            more.add(new Member(ghost, MemberRole.MEMBER, Instant.EPOCH));
            return more;
        });
        UnibusClient owner = scene.alice.connect(evil.http());
        Rooms rooms = new Rooms(owner.controlPlane(), scene.alice.identity());

        assertForged(() -> owner.room(room), ghost.nkey());
        assertForged(() -> rooms.rekey(room), ghost.nkey());
        assertThat(evil.writes()).isEmpty();
        evil.showMembers(members -> members.subList(1, members.size()));
        assertForged(() -> owner.room(room), "is not a member, although nobody has removed it");
        evil.showMembers(members -> members.stream()
                .map(member -> new Member(member.endpoint(), MemberRole.OWNER, member.joinedAt()))
                .toList());
        assertForged(() -> owner.room(room), "has the role owner, but was added as member");
    }

    @Test
    @Threat("shows a link that breaks a rule, is not signed by its author, is damaged, or of another room")
    void forgedLinksAreRefused() {
        ChainState state = scene.state();
        Identity mallory = scene.mallory.identity();
        RoomId other = scene.alice.connect(node.http()).createRoom().id();
        RoomLink ofOther = RoomLink.parse(
                node.client(scene.alice.identity()).links(other, 1).links().get(0));

        showNext(ForgedLinks.adding(state, ghost, scene.alice.endpoint(), mallory)
                .encoded());
        assertForged(scene.victim::verify, "signature-wrong");
        showNext(ForgedLinks.adding(state, ghost, mallory.endpoint(), mallory).encoded());
        assertForged(scene.victim::verify, "author-not-owner");
        showNext(ofOther.encoded());
        assertForged(scene.victim::verify, "other-room");
        showNext(EncodedLink.of(ForgedLinks.changed(state.link(), 1)));
        assertThatExceptionOfType(UnexpectedAnswerException.class).isThrownBy(scene.victim::verify);
    }

    /** Shows a link after those that there are. */
    private void showNext(EncodedLink link) {
        List<EncodedLink> chain = new ArrayList<>(scene.links());
        chain.add(link);
        evil.showChain(chain);
    }

    @Test
    @Threat("does not have a link any more that was verified")
    void anOldChainIsRefusedAlsoAfterARestart() {
        evil.showChain(scene.links().subList(0, 2));

        assertThatExceptionOfType(RoomRolledBackException.class).isThrownBy(scene.victim::verify);
        UnibusClient restarted = bob.connect(evil.http());
        assertThatExceptionOfType(RoomRolledBackException.class).isThrownBy(() -> restarted.room(room));
    }

    @Test
    @Threat("shows another link at a number that was verified")
    void anotherLinkOfAKnownNumberIsAFork() {
        ChainState before = scene.state();
        scene.room.invite(ghost);
        RoomLink known = scene.victim.verify().orElseThrow().state().link();
        RoomLink other =
                scene.hidden(before, Identity.generate(random).endpoint()).link();
        List<EncodedLink> chain = new ArrayList<>(scene.links());
        chain.set(chain.size() - 1, other.encoded());
        evil.showChain(chain);

        assertThatExceptionOfType(RoomForkedException.class)
                .isThrownBy(scene.victim::verify)
                .satisfies(e -> assertThat(e.known()).isEqualTo(known))
                .satisfies(e -> assertThat(e.other()).isEqualTo(other));
    }

    @Test
    @Threat({"shows each of two members another chain, which both verify", "show two members two chains"})
    void twoChainsShowInTheFingerprintAndInTheFirstFrameThatCrosses() throws Exception {
        ChainState hidden = scene.hidden(scene.state(), ghost);
        showNext(hidden.link().encoded());
        evil.showMembers(members -> hidden.members().values().stream()
                .map(member -> new Member(member.endpoint(), member.role(), Instant.EPOCH))
                .toList());
        scene.room.invite(Identity.generate(random).endpoint());

        assertThat(scene.victim.verify().orElseThrow().fingerprint().digits())
                .isNotEqualTo(scene.room.verify().orElseThrow().fingerprint().digits());
        scene.say("crosses");
        WatchedPeer.await(() -> !bob.refused().isEmpty(), "the fork is not shown");
        assertThat(bob.refused()).containsExactly(FrameRefusal.FORK);
        assertThat(bob.shown()).containsExactly("genuine");
    }

    @Test
    @Threat("says that a room was deleted")
    void thatARoomWasDeletedIsBelieved() throws Exception {
        scene.room.delete();

        WatchedPeer.await(() -> isDeleted(scene.victim), "the room is used on");
        assertThat(bob.broken()).isEmpty();
    }

    private static boolean isDeleted(BusRoom room) {
        try {
            var unused = room.publish("still there?");
            return false;
        } catch (ClientClosedException e) {
            return String.valueOf(e.getMessage()).contains("was deleted by an owner");
        }
    }

    @Test
    @Threat("shows no chain for a room whose id commits to one, or says that a room with a chain is not encrypted")
    void inARoomThatIsCalledPlainMessagesAreSealed() throws Exception {
        RoomPolicy plain = new RoomPolicy(false);
        evil.showRooms(told ->
                new MemberRoom(told.roomId(), told.subject(), told.epoch(), plain, told.role(), told.joinedAt()));
        evil.answer("GET /rooms/[^/]+", (request, truth) -> {
            Room told = Room.fromJson(JsonObject.parse(truth));
            return JsonWriter.object(new Room(
                    told.roomId(),
                    told.subject(),
                    told.epoch(),
                    plain,
                    told.owner(),
                    told.rekeyRequired(),
                    told.createdAt(),
                    told.updatedAt())::writeFields);
        });
        scene.restartBob();

        scene.victim.publish("not in clear").get(HangLimit.SECONDS, TimeUnit.SECONDS);
        bob.awaitShown("not in clear");

        assertThat(SealedFrame.parse(scene.lastPublished()).header().sender()).isEqualTo(bob.endpoint());
        evil.showChain(List.of());
        UnibusClient newcomer = scene.mallory.connect(evil.http());
        assertForged(() -> newcomer.room(room), "it has no chain of members, although its id was derived from one");
    }

    @Test
    @Threat("gives out a sealed key that does not open to the key of the commitment")
    void swappedTruncatedAndReusedKeysAreRefused() {
        SealedKey first = node.client(bob.identity()).key(room).sealedKey();
        scene.room.rekey();
        SealedKey swapped =
                RoomSecret.generate(random).seal(room, new Epoch(2), scene.alice.endpoint(), bob.endpoint());

        assertKeyRefused(swapped, "is not the one that an owner committed to");
        assertKeyRefused(SealedKey.of(Arrays.copyOf(first.bytes(), 80)), "has 80 bytes, not 113");
        assertKeyRefused(first, "does not open for " + bob.endpoint());
    }

    private void assertKeyRefused(SealedKey sealed, String message) {
        evil.showKey(key -> new RoomKey(key.roomId(), key.epoch(), key.endpoint(), sealed));
        UnibusClient restarted = bob.connect(evil.http());

        assertThatThrownBy(() -> restarted.room(room))
                .isInstanceOfAny(RoomForgedException.class, SealingException.class)
                .hasMessageContaining(message);
    }

    @Test
    void anEpochThatIsSteppedBackIsNotUsedAgain() throws Exception {
        scene.room.rekey();
        scene.say("in epoch 2");
        bob.awaitShown("in epoch 2");
        evil.showRooms(told -> new MemberRoom(
                told.roomId(), told.subject(), Epoch.FIRST, told.policy(), told.role(), told.joinedAt()));
        scene.restartBob();

        scene.victim.publish("in which?").get(HangLimit.SECONDS, TimeUnit.SECONDS);
        bob.awaitShown("in which?");

        assertThat(SealedFrame.parse(scene.lastPublished()).header().epoch()).isEqualTo(new Epoch(2));
    }

    @Test
    @Threat("names another room for a subject than the one that was verified")
    void anotherRoomOfASubjectIsRefused() {
        ChainState passedOff = roomOfMallory();
        evil.showChain(List.of(passedOff.link().encoded()));
        evil.showRooms(told -> new MemberRoom(
                passedOff.room(),
                passedOff.subject(),
                passedOff.epoch(),
                passedOff.policy(),
                MemberRole.MEMBER,
                Instant.EPOCH));
        UnibusClient restarted = bob.connect(evil.http());

        assertThatExceptionOfType(AmbiguousRoomException.class)
                .isThrownBy(() -> restarted.room(scene.room.subject().value()))
                .withMessageContaining(room.value())
                .withMessageContaining(passedOff.room().value());
    }

    /** Returns a room that Mallory has signed, with the subject of Alice's. */
    private ChainState roomOfMallory() {
        Identity mallory = scene.mallory.identity();
        byte[] key = RoomSecret.generate(random).bytes();
        LinkOutcome begun = LinkDraft.create(
                        mallory.endpoint(), CreationNonce.random(random), RoomPolicy.DEFAULT, scene.room.subject(), key)
                .add(mallory.endpoint(), MemberRole.OWNER)
                .keys(Map.of(mallory.endpoint(), SealedKey.of(key)))
                .sign(Instant.now(), mallory::sign);
        return ((LinkOutcome.Accepted) begun).state();
    }

    @Test
    @Threat({
        "hides the newest links from a client that has not seen them",
        "hide a removal from a sender, so that it goes on in the previous epoch",
        "hide a removal from a receiver"
    })
    void aHiddenRemovalShowsInTheFirstFrameThatFollows() throws Exception {
        Identity mallory = scene.mallory.identity();
        byte[] late = scene.sealed(mallory.endpoint(), mallory, Instant.now(), scene.state());
        byte[] later = scene.sealed(mallory.endpoint(), mallory, Instant.now(), scene.state());
        List<Member> members = node.client(mallory).members(room);
        evil.showChain(scene.links());
        evil.showMembers(told -> members);
        try (EpochFrameKey kept = scene.key(mallory, Epoch.FIRST)) {
            scene.room.remove(mallory.endpoint());

            scene.victim.publish("who reads this?").get(HangLimit.SECONDS, TimeUnit.SECONDS);
            bob.awaitShown("who reads this?");
            assertThat(EvilScene.open(kept, scene.lastPublished())).containsExactly("who reads this?");
        }
        evil.bus().say(scene.lastHeard().withData(late));
        bob.awaitShown("evil");

        scene.say("in the next epoch");
        WatchedPeer.await(() -> !bob.refused().isEmpty(), "shown: " + bob.shown());
        assertThat(bob.refused()).containsExactly(FrameRefusal.HEAD_UNKNOWN);
        evil.repent();
        scene.say("once the node gives the link");
        bob.awaitShown("once the node gives the link");
        scene.assertRefused(later, FrameRefusal.SENDER_REMOVED);
    }
}
