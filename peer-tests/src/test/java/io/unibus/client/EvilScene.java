package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.node.TestNode;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.EncodedLink;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.chain.ChainRules;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.LinkOutcome;
import io.unibus.protocol.chain.RoomLink;
import io.unibus.protocol.frame.EpochFrameKey;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.FrameOpener;
import io.unibus.protocol.frame.FrameRefusal;
import io.unibus.protocol.frame.FrameRefusedException;
import io.unibus.protocol.frame.FrameSealer;
import io.unibus.protocol.frame.SealedFrame;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A room of Alice, who owns it, with Bob, who reaches it only through an evil node, and Mallory, who is a member and
 * means harm. Bob has heard the word "genuine". Closed by the test.
 */
final class EvilScene implements AutoCloseable {
    private static final SecureRandom random = new SecureRandom();

    final WatchedPeer alice;
    final WatchedPeer bob;
    final WatchedPeer mallory;
    final EvilNode evil;
    /** The room as Alice has it. */
    final BusRoom room;
    /** The room as Bob has it. */
    BusRoom victim;

    private final TestNode node;

    private EvilScene(TestNode node, Path directory, RoomPolicy policy) throws IOException {
        this.node = node;
        this.alice = new WatchedPeer(directory);
        this.bob = new WatchedPeer(directory);
        this.mallory = new WatchedPeer(directory);
        this.evil = EvilNode.before(node);
        this.room = alice.connect(node.http()).createRoom(Optional.empty(), policy);
        room.invite(bob.endpoint());
        room.invite(mallory.endpoint());
        this.victim = bob.join(evil.http(), room.id());
    }

    static EvilScene open(TestNode node, Path directory, RoomPolicy policy) throws Exception {
        EvilScene scene = new EvilScene(node, directory, policy);
        scene.say("genuine");
        scene.bob.awaitShown("genuine");
        return scene;
    }

    /** Makes Alice say something, which Bob need not hear. */
    void say(String text) throws Exception {
        room.publish(text).get(HangLimit.SECONDS, TimeUnit.SECONDS);
    }

    /** Closes Bob's client and connects another, as when his process begins anew. */
    void restartBob() {
        victim = bob.join(evil.http(), room.id());
    }

    /** Returns what Bob's bus has sent him last in the room. */
    BusPacket lastHeard() {
        List<BusPacket> heard = evil.bus()
                .heard(BusSubjects.heard(room.id(), room.subject(), room.info().policy()));
        return heard.get(heard.size() - 1);
    }

    /** Returns the last frame that Bob has published in the room. */
    byte[] lastPublished() {
        List<BusPacket> published = evil.bus()
                .published(BusSubjects.published(
                        room.id(), room.subject(), room.info().policy()));
        return published.get(published.size() - 1).data();
    }

    /** Lets Bob hear a frame, and makes sure that he refuses it for that reason. */
    void assertRefused(byte[] frame, FrameRefusal reason) throws Exception {
        int before = bob.refused().size();
        List<String> shown = List.copyOf(bob.shown());
        evil.bus().say(lastHeard().withData(frame));
        WatchedPeer.await(() -> bob.refused().size() > before, "the frame is not refused; shown: " + bob.shown());
        assertThat(bob.refused()).last().isEqualTo(reason);
        assertThat(bob.shown()).isEqualTo(shown);
    }

    /** Returns the rooms as Mallory can use them through the honest node. */
    Rooms malloryRooms() {
        return new Rooms(node.client(mallory.identity()), mallory.identity());
    }

    ChainState state() {
        return malloryRooms().verify(room.id()).orElseThrow().state();
    }

    /**
     * Returns the state of the room after a link that Alice has signed only for the evil node. The honest one never
     * hears of it.
     */
    ChainState hidden(ChainState before, Endpoint added) {
        RoomLink link = ForgedLinks.adding(before, added, alice.endpoint(), alice.identity());
        return ((LinkOutcome.Accepted) ChainRules.next(before, link)).state();
    }

    /** Returns the chain as the honest node has it. */
    List<EncodedLink> links() {
        return node.client(alice.identity()).links(room.id(), 1).links();
    }

    /** Returns the key of an epoch as a member derives it from its sealed key. */
    EpochFrameKey key(Identity member, Epoch epoch) {
        Rooms rooms = new Rooms(node.client(member), member);
        rooms.verify(room.id());
        RoomLink begin = rooms.chains().storedLinks(room.id(), 1).stream()
                .filter(link -> link.content().epoch().equals(epoch))
                .findFirst()
                .orElseThrow();
        return EpochFrameKey.derive(begin, rooms.secret(room.id(), epoch).bytes());
    }

    /** Returns the texts in a frame, as whoever has the key of its epoch reads them. */
    static List<String> open(EpochFrameKey key, byte[] bytes) throws FrameRefusedException {
        SealedFrame frame = SealedFrame.parse(bytes);
        try (FrameOpener opener =
                key.opener(frame.header().sender(), frame.header().session())) {
            return opener.open(frame).messages().stream()
                    .map(FrameMessage::text)
                    .toList();
        }
    }

    /** Returns a frame that says "evil", sealed with the key that Mallory has. */
    byte[] sealed(Endpoint sender, Identity signer, Instant time, ChainState state) {
        try (EpochFrameKey key = key(mallory.identity(), state.epoch());
                FrameSealer sealer = key.newSealer(sender, signer::sign, random)) {
            return sealer.seal(List.of(FrameMessage.ofText("evil")), time, state)
                    .array();
        }
    }

    @Override
    public void close() throws IOException {
        alice.close();
        bob.close();
        mallory.close();
        evil.close();
    }
}
