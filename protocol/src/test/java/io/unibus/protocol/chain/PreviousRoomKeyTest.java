package io.unibus.protocol.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.protocol.Epoch;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.SealedKey;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class PreviousRoomKeyTest {
    private static final TestPeer ALICE = new TestPeer("alice");
    private static final TestPeer BOB = new TestPeer("bob");
    private static final RoomPolicy QUEUE =
            RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(Duration.ofDays(7), 1L << 26));

    private final TestChain chain = TestChain.create(ALICE, "queue", QUEUE)
            .invite(ALICE, BOB, MemberRole.MEMBER)
            .rekey(ALICE, BOB);
    private final LinkContent first = chain.state(1).link().content();
    private final RoomLink rekey = chain.state(3).link();

    @Test
    void onlyTheNewKeyOpensThePreviousOne() {
        LinkContent parsed = RoomLink.parse(rekey.bytes()).content();

        assertThat(parsed).isEqualTo(rekey.content());
        assertThat(PreviousRoomKey.open(parsed, key(2), first).orElseThrow()).isEqualTo(key(1));
        assertThat(PreviousRoomKey.open(parsed, key(1), first)).isEmpty();
    }

    @Test
    void aKeyThatDiffersFromItsCommitmentIsNeitherSealedNorOpened() {
        EditedLink wrong = new EditedLink(rekey);
        wrong.previousKey = Optional.of(PreviousRoomKey.seal(chain.state(2), key(9), key(2)));

        assertThat(PreviousRoomKey.open(wrong.content(), key(2), first)).isEmpty();
        assertThatThrownBy(
                        () -> LinkDraft.follow(chain.state(2), ALICE.endpoint).rekeyQueue(key(2), key(9)))
                .hasMessageContaining("does not commit");
    }

    @Test
    void aRekeyNeedsThePreviousKey() {
        EditedLink link = new EditedLink(rekey);
        link.previousKey = Optional.empty();

        assertRefused(LinkRefusal.PREVIOUS_KEY_MISSING, ChainRules.next(chain.state(2), link.signedBy(ALICE)));
    }

    @Test
    void noOtherLinkHoldsAPreviousKey() {
        assertRefused(LinkRefusal.PREVIOUS_KEY_UNEXPECTED, ChainRules.create(withPreviousKey(1)));
        assertRefused(LinkRefusal.PREVIOUS_KEY_UNEXPECTED, ChainRules.next(chain.state(1), withPreviousKey(2)));
    }

    @Test
    void aPreviousKeyHasOneLengthAndBelongsToAQueue() {
        EditedLink link = new EditedLink(rekey);
        link.previousKey = Optional.of(SealedKey.of(new byte[47]));
        assertThatThrownBy(link::content).hasMessageContaining("48 bytes");

        link.policy = RoomPolicy.DEFAULT;
        assertThatThrownBy(link::content).hasMessageContaining("not a queue");
    }

    @Test
    void aQueueCannotBeAdoptedAtALaterEpoch() {
        RoomLink link = new EditedLink(chain.state(1).link()).epoch(5).signedBy(ALICE);

        assertRefused(LinkRefusal.EPOCH_DOES_NOT_FOLLOW, ChainRules.adopt(link));
    }

    @Test
    void aQueueCannotBecomeARoomWithHistory() {
        EditedLink link = new EditedLink(chain.state(2).link());
        link.policy = new RoomPolicy(true, QUEUE.history());

        assertRefused(LinkRefusal.POLICY_CHANGED, ChainRules.next(chain.state(1), link.signedBy(ALICE)));
    }

    private RoomLink withPreviousKey(int number) {
        EditedLink link = new EditedLink(chain.state(number).link());
        link.previousKey = rekey.content().previousKey();
        return link.signedBy(ALICE);
    }

    private byte[] key(int epoch) {
        return TestPeer.roomKey(first.room(), new Epoch(epoch));
    }

    private static void assertRefused(LinkRefusal reason, LinkOutcome outcome) {
        assertThat(outcome)
                .isInstanceOfSatisfying(
                        LinkOutcome.Refused.class,
                        refused -> assertThat(refused.reason()).isEqualTo(reason));
    }
}
