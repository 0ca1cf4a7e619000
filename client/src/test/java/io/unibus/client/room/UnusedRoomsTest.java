package io.unibus.client.room;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.SimulatedPeer;
import io.unibus.client.SimulatedRoom;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.UnibusClient;
import io.unibus.protocol.RoomPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Alice and Bob have verified their rooms in an earlier run, and start programs that do not ask for them. */
final class UnusedRoomsTest {
    private static final Duration MOMENT = Duration.ofSeconds(3);

    private final SimulatedWorld world = new SimulatedWorld(1);
    private final SimulatedRoom live = world.addRoom(RoomPolicy.DEFAULT);
    private final SimulatedRoom history = world.addRoom(SimulatedWorld.withHistory(true));
    private final SimulatedRoom plain = world.addRoom(new RoomPolicy(false));
    private final SimulatedRoom queue = world.addQueue(Duration.ofDays(1));
    private final SimulatedPeer alice = world.alice;
    private final SimulatedPeer bob = world.bob;
    private final SimulatedPeer carol = world.carol;
    private final List<String> heard = new ArrayList<>();

    @BeforeEach
    void verifyRooms() {
        world.start(world.peers);
        alice.stop();
        bob.stop();
        world.time.pass(MOMENT);
    }

    @Test
    void startMakesNoRequestForThem() {
        carol.stop();
        int before = world.node.requests();

        bob.startWithoutReaders();
        world.time.pass(MOMENT);

        assertThat(world.node.requests() - before)
                .as("the nodes, and the list of rooms")
                .isEqualTo(2);
    }

    @Test
    void onlyTheRoomThatWasAskedForIsReceivedAlsoOnANewLink() {
        bob.startWithoutReaders().room(history.id());
        world.time.pass(MOMENT);
        assertThat(subscribedRooms(bob)).containsExactly(history);

        world.cut(bob);
        world.rekey(live);
        world.time.pass(MOMENT);

        assertThat(subscribedRooms(bob)).containsExactly(history);
    }

    @Test
    void firstSubscriberMissesNothingOnASlowNetwork() {
        UnibusClient client = bob.startWithoutReaders();
        world.rekey(live);
        world.time.pass(MOMENT);
        bob.network.latency = Duration.ofMillis(300);

        client.room(live.id()).subscribe(message -> heard.add(message.text()));

        assertThatNextMessageIsHeard();
    }

    @Test
    void handlerOfAllRoomsMissesNothingOnASlowNetwork() {
        UnibusClient client = bob.startWithoutReaders();
        bob.network.latency = Duration.ofMillis(300);

        client.onRoom(room -> room.subscribe(message -> heard.add(message.text())));

        assertThatNextMessageIsHeard();
        assertThat(subscribedRooms(bob)).containsExactly(live, history, plain, queue);
    }

    @Test
    void firstMessageHasTheKeyOfARekeyThatNoHintHasTold() {
        UnibusClient client = bob.startWithoutReaders();
        bob.network.hintLoss = 1;
        world.remove(history, carol);

        var unused = client.room(history.id()).publish("secret");
        world.time.pass(MOMENT);

        assertThat(history.history().entries())
                .extracting(entry ->
                        history.header(entry.frame().bytes()).orElseThrow().epoch())
                .containsExactly(history.control().epoch());
    }

    @Test
    void roomThatIsFirstUsedDuringAnOutageWorksAfterIt() {
        UnibusClient client = bob.startWithoutReaders();
        bob.network.requestFailure = 1;
        BusRoom room = client.room(live.id());
        room.subscribe(message -> heard.add(message.text()));
        var unused = room.publish("own");
        unused = carol.publish(live, "other");
        world.time.pass(MOMENT);

        bob.network.heal();
        world.time.pass(MOMENT.multipliedBy(2));

        assertThat(heard).containsExactlyInAnyOrder("own", "other");
        assertThat(carol.texts(live)).containsExactly("other", "own");
    }

    @Test
    void ownerRekeysAndMembersAreToldWithoutASubscription() {
        alice.startWithoutReaders();
        bob.startWithoutReaders();
        var epoch = queue.control().epoch();

        world.leave(queue, carol);
        world.time.pass(MOMENT);

        assertThat(queue.control().epoch()).isEqualTo(epoch.next());
        assertThat(bob.memberEvents).contains("left " + carol.endpoint());
        assertThat(subscribedRooms(alice)).isEmpty();
    }

    @Test
    void ownerRemovesAMemberThatWasRevokedBeforeItsStartOrAfterIt() {
        world.revoke(live, carol.endpoint());
        alice.startWithoutReaders();
        world.revoke(history, carol.endpoint());
        world.time.pass(Duration.ofSeconds(20));

        assertThat(List.of(live, history)).noneMatch(room -> room.hasMember(carol.endpoint()));
    }

    private void assertThatNextMessageIsHeard() {
        var unused = carol.publish(live, "first");
        world.time.pass(MOMENT);

        assertThat(heard).containsExactly("first");
    }

    private List<SimulatedRoom> subscribedRooms(SimulatedPeer peer) {
        return world.node.rooms().stream()
                .filter(room -> world.node.bus().isSubscribed(peer.endpoint(), room))
                .toList();
    }
}
