package io.unibus.protocol.frame;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.protocol.Epoch;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.chain.TestPeer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class KnownChainTest {
    private static final TestPeer ALICE = new TestPeer("alice");
    private static final TestPeer BOB = new TestPeer("bob");
    private static final TestPeer CAROL = new TestPeer("carol");
    private static final List<TestPeer> PEERS = List.of(ALICE, BOB, CAROL);

    /** Carol is added, removed, and added again. */
    private final FrameRoom room = FrameRoom.create(ALICE, "known")
            .invite(ALICE, BOB, MemberRole.OWNER)
            .invite(BOB, CAROL, MemberRole.MEMBER)
            .rekey(ALICE, CAROL)
            .invite(ALICE, CAROL, MemberRole.MEMBER)
            .remove(BOB, BOB)
            .rekey(ALICE);

    @Test
    void chainTellsWhoWasAMemberAfterEachLink() {
        assertTells(room.known(), 1);
    }

    @Test
    void chainThatBeganLaterTellsFromThere() {
        for (int first = 1; first <= room.length(); first++) {
            assertTells(room.known(first, room.length()), first);
        }
    }

    @Test
    void earlierLinksCanBeAddedBefore() {
        for (int start = 1; start <= room.length(); start++) {
            KnownChain chain = room.known(start, start);
            for (int number = start - 1; number >= 1; number--) {
                chain.prepend(room.state(number).link());
                assertThat(chain.firstNumber()).isEqualTo(number);
            }
            for (int number = start + 1; number <= room.length(); number++) {
                chain.append(room.state(number), 0);
            }
            assertTells(chain, 1);
        }
    }

    @Test
    void onlyTheNextLinkFollows() {
        KnownChain chain = room.known(1, 2);
        assertThatThrownBy(() -> chain.append(room.state(2), 0)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> chain.append(room.state(4), 0)).hasMessageContaining("link 4");
        FrameRoom fork = FrameRoom.create(ALICE, "known")
                .invite(ALICE, CAROL, MemberRole.OWNER)
                .rekey(ALICE);
        assertThatThrownBy(() -> chain.append(fork.state(3), 0)).isInstanceOf(IllegalArgumentException.class);
        FrameRoom other = FrameRoom.create(ALICE, "other").invite(ALICE, BOB, MemberRole.OWNER);
        assertThatThrownBy(() -> other.known(1, 1).append(room.state(2), 0))
                .isInstanceOf(IllegalArgumentException.class);
        KnownChain late = room.known(4, 4);
        assertThatThrownBy(() -> late.prepend(room.state(2).link())).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> late.prepend(fork.state(3).link())).isInstanceOf(IllegalArgumentException.class);
        assertThat(chain.head()).isEqualTo(room.state(2).head());
        assertThat(late.firstNumber()).isEqualTo(4);
    }

    @Test
    void linkThatBeganAnEpochIsKnownWithTheOneBeforeIt() {
        KnownChain chain = room.known(4, room.length());
        assertThat(chain.epochStart(Epoch.FIRST)).isEmpty();
        assertThat(chain.epochStart(new Epoch(2))).isEmpty();
        assertThat(chain.epochStart(new Epoch(3)))
                .contains(room.state(7).link().content().time());
        chain.prepend(room.state(3).link());
        assertThat(chain.epochStart(new Epoch(2)))
                .contains(room.state(4).link().content().time());
        chain.prepend(room.state(2).link());
        assertThat(chain.epochStart(Epoch.FIRST)).isEmpty();
        chain.prepend(room.state(1).link());
        assertThat(chain.epochStart(Epoch.FIRST))
                .contains(room.state(1).link().content().time());
        assertThat(chain.epochStart(new Epoch(4))).isEmpty();
    }

    @Test
    void ageOfTheEpochCountsFromTheLinkThatBeganIt() {
        KnownChain chain = KnownChain.startingAt(room.state(3), 100);
        assertThat(chain.currentEpoch(150)).isEqualTo(new KnownChain.CurrentEpoch(Epoch.FIRST, Duration.ofNanos(50)));
        chain.append(room.state(4), 200);
        chain.append(room.state(5), 300);
        assertThat(chain.currentEpoch(350)).isEqualTo(new KnownChain.CurrentEpoch(new Epoch(2), Duration.ofNanos(150)));
    }

    private void assertTells(KnownChain chain, int first) {
        assertThat(chain.room()).isEqualTo(room.room());
        assertThat(chain.head()).isEqualTo(room.state().head());
        assertThat(chain.state()).isEqualTo(room.state());
        assertThat(chain.knows(first - 1)).isFalse();
        assertThat(chain.knows(room.length() + 1)).isFalse();
        for (int number = first; number <= room.length(); number++) {
            assertThat(chain.knows(number)).isTrue();
            assertThat(chain.place(number))
                    .isEqualTo(FrameHead.of(room.state(number).head()));
            assertThat(chain.epochAt(number)).isEqualTo(room.state(number).epoch());
            for (TestPeer peer : PEERS) {
                assertThat(chain.wasMember(peer.endpoint, number))
                        .describedAs(peer + " after link " + number + ", known from " + first)
                        .isEqualTo(room.state(number).member(peer.endpoint).isPresent());
            }
        }
    }
}
