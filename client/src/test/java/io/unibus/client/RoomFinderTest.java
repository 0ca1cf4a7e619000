package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.client.internal.state.ChainPins;
import io.unibus.client.internal.state.MemoryPins;
import io.unibus.protocol.CreateRoomRequest;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that rooms are found by subject, and that a node cannot substitute another room for one that was verified
 * before.
 */
final class RoomFinderTest {
    private static final Subject TEAM = new Subject("team.chat");

    private final SeededRandom random = SeededRandom.fresh();
    private final Identity alice = Identity.generate(random);
    private final Identity mallory = Identity.generate(random);
    /** The chains that Alice has verified, whichever node she asks. */
    private final ChainPins pins = new MemoryPins();

    private FakeNode node;
    private FakeNode other;

    @BeforeEach
    void start() throws IOException {
        node = FakeNode.start();
        other = FakeNode.start();
    }

    @AfterEach
    void stop() {
        node.close();
        other.close();
    }

    @Test
    void roomIsFoundByIdAndBySubject() {
        RoomId room = make(alice, node, RoomPolicy.DEFAULT);
        assertThat(alice(node).find(room.value())).isEqualTo(room);
        assertThat(alice(node).find("team.chat")).isEqualTo(room);
        assertThatExceptionOfType(ProblemException.class)
                .isThrownBy(() -> alice(node).find("team"))
                .withMessageContaining("not a member of a room with the id or subject team");
        assertThatExceptionOfType(ProblemException.class)
                .isThrownBy(() -> alice(node).find("x".repeat(1 << 20)))
                .satisfies(error -> assertThat(error.getMessage()).hasSizeLessThan(500));
    }

    @Test
    void roomOfAnotherCreatorDoesNotReplaceTheKnownOne() {
        RoomId known = make(alice, node, RoomPolicy.DEFAULT);
        for (RoomPolicy policy : new RoomPolicy[] {RoomPolicy.DEFAULT, new RoomPolicy(false)}) {
            try (FakeNode evil = startNode()) {
                RoomId trap = make(mallory, evil, policy);
                rooms(mallory, evil).invite(trap, alice.endpoint(), MemberRole.MEMBER);
                assertThatExceptionOfType(AmbiguousRoomException.class)
                        .isThrownBy(() -> alice(evil).find("team.chat"))
                        .withMessageContaining(known.value())
                        .withMessageContaining(trap.value());
                assertThat(alice(evil).find(trap.value())).isEqualTo(trap);
            }
        }
    }

    @Test
    void subjectThatWasGivenToAnotherRoomNoLongerMeansTheFirst(@TempDir Path directory) {
        try (StateDirectory state = StateDirectory.open(directory.resolve("state"), HangLimit.DURATION)) {
            Rooms here = new Rooms(ControlPlaneClient.of(node.url(), alice), alice, state);
            Rooms there = new Rooms(ControlPlaneClient.of(other.url(), alice), alice, state);
            RoomId first = here.create(Optional.of(TEAM), RoomPolicy.DEFAULT).roomId();
            RoomId second = make(mallory, other, RoomPolicy.DEFAULT);
            rooms(mallory, other).invite(second, alice.endpoint(), MemberRole.MEMBER);

            there.useSubject(second);
            assertThat(there.find("team.chat")).isEqualTo(second);
            assertThatExceptionOfType(AmbiguousRoomException.class).isThrownBy(() -> here.find("team.chat"));
            assertThat(here.chains().subjects().olderRivals(TEAM, first))
                    .as("rooms that an old invitation replaces")
                    .isEmpty();

            here.useSubject(first);
            assertThat(here.find("team.chat")).isEqualTo(first);
            assertThatExceptionOfType(AmbiguousRoomException.class).isThrownBy(() -> there.find("team.chat"));
        }
    }

    /** Whoever creates an unencrypted room chooses its id. */
    @Test
    void roomWhoseIdIsTheSubjectOfAnotherIsNotTakenForIt() {
        Subject builds = new Subject("builds");
        RoomId known =
                alice(node).create(Optional.of(builds), RoomPolicy.DEFAULT).roomId();
        ControlPlaneClient evil = ControlPlaneClient.of(node.url(), mallory);
        evil.createRoom(new CreateRoomRequest(
                Optional.of(new RoomId("builds")), Optional.of(new Subject("x")), new RoomPolicy(false), Map.of()));
        rooms(mallory, node).invite(new RoomId("builds"), alice.endpoint(), MemberRole.MEMBER);

        assertThatExceptionOfType(AmbiguousRoomException.class)
                .isThrownBy(() -> alice(node).find("builds"))
                .withMessageContaining(known.value());
        assertThat(alice(node).find(known.value())).isEqualTo(known);
        assertThat(alice(node).find("x")).isEqualTo(new RoomId("builds"));
    }

    @Test
    void newestRoomOfOneCreatorIsTheOneMeant() {
        make(alice, node, RoomPolicy.DEFAULT);
        for (long begin = System.currentTimeMillis(); System.currentTimeMillis() == begin; ) {
            Thread.onSpinWait(); // links have times in milliseconds
        }
        RoomId anew = make(alice, other, RoomPolicy.DEFAULT);
        assertThat(alice(other).find("team.chat")).isEqualTo(anew);
        assertThatExceptionOfType(AmbiguousRoomException.class)
                .isThrownBy(() -> alice(node).find("team.chat"));
    }

    private RoomId make(Identity owner, FakeNode at, RoomPolicy policy) {
        Rooms rooms = owner == alice ? alice(at) : rooms(owner, at);
        return rooms.create(Optional.of(TEAM), policy).roomId();
    }

    private Rooms alice(FakeNode at) {
        return new Rooms(ControlPlaneClient.of(at.url(), alice), alice, pins);
    }

    private static Rooms rooms(Identity identity, FakeNode at) {
        return new Rooms(ControlPlaneClient.of(at.url(), identity), identity);
    }

    private static FakeNode startNode() {
        try {
            return FakeNode.start();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
