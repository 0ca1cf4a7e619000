package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.unibus.protocol.EncodedLink;
import io.unibus.protocol.EndpointSigner;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.InviteRequest;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.RoomLink;
import io.unibus.protocol.frame.EpochFrameKey;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.FrameRefusal;
import io.unibus.protocol.frame.FrameSealer;
import io.unibus.protocol.frame.ReplayGuard;
import io.unibus.protocol.frame.SealedFrame;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests what an evil member, a former one and a thief can do to a peer: it refuses each attempt with the reason, and
 * shows nothing of it.
 */
final class EvilPeerIT extends EvilSceneBase {
    private static final SecureRandom random = new SecureRandom();

    private Identity alice;
    private Identity mallory;

    @BeforeEach
    void meet() throws Exception {
        alice = scene.alice.identity();
        mallory = scene.mallory.identity();
    }

    private static byte[] seal(FrameSealer sealer, String text, ChainState state) {
        return seal(sealer, text, Instant.now(), state);
    }

    private static byte[] seal(FrameSealer sealer, String text, Instant time, ChainState state) {
        return sealer.seal(List.of(FrameMessage.ofText(text)), time, state).array();
    }

    @Test
    void bytesThatAreNoFrameAreRefused() throws Exception {
        byte[] newer = scene.lastHeard().data();
        newer[0] = 2;

        scene.assertRefused(new byte[] {1, 2, 3}, FrameRefusal.MALFORMED);
        scene.assertRefused(new byte[0], FrameRefusal.MALFORMED);
        scene.assertRefused(newer, FrameRefusal.NEWER_VERSION);
    }

    @Test
    @Threat("sign as another")
    void aFrameInTheNameOfAFellowMemberIsRefused() throws Exception {
        scene.assertRefused(
                scene.sealed(alice.endpoint(), mallory, Instant.now(), scene.state()), FrameRefusal.SIGNATURE_WRONG);
    }

    @Test
    @Threat("put what another signed into a frame of one's own")
    void aSignatureOfAnotherFrameIsRefused() throws Exception {
        ChainState state = scene.state();
        List<byte[]> signatures = new ArrayList<>();
        EndpointSigner kept = text -> {
            signatures.add(alice.sign(text));
            return signatures.get(0);
        };
        try (EpochFrameKey key = scene.key(mallory, state.epoch());
                FrameSealer asAlice = key.newSealer(alice.endpoint(), kept, random);
                FrameSealer asMallory = key.newSealer(mallory.endpoint(), text -> signatures.get(0), random)) {
            seal(asAlice, "evil", state);

            scene.assertRefused(seal(asAlice, "evil", state), FrameRefusal.SIGNATURE_WRONG);
            scene.assertRefused(seal(asMallory, "evil", state), FrameRefusal.SIGNATURE_WRONG);
        }
    }

    @Test
    @Threat("add a reader, who then writes")
    void aStrangerWithTheKeyIsRefused() throws Exception {
        Identity stranger = Identity.generate(random);

        scene.assertRefused(
                scene.sealed(stranger.endpoint(), stranger, Instant.now(), scene.state()),
                FrameRefusal.SENDER_NOT_MEMBER);
    }

    @Test
    void aFrameOfAnotherTimeIsRefused() throws Exception {
        Instant now = Instant.now();
        ChainState state = scene.state();

        scene.assertRefused(
                scene.sealed(mallory.endpoint(), mallory, now.minus(Duration.ofMinutes(6)), state),
                FrameRefusal.TOO_OLD);
        scene.assertRefused(
                scene.sealed(mallory.endpoint(), mallory, now.plus(Duration.ofMinutes(6)), state),
                FrameRefusal.CLOCK_AHEAD);
    }

    @Test
    @Threat("write under an old head to hide that one was removed")
    void whoWasRemovedIsRefused() throws Exception {
        byte[] before = scene.sealed(mallory.endpoint(), mallory, Instant.now(), scene.state());
        scene.room.remove(mallory.endpoint());
        scene.say("under the new key");
        scene.bob.awaitShown("under the new key");

        scene.assertRefused(before, FrameRefusal.SENDER_REMOVED);
    }

    @Test
    @Threat("use a number twice, with two contents")
    void ofTwoFramesWithOneNumberOnlyTheFirstIsTaken() throws Exception {
        ChainState state = scene.state();
        SecureRandom always = new SameRandom();
        try (EpochFrameKey key = scene.key(mallory, state.epoch());
                FrameSealer first = key.newSealer(mallory.endpoint(), mallory::sign, always);
                FrameSealer second = key.newSealer(mallory.endpoint(), mallory::sign, always)) {
            scene.evil.bus().say(scene.lastHeard().withData(seal(first, "yes", state)));
            scene.bob.awaitShown("yes");

            scene.assertRefused(seal(second, "no", state), FrameRefusal.REPLAYED);
        }
    }

    @Test
    @Threat("begin sessions without end, to have others forgotten")
    void sessionsWithoutEndCostOnlyTheirSender() throws Exception {
        ChainState state = scene.state();
        byte[] ofAlice = scene.lastHeard().data();
        Instant begin = Instant.now();
        List<byte[]> frames = new ArrayList<>();
        try (EpochFrameKey key = scene.key(mallory, state.epoch())) {
            for (int i = 0; i <= ReplayGuard.MAX_SESSIONS; i++) {
                try (FrameSealer sealer = key.newSealer(mallory.endpoint(), mallory::sign, random)) {
                    frames.add(seal(sealer, "session " + i, begin.plusMillis(i), state));
                }
            }
        }
        for (byte[] frame : frames) {
            scene.evil.bus().say(scene.lastHeard().withData(frame));
        }
        scene.bob.awaitShown("session " + ReplayGuard.MAX_SESSIONS);

        scene.assertRefused(frames.get(0), FrameRefusal.SESSION_FORGOTTEN);
        scene.assertRefused(ofAlice, FrameRefusal.REPLAYED);
        scene.say("still heard");
        scene.bob.awaitShown("still heard");
    }

    @Test
    @Threat("have frames verified in vain")
    void whatCostsNothingIsAskedFirst() throws Exception {
        byte[] frame = scene.lastHeard().data();
        frame[frame.length - 1] ^= 1; // opening it with a key would show this

        scene.assertRefused(frame, FrameRefusal.REPLAYED);
    }

    @Test
    @Threat("deny having written")
    void aFrameProvesWhoWroteIt() throws Exception {
        byte[] frame = scene.lastHeard().data();

        assertThat(SealedFrame.parse(frame).header().sender()).isEqualTo(alice.endpoint());
        try (EpochFrameKey key = scene.key(mallory, Epoch.FIRST)) {
            assertThat(EvilScene.open(key, frame)).containsExactly("genuine"); // and only with the sender's signature
        }
    }

    @Test
    @Threat("read past frames with a stolen seed")
    void aSeedOpensTheFramesOfAllEpochs() throws Exception {
        byte[] past = scene.lastHeard().data();
        scene.room.rekey();
        scene.room.rekey();

        try (EpochFrameKey key = scene.key(scene.bob.identity(), Epoch.FIRST)) {
            assertThat(EvilScene.open(key, past)).containsExactly("genuine");
        }
    }

    @Test
    @Threat("read with a key that is left in memory")
    void aKeyThatWasClosedIsWiped() {
        EpochFrameKey key = scene.key(mallory, Epoch.FIRST);
        key.close();

        assertThatIllegalStateException()
                .isThrownBy(() ->
                        key.newSealer(mallory.endpoint(), mallory::sign, random).close());
    }

    /** The honest node refuses the link, and so does whoever is shown it by an evil one. */
    @Test
    @Threat("shows a link that breaks a rule, is not signed by its author, is damaged, or of another room")
    void aLinkOfAnOwnerWhoIsNoneAnyMoreIsRefused() {
        Identity ghost = Identity.generate(random);
        scene.room.remove(mallory.endpoint());
        scene.room.invite(mallory.endpoint(), MemberRole.OWNER, Optional.empty());
        scene.room.remove(mallory.endpoint());
        ChainState after = scene.victim.verify().orElseThrow().state();
        RoomLink link = ForgedLinks.adding(after, ghost.endpoint(), mallory.endpoint(), mallory);

        InviteRequest request = new InviteRequest(
                ghost.endpoint(),
                MemberRole.OWNER,
                after.epoch(),
                Optional.of(SealedKey.of(new byte[] {1})),
                Optional.of(link.encoded()));
        assertThatExceptionOfType(ProblemException.class)
                .isThrownBy(() -> node.client(mallory).invite(scene.room.id(), request));
        assertThatExceptionOfType(ProblemException.class)
                .isThrownBy(() -> node.client(alice).invite(scene.room.id(), request))
                .matches(e -> e.hasCode("link-does-not-match"));
        List<EncodedLink> chain = new ArrayList<>(scene.links());
        chain.add(link.encoded());
        scene.evil.showChain(chain);
        assertThatExceptionOfType(RoomForgedException.class)
                .isThrownBy(() -> scene.victim.verify())
                .withMessageContaining("author-not-owner")
                .withMessageContaining(mallory.endpoint().nkey());
    }

    /** An owner and a node that work together show two members two chains: the first frame that crosses shows it. */
    @Test
    @Threat("show two members two chains")
    void aFrameOfAnotherChainShowsTheFork() throws Exception {
        ChainState hidden =
                scene.hidden(scene.state(), Identity.generate(random).endpoint());
        scene.room.invite(Identity.generate(random).endpoint());
        scene.say("after the invitation");
        scene.bob.awaitShown("after the invitation");

        scene.assertRefused(scene.sealed(mallory.endpoint(), mallory, Instant.now(), hidden), FrameRefusal.FORK);
    }

    /** Any member can name a link that nobody signed. */
    @Test
    @Threat("claim a fork, to have others give up the room")
    void aClaimedForkEndsNoRoom() throws Exception {
        ChainState invented =
                scene.hidden(scene.state(), Identity.generate(random).endpoint());
        scene.room.invite(Identity.generate(random).endpoint());
        scene.say("after the invitation");
        scene.bob.awaitShown("after the invitation");
        scene.assertRefused(scene.sealed(mallory.endpoint(), mallory, Instant.now(), invented), FrameRefusal.FORK);

        scene.say("goes on");

        scene.bob.awaitShown("goes on");
        assertThat(scene.bob.broken()).isEmpty();
    }

    /** Random bytes that begin the same session each time. */
    private static final class SameRandom extends SecureRandom {
        private static final long serialVersionUID = 1L;

        @Override
        public void nextBytes(byte[] bytes) {
            Arrays.fill(bytes, (byte) 7);
        }
    }
}
