package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.protocol.Epoch;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a room that an earlier version created, in epoch 3, when it gets its first link. */
final class RoomAdoptionTest {
    private static final Epoch THIRD = new Epoch(3);
    private static final Epoch FOURTH = new Epoch(4);

    private final RoomId room = new RoomId("build-room");
    private final SeededRandom random = SeededRandom.fresh();
    private final Identity owner = Identity.generate(random);
    private final Identity bot = Identity.generate(random);
    private final Identity other = Identity.generate(random);
    private final RoomSecret secret = RoomSecret.generate(random);

    private FakeNode node;
    private FakeRoom fake;
    private Rooms rooms;

    @BeforeEach
    void makeRoomOfEarlierBuild() throws IOException {
        node = FakeNode.start();
        fake = node.add(FakeRoom.ofEarlierBuild(room, THIRD, secret, owner.endpoint(), bot.endpoint()));
        rooms = roomsOf(owner);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void anAdoptedRoomHasAChainAndAFreshKey() {
        VerifiedChain chain = rooms.adopt(room, fake.members());

        assertThat(chain.head()).isEqualTo(fake.head().orElseThrow());
        assertThat(chain.head().number()).isEqualTo(1);
        assertThat(chain.state().epoch()).isEqualTo(FOURTH);
        assertThat(chain.state().members()).containsOnlyKeys(owner.endpoint(), bot.endpoint());
        assertThat(chain.isTrustedOnFirstUse()).isTrue();
        assertThat(node.writes()).containsExactly("POST /rooms/" + room + "/rekey as " + owner.endpoint());
    }

    @Test
    void othersVerifyAnAdoptedRoom() {
        VerifiedChain adopted = rooms.adopt(room, fake.members());
        Rooms others = roomsOf(bot);

        VerifiedChain chain = others.verify(room).orElseThrow();

        assertThat(chain.isTrustedOnFirstUse()).isTrue();
        assertThat(chain.fingerprint().digits()).isEqualTo(adopted.fingerprint().digits());
        assertThat(others.secret(room, FOURTH).bytes())
                .isEqualTo(rooms.secret(room, FOURTH).bytes());
        assertThat(others.secret(room, THIRD).bytes()).isEqualTo(secret.bytes()); // nobody has committed to it
    }

    @Test
    void anAdoptedRoomIsChangedByLinks() {
        rooms.adopt(room, fake.members());

        rooms.invite(room, other.endpoint(), MemberRole.MEMBER);
        rooms.remove(room, bot.endpoint());

        assertThat(fake.head().orElseThrow().number()).isEqualTo(3);
        assertThat(roomsOf(other).verify(room).orElseThrow().state().members())
                .containsOnlyKeys(owner.endpoint(), other.endpoint());
    }

    @Test
    void aLaterKeyOfAnAdoptedRoomNeedsACommitment() {
        rooms.adopt(room, fake.members());
        Epoch later = new Epoch(9);
        fake.swapKey(later, owner.endpoint(), secret.seal(room, later, owner.endpoint(), owner.endpoint()));
        fake.swapKey(FOURTH, owner.endpoint(), secret.seal(room, FOURTH, owner.endpoint(), owner.endpoint()));

        for (Epoch epoch : List.of(FOURTH, later)) {
            assertThatExceptionOfType(RoomForgedException.class)
                    .isThrownBy(() -> rooms.secret(room, epoch))
                    .withMessageContaining("its key of epoch " + epoch + " is not the one that an owner committed to");
        }
    }

    @Test
    void othersThanTheConfirmedMembersAreNotAdopted() {
        List<Member> less = List.of(fake.member(owner.endpoint()).orElseThrow());
        List<Member> more = new ArrayList<>(fake.members());
        more.add(new Member(other.endpoint(), MemberRole.MEMBER, Instant.EPOCH));

        assertThatExceptionOfType(ProblemException.class)
                .isThrownBy(() -> rooms.adopt(room, less))
                .satisfies(e -> assertThat(e.code()).isEqualTo("keys-do-not-cover-members"))
                .satisfies(e -> assertThat(e.missing()).containsExactly(bot.endpoint()));
        assertThatExceptionOfType(ProblemException.class)
                .isThrownBy(() -> rooms.adopt(room, more))
                .satisfies(e -> assertThat(e.code()).isEqualTo("keys-do-not-cover-members"))
                .satisfies(e -> assertThat(e.extra()).containsExactly(other.endpoint()));
        assertThat(fake.head()).isEmpty();
        assertThat(rooms.verify(room)).isEmpty();
    }

    @Test
    void anAdoptionWhoseAnswerIsLostIsSentOnce() {
        node.loseAnswerTo("POST ");

        assertThat(rooms.adopt(room, fake.members()).head())
                .isEqualTo(fake.head().orElseThrow());

        assertThat(node.writes()).hasSize(1);
    }

    @Test
    void aRoomIsAdoptedOnce() {
        rooms.adopt(room, fake.members());

        assertThatExceptionOfType(ProblemException.class)
                .isThrownBy(() -> roomsOf(owner).adopt(room, fake.members()))
                .satisfies(e -> assertThat(e.code()).isEqualTo("chain-conflict"));
        assertThat(node.writes()).hasSize(1);
    }

    @Test
    void aSecondFirstLinkIsNotSignedForANodeThatHidesTheFirst() {
        rooms.adopt(room, fake.members());
        fake.showLinks(List.of());

        assertThatExceptionOfType(RoomRolledBackException.class).isThrownBy(() -> rooms.adopt(room, fake.members()));
        assertThatExceptionOfType(RoomRolledBackException.class).isThrownBy(() -> rooms.rekey(room));
        assertThat(node.writes()).hasSize(1);
    }

    @Test
    void aRoomIsNotChangedBeforeItIsAdopted() {
        assertThat(rooms.verify(room)).isEmpty();

        assertThatExceptionOfType(ProblemException.class)
                .isThrownBy(() -> rooms.invite(room, other.endpoint(), MemberRole.MEMBER))
                .withMessageContaining("unibus room adopt " + room)
                .satisfies(e -> assertThat(e.code()).isEqualTo("link-does-not-match"));
        assertThatExceptionOfType(ProblemException.class)
                .isThrownBy(() -> rooms.secret(room, THIRD))
                .withMessageContaining("unibus room adopt " + room);
        assertThat(node.writes()).isEmpty();
    }

    @Test
    void leavingNeedsNoAdoption() {
        roomsOf(bot).remove(room, bot.endpoint());

        assertThat(fake.member(bot.endpoint())).isEmpty();
    }

    private Rooms roomsOf(Identity identity) {
        return new Rooms(ControlPlaneClient.of(node.url(), identity, HangLimit.DURATION, HangLimit.DURATION), identity);
    }
}
