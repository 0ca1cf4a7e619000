package io.unibus.client.room;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.client.ChainRollback;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.FakeNode;
import io.unibus.client.FakeRoom;
import io.unibus.client.ForgedLinks;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.RoomForgedException;
import io.unibus.client.RoomForkedException;
import io.unibus.client.RoomRolledBackException;
import io.unibus.client.Rooms;
import io.unibus.client.SeededRandom;
import io.unibus.client.StateDirectory;
import io.unibus.client.StateDirectoryException;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.chain.RoomLink;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node that was restored from a backup, with an owner who has verified all four links. */
final class ChainRollbackTest {
    private final SeededRandom random = SeededRandom.fresh();
    private final Identity owner = Identity.generate(random);
    private final Identity bot = Identity.generate(random);
    private final Identity other = Identity.generate(random);

    private FakeNode node;
    private FakeRoom fake;
    private StateDirectory state;
    private Rooms rooms;
    private List<RoomLink> verified;

    @TempDir
    private Path directory;

    @BeforeEach
    void verifyFourLinks() throws IOException {
        node = FakeNode.start();
        fake = node.add(FakeRoom.madeBy(owner, random));
        fake.joinBy(owner, bot.endpoint(), MemberRole.MEMBER);
        fake.rekeyBy(owner, random, bot.endpoint());
        fake.joinBy(owner, other.endpoint(), MemberRole.MEMBER);
        open();
        rooms.verify(fake.id);
        verified = fake.links();
    }

    @AfterEach
    void stop() {
        state.close();
        node.close();
    }

    @Test
    void linksThatWouldBeGivenUpAreListed() {
        fake.rollBack(2);

        ChainRollback rollback = rooms.rollback(fake.id);

        assertThat(rollback.givenUp()).isEqualTo(verified.subList(2, 4));
        assertThat(rollback.chain().state()).isEqualTo(fake.chain().orElseThrow());
    }

    @Test
    void nothingChangesBeforeItIsAccepted() throws IOException {
        Path file = directory.resolve("owner.state/rooms/" + fake.id + ".links");
        String before = Files.readString(file);
        fake.rollBack(2);

        rooms.rollback(fake.id);

        assertThat(file).hasContent(before);
        assertThatExceptionOfType(RoomRolledBackException.class).isThrownBy(() -> rooms.verify(fake.id));
        restart();
        assertThatExceptionOfType(RoomRolledBackException.class).isThrownBy(() -> rooms.verify(fake.id));
    }

    @Test
    void acceptedChainReplacesTheVerifiedOne() {
        fake.rollBack(2);

        rooms.rollback(fake.id).accept();

        assertThat(rooms.verify(fake.id).orElseThrow().head().number()).isEqualTo(2);
        rooms.remove(fake.id, bot.endpoint());
        restart();
        assertThat(rooms.verify(fake.id).orElseThrow().head())
                .isEqualTo(fake.head().orElseThrow());
        assertThat(rooms.rollback(fake.id).givenUp()).isEmpty();
    }

    @Test
    void nextRekeyRepeatsALostLimitOnce() {
        rooms.allow(fake.id, other.endpoint(), MemberRights.READ);
        fake.rollBack(4);
        rooms.rollback(fake.id).accept();
        restart();
        rooms.rekey(fake.id);
        assertThat(fake.chain().orElseThrow().rightsOf(other.endpoint())).isEqualTo(MemberRights.READ);

        rooms.allow(fake.id, other.endpoint(), MemberRights.ALL);
        rooms.rekey(fake.id);
        assertThat(fake.chain().orElseThrow().rightsOf(other.endpoint())).isEqualTo(MemberRights.ALL);
    }

    @Test
    void nextRekeyRepeatsALostRemovalAlsoAfterARestart() {
        fake.rollBack(2);
        rooms.rollback(fake.id).accept();
        restart();
        assertThat(rooms.rollback(fake.id).lostRemovals()).containsExactly(bot.endpoint());

        rooms.rekey(fake.id);

        assertThat(fake.key(fake.epoch(), bot.endpoint())).isEmpty();
        assertThat(rooms.rollback(fake.id).lostRemovals()).isEmpty();
    }

    @Test
    void memberWhoseRemovalWasLostIsNotPromoted() {
        fake.rollBack(2);
        rooms.rollback(fake.id).accept();

        assertThatExceptionOfType(ProblemException.class)
                .isThrownBy(() -> rooms.promote(fake.id, bot.endpoint()))
                .withMessageContaining("a rollback has lost");
        assertThat(fake.chain().orElseThrow().isOwner(bot.endpoint())).isFalse();
    }

    @Test
    void whoWasAddedAndRemovedByLostLinksHasTheKeyUntilARekey() {
        fake.rollBack(1);
        rooms.rollback(fake.id).accept();
        assertThat(rooms.rollback(fake.id).lostRemovals()).containsExactly(bot.endpoint());

        fake.rekeyBy(owner, random);

        assertThat(rooms.rollback(fake.id).lostRemovals()).isEmpty();
    }

    @Test
    void whoIsInvitedAgainAfterTheRepeatedRemovalStays() {
        fake.rollBack(2);
        rooms.rollback(fake.id).accept();
        fake.rekeyBy(owner, random, bot.endpoint());
        fake.joinBy(owner, bot.endpoint(), MemberRole.MEMBER);

        rooms.rekey(fake.id);

        assertThat(fake.member(bot.endpoint())).isPresent();
    }

    @Test
    void secondRollbackKeepsTheLostRemovalsOfTheFirst() {
        fake.rollBack(2);
        rooms.rollback(fake.id).accept();
        rooms.invite(fake.id, other.endpoint(), MemberRole.MEMBER);
        fake.rollBack(2);

        assertThat(rooms.rollback(fake.id).lostRemovals()).containsExactly(bot.endpoint());
    }

    @Test
    void keptMembersGetTheNextKey() {
        fake.rollBack(2);
        rooms.rollback(fake.id).acceptKeepingMembers();

        rooms.rekey(fake.id);

        assertThat(fake.key(fake.epoch(), bot.endpoint())).isPresent();
    }

    @Test
    void damagedListOfLostRemovalsStopsARekey() throws IOException {
        fake.rollBack(2);
        rooms.rollback(fake.id).accept();
        Path file = Files.writeString(directory.resolve("owner.state/rooms/" + fake.id + ".removed"), "2\nU\n");

        assertThatExceptionOfType(StateDirectoryException.class)
                .isThrownBy(() -> rooms.rekey(fake.id))
                .withMessageContaining(file.getFileName() + " is damaged");
    }

    @Test
    void anotherBranchCanBeAccepted() {
        fake.rollBack(3);
        fake.rekeyBy(owner, random);
        fake.rekeyBy(owner, random);
        assertThatExceptionOfType(RoomForkedException.class).isThrownBy(() -> rooms.verify(fake.id));

        ChainRollback rollback = rooms.rollback(fake.id);
        rollback.accept();

        assertThat(rollback.givenUp()).containsExactly(verified.get(3));
        assertThat(rooms.verify(fake.id).orElseThrow().state())
                .isEqualTo(fake.chain().orElseThrow());
    }

    @Test
    void noLinksAreLostWhenTheChainIsComplete() {
        fake.rekeyBy(owner, random);

        assertThat(rooms.rollback(fake.id).givenUp()).isEmpty();
    }

    @Test
    void aForgedChainCannotBeAccepted() {
        fake.rollBack(2);
        List<RoomLink> links = new ArrayList<>(fake.links());
        links.add(ForgedLinks.adding(fake.chain().orElseThrow(), other.endpoint(), bot.endpoint(), bot));
        fake.showLinks(links.stream().map(RoomLink::encoded).toList());

        assertThatExceptionOfType(RoomForgedException.class).isThrownBy(() -> rooms.rollback(fake.id));

        fake.showLinks(List.of());
        assertThatExceptionOfType(RoomForgedException.class)
                .isThrownBy(() -> rooms.rollback(fake.id))
                .withMessageContaining("it has no chain of members");
    }

    private void open() {
        state = StateDirectory.open(directory.resolve("owner.state"), Duration.ZERO);
        rooms = new Rooms(ControlPlaneClient.of(node.url(), owner), owner, state);
    }

    private void restart() {
        state.close();
        open();
    }
}
