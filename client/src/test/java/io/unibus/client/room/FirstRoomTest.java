package io.unibus.client.room;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.ProblemException;
import io.unibus.client.SimulatedPeer;
import io.unibus.client.SimulatedRoom;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.UnibusClient;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Bob opens a room while he logs in, when no hint can reach him yet. */
final class FirstRoomTest {
    private final SimulatedWorld world = new SimulatedWorld(1);
    private final SimulatedRoom room = world.addRoom(SimulatedWorld.withHistory(true));
    private final SimulatedPeer bob = world.bob;

    @Test
    void firstMessageNeedsNoFurtherRequest() {
        UnibusClient client = startWith(room.id().value());
        int requests = world.node.requests();

        var receipt = client.room(room.id().value()).publish("hello");

        assertThat(world.time.passUntil(receipt::isDone, Duration.ofSeconds(1))).isTrue();
        assertThat(receipt).isCompleted();
        assertThat(world.node.requests()).isEqualTo(requests);
    }

    @Test
    void memberThatIsRemovedDuringTheLoginCannotReadTheFirstMessage() {
        world.start(List.of(world.alice));
        bob.network.hintLoss = 1;
        world.node.onPage = length -> { // Bob has the chain and the key by now
            world.node.onPage = later -> {};
            world.remove(room, world.carol);
        };

        var unused = startWith(room.id().value()).room(room.id().value()).publish("secret");

        assertOneMessageThatCarolCannotRead();
        assertThat(world.alice.texts(room)).containsExactly("secret");
    }

    @Test
    void ownerRekeysBeforeItsFirstMessageIfAMemberIsRevokedDuringTheLogin() {
        SimulatedPeer owner = world.alice;
        owner.network.hintLoss = 1;
        owner.options = builder -> builder.onlyNamedRooms().firstRoom(room.id().value());
        world.node.onPage = length -> {
            world.node.onPage = later -> {};
            world.revoke(room, world.carol.endpoint());
        };

        var unused = owner.startWithoutReaders().room(room.id().value()).publish("secret");

        assertOneMessageThatCarolCannotRead();
    }

    @Test
    void unknownRoomFailsTheStart() {
        assertThatThrownBy(() -> startWith("absent"))
                .isInstanceOf(ProblemException.class)
                .hasMessageContaining("room-not-found");
    }

    private void assertOneMessageThatCarolCannotRead() {
        world.time.pass(Duration.ofSeconds(10));

        assertThat(room.hasMember(world.carol.endpoint())).isFalse();
        assertThat(room.history().entries())
                .extracting(entry ->
                        room.header(entry.frame().bytes()).orElseThrow().epoch())
                .containsExactly(room.control().epoch());
    }

    private UnibusClient startWith(String name) {
        bob.options = builder -> builder.onlyNamedRooms().firstRoom(name);
        return bob.startWithoutReaders();
    }
}
