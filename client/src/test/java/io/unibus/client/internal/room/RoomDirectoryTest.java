package io.unibus.client.internal.room;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.StateDirectoryException;
import io.unibus.client.UnreachableException;
import io.unibus.client.internal.runtime.ManualRuntime;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RoomDirectoryTest {
    private final ManualRuntime runtime = new ManualRuntime();
    private final ScriptedClient client = new ScriptedClient(runtime, true);
    private final RoomDirectory directory = client.directory;

    private static List<String> names(List<JoinedRoom> rooms) {
        return rooms.stream().map(room -> room.ref().roomId().value()).toList();
    }

    private void hint() {
        client.hint();
        runtime.runReady();
    }

    private static Room roomOf(MemberRoom entry) {
        Endpoint owner = Identity.generate(new SecureRandom()).endpoint();
        return new Room(
                entry.roomId(),
                entry.subject(),
                entry.epoch(),
                entry.policy(),
                owner,
                false,
                Instant.EPOCH,
                Instant.EPOCH);
    }

    private static void findNoNode() {
        throw new UnreachableException("no node answers");
    }

    @Test
    void theStartOpensJoinedRoomsAndReportsOthersOnce() {
        client.addJoined("joined");
        client.addInvitation("offered");

        client.engine.start(Optional.empty(), RoomId::new);
        assertThat(names(directory.rooms())).containsExactly("joined");
        assertThat(directory.invitations()).hasSize(1);

        hint();
        assertThat(client.listener.events).containsOnlyOnce("invited offered");
    }

    @Test
    void theLoginNamesJoinedRoomsAndNoInvitation() {
        RoomId joined = client.addJoined("joined");
        client.addInvitation("offered");

        client.start();

        assertThat(client.nodes.link().named).containsExactly(List.of(joined));
    }

    @Test
    void aHintHasADeniedRoomTriedAgainAtOnce() {
        client.nodes.onLogin = link -> link.forbidden.add("room");
        RoomId id = client.addJoined("room");
        client.start();
        JoinedRoom room = directory.join(id);
        runtime.runReady();
        assertThat(room.messages().isGranted()).isFalse();

        client.nodes.link().forbidden.clear();
        hint();

        assertThat(room.messages().isGranted()).isTrue();
    }

    @Test
    void anIdleClientAsksAboutNoRoom() {
        IntStream.range(0, 50).forEach(i -> client.addJoinedWithHistory("room" + i));
        client.addInvitation("offered");
        client.start();

        runtime.pass(RoomPatrol.INTERVAL.multipliedBy(10));

        assertThat(client.nodes.listings).hasValue(11);
        assertThat(client.verifications).hasValue(51);
        assertThat(client.nodes.historyReads).hasValue(0);
    }

    @Test
    void aClientForNamedRoomsOpensAndReportsNoOthers() {
        ScriptedClient command = new ScriptedClient(runtime, false);
        RoomId named = command.addJoined("named");
        command.addJoined("other");
        command.addInvitation("offered");
        command.start();

        command.directory.join(named).awaitGrant();
        runtime.pass(RoomPatrol.INTERVAL.multipliedBy(2));

        assertThat(names(command.directory.rooms())).containsExactly("named");
        assertThat(command.verifications).hasValue(1);
        assertThat(command.listener.events).isEmpty();
    }

    @Test
    void aHandlerGetsEachRoomOnceAndBeforeItsFirstMessage() {
        List<String> events = new ArrayList<>();
        client.addJoined("present");
        client.start();
        directory.onRoom(room -> {
            events.add(room.ref().roomId().value());
            ScriptedClient.subscribe(room, events::add);
        });

        client.addJoined("future");
        client.hint();
        assertThat(runtime.await(() -> client.nodes.link().subscriptions.contains("future"), Duration.ZERO))
                .isTrue();
        client.nodes.link().deliver("future", "first");
        hint();

        assertThat(events).containsExactly("present", "future", "first");
    }

    @Test
    void aCallerWaitsForTheRoomThatIsBeingOpened() {
        client.start();
        RoomId id = client.addJoined("room");
        client.hint();
        assertThat(runtime.await(() -> client.nodes.listings.get() == 2, Duration.ZERO))
                .isTrue();

        JoinedRoom room = directory.join(id);

        assertThat(directory.rooms()).containsExactly(room);
        assertThat(client.verifications).hasValue(1);
    }

    @Test
    void aJoinThatFailsLeavesTheInvitationAndCanBeRepeated() {
        RoomId id = client.addInvitation("room");
        client.start();
        client.onVerification = RoomDirectoryTest::findNoNode;
        assertThatExceptionOfType(UnreachableException.class).isThrownBy(() -> directory.join(id));
        assertThat(directory.invitations()).hasSize(1);

        client.onVerification = () -> {};
        assertThat(directory.join(id).isClosed()).isFalse();
        assertThat(directory.invitations()).isEmpty();
    }

    @Test
    void aRoomThatIsNoLongerListedEnds() {
        RoomId id = client.addJoined("room");
        client.start();
        JoinedRoom room = directory.join(id);

        client.nodes.rooms.clear();
        hint();

        assertThat(room.closeReason().orElseThrow()).hasMessageContaining("not a member");
        assertThat(client.listener.events).containsExactly("left room");
        assertThat(client.nodes.link().subscriptions).doesNotContain("room");
    }

    @Test
    void aListOfANodeThatLagsDoesNotEndTheRoom() {
        RoomId id = client.addJoined("room");
        client.start();
        JoinedRoom room = directory.join(id);
        MemberRoom entry = client.nodes.rooms.get(0);
        client.nodes.onRoom = asked -> roomOf(entry);

        client.nodes.rooms.clear();
        hint();

        assertThat(room.closeReason()).isEmpty();
        assertThat(directory.rooms()).containsExactly(room);
        assertThat(client.listener.events).isEmpty();
    }

    @Test
    void aRoomThatALaggingNodeDoesNotListYetCanBeJoined() {
        client.start();
        RoomId id = client.addInvitation("room");
        MemberRoom entry = client.nodes.rooms.remove(0);
        client.nodes.onRoom = asked -> {
            client.nodes.rooms.add(entry);
            return roomOf(entry);
        };

        assertThat(directory.join(id).isClosed()).isFalse();
    }

    @Test
    void anUnlistedRoomEndsOnceANodeCanConfirmThat() {
        client.addJoined("room");
        client.start();
        Function<RoomId, Room> refusal = client.nodes.onRoom;
        client.nodes.onRoom = asked -> {
            throw new ProblemException(503, "quorum-unconfirmed", "There is no quorum.");
        };

        client.nodes.rooms.clear();
        hint();
        runtime.pass(Duration.ofSeconds(4));
        assertThat(client.listener.events).isEmpty();

        client.nodes.onRoom = refusal;
        runtime.pass(Duration.ofSeconds(10));
        assertThat(client.listener.events).containsExactly("left room");
    }

    @Test
    void aListThatIsOlderThanAJoinDoesNotEndTheRoom() {
        client.start();
        client.nodes.onListing = () -> {
            client.nodes.onListing = () -> {};
            directory.join(client.addInvitation("room"));
        };

        hint();

        assertThat(names(directory.rooms())).containsExactly("room");
        assertThat(client.listener.events).isEmpty();
    }

    @Test
    void aRoomThatTheNodeHasRefusedIsJoinedAgain() {
        RoomId id = client.addJoined("room");
        client.start();
        directory.onRoom(room -> {});
        JoinedRoom first = directory.join(id);

        first.close(new ProblemException(403, "forbidden", "Refused."));
        hint();

        assertThat(directory.rooms()).doesNotContain(first).hasSize(1);
        assertThat(directory.join(id).messages().isGranted()).isTrue();
        assertThat(client.listener.events).containsExactly("broken room");
    }

    @Test
    void aHintThatWasMissedWithALinkIsMadeUpFor() {
        client.start();
        client.addJoined("room");

        client.nodes.link().close();
        runtime.runReady();

        assertThat(names(directory.rooms())).containsExactly("room");
    }

    @Test
    void roomsThatCannotBeOpenedAreTriedTogetherEveryTwoSeconds() {
        client.addJoined("first");
        client.addJoined("second");
        client.onVerification = RoomDirectoryTest::findNoNode;
        client.start();

        runtime.pass(Duration.ofSeconds(10));
        assertThat(client.nodes.listings).hasValue(6);

        client.onVerification = () -> {};
        runtime.pass(Duration.ofSeconds(2));
        assertThat(directory.rooms()).hasSize(2);
        assertThat(client.listener.events).isEmpty();
    }

    @Test
    void aRoomThatIsGoneWhileItIsOpenedEndsAtOnce() {
        client.start();
        client.addJoined("room");
        client.onVerification = () -> {
            client.nodes.rooms.clear();
            hint();
        };

        hint();

        assertThat(directory.rooms()).isEmpty();
        assertThat(client.listener.events).containsExactly("left room");
    }

    @Test
    void aListThatIsOlderThanALeaveDoesNotBringTheRoomBack() {
        RoomId id = client.addJoined("room");
        client.start();
        client.nodes.onListing = () -> {
            client.nodes.onListing = () -> {};
            client.nodes.rooms.clear();
            directory.end(id);
        };
        hint();
        assertThat(client.listener.events).containsExactly("left room");

        client.addInvitation("room");
        hint();
        assertThat(client.listener.events).containsExactly("left room", "invited room");
    }

    @Test
    void roomsEndAlthoughThatCannotBeStored() {
        client.addJoined("first");
        client.addJoined("second");
        client.start();
        List<JoinedRoom> rooms = directory.rooms();
        client.onForgetting = () -> {
            throw new StateDirectoryException("cannot write", new IOException("no space left"));
        };

        client.nodes.rooms.clear();
        hint();

        assertThat(rooms).hasSize(2).allMatch(JoinedRoom::isClosed);
        assertThat(client.listener.events).containsExactly("left first", "left second");
    }

    private void startWithManyRooms() {
        IntStream.rangeClosed(0, RoomListing.FEW_ROOMS).forEach(i -> client.addJoined("room" + i));
        client.start();
    }

    @Test
    void aLongListIsNotReadForRoomsThatComeAndGo() {
        startWithManyRooms();

        RoomId id = client.addInvitation("task");
        directory.hinted(List.of(id));
        directory.hinted(List.of());
        runtime.runReady();
        JoinedRoom room = directory.join(id);
        client.nodes.rooms.removeIf(listed -> listed.roomId().equals(id));
        directory.hinted(List.of(id));
        runtime.runReady();

        assertThat(room.isClosed()).isTrue();
        assertThat(client.listener.events).containsExactly("invited task", "left task");
        assertThat(directory.rooms()).hasSize(RoomListing.FEW_ROOMS + 1);
        assertThat(client.nodes.listings).hasValue(1);
        hint();
        assertThat(client.nodes.listings).as("after a hint without names").hasValue(2);
    }

    @Test
    void aNamedRoomIsAskedForAgainSinceTheNodeMayBeBehind() {
        startWithManyRooms();
        directory.hinted(List.of(new RoomId("task")));
        runtime.runReady();

        client.addInvitation("task");
        runtime.pass(Duration.ofMillis(2_500));

        assertThat(client.listener.events).containsExactly("invited task");
    }

    @Test
    void aPartOfTheListLeavesOtherInvitationsWaiting() {
        startWithManyRooms();
        client.onVerification = () -> {
            client.onVerification = () -> {};
            directory.hinted(List.of(client.addInvitation("late")));
        };

        directory.hinted(IntStream.range(0, 5)
                .mapToObj(i -> client.addInvitation("task" + i))
                .toList());
        runtime.runReady();

        assertThat(client.listener.events).hasSize(6);
    }
}
