package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.internal.chain.RoomChains;
import io.unibus.client.internal.chain.RoomEpochs;
import io.unibus.client.internal.state.MemoryPins;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.LinkDraft;
import io.unibus.protocol.chain.LinkOutcome;
import io.unibus.protocol.chain.RoomLink;
import io.unibus.protocol.frame.EpochFrameKey;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class QueueKeysTest {
    private static final RoomPolicy QUEUE =
            RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(Duration.ofDays(7), 1L << 26));

    private final SeededRandom random = SeededRandom.fresh();
    private final Identity owner = Identity.generate(random);
    private final Identity worker = Identity.generate(random);
    private final Identity other = Identity.generate(random);
    private FakeNode node;
    private Rooms rooms;
    private RoomId room;

    @BeforeEach
    void start() throws IOException {
        node = FakeNode.start();
        rooms = new Rooms(clientOf(owner), owner);
        room = rooms.create(Optional.empty(), QUEUE).roomId();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void aNewcomerOpensHundredsOfEpochsWithOneRequest() {
        RoomSecret secret = rooms.secret(room, Epoch.FIRST);
        for (int i = 1; i < 300; i++) {
            secret = rekeyInNode(secret, link -> link);
        }
        invite(worker);

        try (RoomEpochs epochs = epochsOf(worker)) {
            int before = node.requests().size();
            assertAllKeys(epochs, 300);
            assertThat(epochs.fetchKey(new Epoch(301))).isFalse();
            assertThat(node.requests()).hasSize(before + 1);
        }
    }

    @Test
    void aMemberThatReturnsOpensTheEpochsThatItMissed() {
        invite(worker);
        invite(other);
        rooms.remove(room, worker.endpoint());
        new Rooms(clientOf(other), other).remove(room, other.endpoint());
        rooms.rekey(room);
        rooms.rekey(room);
        invite(worker);

        try (RoomEpochs epochs = epochsOf(worker)) {
            assertAllKeys(epochs, 4);
        }
    }

    @Test
    void anOpenRoomFillsInTheEpochsThatItSkipped() {
        invite(worker);
        try (RoomEpochs epochs = epochsOf(worker)) {
            rooms.rekey(room);
            rooms.rekey(room);
            assertThat(epochs.fetchLink(4, System.nanoTime())).isTrue();
            assertAllKeys(epochs, 3);
        }
    }

    @Test
    void aRekeyAfterARollbackHoldsTheKeyOfTheRestoredEpoch() {
        invite(other);
        rooms.rekey(room);
        rooms.remove(room, other.endpoint());
        node.room(room).rollBack(3);
        rooms.rollback(room).accept();
        Epoch last = rooms.rekey(room).epoch();
        invite(worker);

        try (RoomEpochs epochs = epochsOf(worker)) {
            assertAllKeys(epochs, last.number());
        }
    }

    @Test
    void aWrongPreviousKeyFailsOnlyThoseWhoNeedIt() {
        rekeyInNode(rooms.secret(room, Epoch.FIRST), link -> {
            int rightsField = 2 + link.content().rights().orElseThrow().encode().length;
            int fieldsOfRules = 3 + 3 + 2;
            int lastOfPreviousKey = link.bytes().length - RoomLink.SIGNATURE_BYTES - 3 - rightsField - fieldsOfRules;
            return ForgedLinks.signedAgain(RoomLink.parse(ForgedLinks.changed(link, lastOfPreviousKey)), owner);
        });
        rooms.rekey(room);
        invite(worker);

        try (RoomEpochs ofOwner = epochsOf(owner);
                RoomEpochs ofNewcomer = epochsOf(worker)) {
            assertAllKeys(ofOwner, 3);
            assertThat(ofNewcomer.fetchKey(new Epoch(2))).isTrue();
            assertThatThrownBy(() -> ofNewcomer.fetchKey(Epoch.FIRST))
                    .isInstanceOf(RoomForgedException.class)
                    .hasMessageContaining("wrong previous key");
        }
    }

    /** Rekeys the room of the owner alone, without requests. */
    private RoomSecret rekeyInNode(RoomSecret ending, UnaryOperator<RoomLink> edit) {
        ChainState before = node.room(room).chain().orElseThrow();
        RoomSecret next = RoomSecret.generate(random);
        Endpoint self = owner.endpoint();
        Map<Endpoint, SealedKey> keys =
                Map.of(self, next.seal(room, before.epoch().next(), self, self));
        LinkOutcome signed = LinkDraft.follow(before, self)
                .rekeyQueue(next.bytes(), ending.bytes())
                .keys(keys)
                .sign(Instant.EPOCH, owner::sign);
        RoomLink link = edit.apply(((LinkOutcome.Accepted) signed).state().link());
        node.room(room).add(ChainState.restore(link, before.members().values()), keys);
        return next;
    }

    /** Asserts that all keys are known. A key that differs from its commitment cannot be derived. */
    private static void assertAllKeys(RoomEpochs epochs, long last) {
        for (long number = last; number >= 1; number--) {
            Epoch epoch = new Epoch(number);
            assertThat(epochs.fetchKey(epoch)).isTrue();
            assertThat(epochs.keyOf(epoch).map(EpochFrameKey::epoch)).contains(epoch);
        }
    }

    private void invite(Identity guest) {
        rooms.invite(room, guest.endpoint(), MemberRole.MEMBER);
    }

    private RoomEpochs epochsOf(Identity member) {
        ControlPlaneClient client = clientOf(member);
        RoomChains chains = new RoomChains(client.routes(), new MemoryPins());
        SignedChanges changes = new SignedChanges(client, member, random, chains);
        return RoomEpochs.open(member.endpoint(), changes.chain(room), chains, changes, System::nanoTime);
    }

    private ControlPlaneClient clientOf(Identity identity) {
        return ControlPlaneClient.of(node.url(), identity);
    }
}
