package io.unibus.protocol.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomPolicy;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests the links of version 3. */
final class ResizeTest {
    private static final TestPeer ALICE = new TestPeer("alice");
    private static final TestPeer BOB = new TestPeer("bob");
    private static final TestPeer CAROL = new TestPeer("carol");
    private static final HistoryPolicy FIRST = new HistoryPolicy(Duration.ofDays(7), 8 << 20);
    private static final HistoryPolicy LARGER = new HistoryPolicy(Duration.ofDays(1), 16 << 20);
    private static final HistoryPolicy SMALLER = new HistoryPolicy(Duration.ofDays(30), 4 << 20);

    private final TestChain queue = TestChain.create(ALICE, "queue", RoomPolicy.DEFAULT.withQueue(FIRST))
            .invite(ALICE, BOB, MemberRole.MEMBER);

    @Test
    void onlyAChangeOfTheLimitsBeginsVersionThree() {
        queue.resize(ALICE, FIRST).resize(ALICE, LARGER).rekey(ALICE).invite(ALICE, CAROL, "send");

        assertThat(queue.links())
                .extracting(link -> link.content().isResized())
                .containsExactly(false, false, false, true, true, true);
        assertThat(queue.links())
                .allSatisfy(link ->
                        assertThat(RoomLink.parse(link.bytes()).content()).isEqualTo(link.content()));
        assertThat(queue.state(5).rights())
                .as("a resize gives a queue no flows")
                .isEmpty();
        assertThat(queue.state().policy()).isEqualTo(RoomPolicy.DEFAULT.withQueue(LARGER));
    }

    @Test
    void historyShrinksButAQueueDoesNot() {
        TestChain history = TestChain.create(ALICE, "log", RoomPolicy.DEFAULT.withHistory(FIRST))
                .resize(ALICE, SMALLER);
        assertThat(history.state().policy().history()).contains(SMALLER);

        queue.resize(ALICE, LARGER);
        assertRefused(LinkRefusal.POLICY_CHANGED, ALICE, link -> link.policy = RoomPolicy.DEFAULT.withQueue(SMALLER));
    }

    @Test
    void resizeNeedsAnOwnerANewEpochItsLabelAndTheSameKindOfRoom() {
        queue.resize(ALICE, LARGER);

        assertRefused(LinkRefusal.AUTHOR_NOT_OWNER, BOB, link -> link.author(BOB));
        assertRefused(
                LinkRefusal.POLICY_CHANGED,
                ALICE,
                link -> link.epoch = queue.state(2).epoch());
        assertRefused(LinkRefusal.POLICY_CHANGED, ALICE, link -> link.isResized = false);
        assertRefused(LinkRefusal.POLICY_CHANGED, ALICE, link -> link.policy = RoomPolicy.DEFAULT.withQueue(FIRST));
        assertRefused(LinkRefusal.POLICY_CHANGED, ALICE, link -> {
            link.policy = RoomPolicy.DEFAULT.withHistory(LARGER);
            link.previousKey = Optional.empty();
        });
    }

    @Test
    void noOlderVersionFollows() {
        queue.resize(ALICE, LARGER).rekey(ALICE);

        assertRefused(LinkRefusal.POLICY_CHANGED, ALICE, link -> link.isResized = false);
    }

    @Test
    void firstLinkIsNeverOfVersionThree() {
        EditedLink first = new EditedLink(queue.state(1).link());
        first.isResized = true;

        assertThatThrownBy(first::content).isInstanceOf(MalformedException.class);
    }

    private void assertRefused(LinkRefusal reason, TestPeer signer, Consumer<EditedLink> editOfLastLink) {
        EditedLink link = new EditedLink(queue.state().link());
        editOfLastLink.accept(link);
        assertThat(ChainRules.next(queue.state(queue.length() - 1), link.signedBy(signer)))
                .isInstanceOfSatisfying(
                        LinkOutcome.Refused.class,
                        refused -> assertThat(refused.reason()).isEqualTo(reason));
    }
}
