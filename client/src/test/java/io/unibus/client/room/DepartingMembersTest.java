package io.unibus.client.room;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.client.FakeRoutes;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.Receipt;
import io.unibus.client.SealingException;
import io.unibus.client.SeededRandom;
import io.unibus.client.SimulatedPeer;
import io.unibus.client.SimulatedRoom;
import io.unibus.client.SimulatedWorld;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests, in simulated time, what running clients do when members of Alice's room leave, are revoked, or come back by a rollback. */
final class DepartingMembersTest {
    private static final Duration PROMISED = Duration.ofSeconds(5);

    private final SimulatedWorld world = new SimulatedWorld(1);
    private final SimulatedPeer alice = world.alice;
    private final SimulatedPeer bob = world.bob;
    private final SimulatedPeer carol = world.carol;
    private final Endpoint dave = Identity.generate(new SeededRandom(35)).endpoint();
    private final SimulatedRoom room = world.addRoom(SimulatedWorld.withHistory(true));

    @AfterEach
    void noClientHadAFault() {
        assertThat(world.peers).flatMap(peer -> peer.faults).isEmpty();
    }

    @Test
    void ownerRekeysOnceAfterALeave() {
        world.start(List.of(alice, bob));

        world.leave(room, carol);
        world.time.pass(PROMISED);

        assertThat(epoch()).isEqualTo(2);
        assertThat(alice.memberEvents).containsExactly("left " + carol.endpoint());
        world.time.pass(Duration.ofMinutes(2));
        assertThat(epoch()).isEqualTo(2);
    }

    @Test
    void ownerThatStartsLaterAndOnlyReadsChangesNothingAtFirst() {
        world.leave(room, carol);
        alice.startWithoutReaders();

        world.time.pass(Duration.ofSeconds(10));
        assertThat(epoch()).isEqualTo(1);
        world.time.pass(Duration.ofSeconds(10));
        assertThat(epoch()).isEqualTo(2);
    }

    @Test
    void twoOwnersMakeOneRekey() {
        alice.rooms().remove(room.id(), bob.endpoint());
        alice.rooms().invite(room.id(), bob.endpoint(), MemberRole.OWNER);
        world.start(List.of(alice, bob));

        world.revoke(room, carol.endpoint());
        world.time.pass(Duration.ofMinutes(2));

        assertThat(epoch()).isEqualTo(3);
        assertThat(room.hasMember(carol.endpoint())).isFalse();
    }

    @Test
    void membersHearOfJoinsAndThatTheRoomWaitsForARekey() {
        world.start(List.of(bob));

        alice.rooms().invite(room.id(), dave, MemberRole.MEMBER);
        world.time.pass(PROMISED);
        world.leave(room, carol);
        world.time.pass(PROMISED);
        world.revoke(room, dave);
        world.time.pass(Duration.ofMinutes(2));
        world.start(List.of(alice));
        world.time.pass(PROMISED);

        assertThat(bob.memberEvents)
                .containsExactly(
                        "joined " + dave,
                        "left " + carol.endpoint(),
                        "rekey due",
                        "revoked " + dave,
                        "removed " + dave);
        assertThat(epoch()).isEqualTo(2);
    }

    @Test
    void messagesOfAnOwnerWaitForItsRekey() {
        world.revoke(room, carol.endpoint());
        alice.network.refusalOfChanges = Optional.of(FakeRoutes.Answer.problem(503, "store-unavailable"));
        world.start(List.of(alice));

        CompletableFuture<Receipt> receipt = alice.publish(room, "secret");
        world.time.pass(Duration.ofSeconds(20));
        assertThat(receipt).isNotDone();
        assertThat(alice.memberEvents).containsExactly("revoked " + carol.endpoint(), "rekey due");

        alice.network.refusalOfChanges = Optional.empty();
        world.time.pass(PROMISED);
        assertThat(storedEpochs()).containsExactly(2L);
    }

    @Test
    void rekeyThatIsRefusedForGoodIsReportedAndTriedAgainRarely() {
        world.start(List.of(alice));
        alice.network.refusalOfChanges = Optional.of(FakeRoutes.Answer.problem(403, "owner-only"));

        world.leave(room, carol);
        assertThat(requestsOfTenMinutes()).isLessThan(200);
        assertThat(alice.memberEvents).containsExactly("left " + carol.endpoint(), "rekey due");

        alice.network.refusalOfChanges = Optional.empty();
        world.time.pass(Duration.ofMinutes(1));
        assertThat(epoch()).isEqualTo(2);
    }

    @Test
    void rekeyIsMadeOnceDespiteFailingRequests() {
        world.start(List.of(alice));
        alice.network.requestFailure = 0.5;

        world.leave(room, carol);
        world.time.pass(Duration.ofMinutes(1));
        world.settle();
        var unused = alice.publish(room, "secret");
        world.time.pass(PROMISED);

        assertThat(storedEpochs()).containsExactly(2L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void busyOwnerGetsTheLastWordsOfWhoLeaves(boolean hasHistory) {
        SimulatedRoom work = hasHistory ? room : world.addRoom(RoomPolicy.DEFAULT);
        world.start(world.peers);

        alice.process().keepBusy(Duration.ofSeconds(20));
        var unused = carol.publish(work, "done");
        world.time.pass(Duration.ofSeconds(1));
        world.leave(work, carol);
        world.time.pass(Duration.ofMinutes(1));

        assertThat(work.control().epoch().number()).isEqualTo(2);
        assertThat(alice.texts(work)).containsExactly("done");
    }

    @Test
    void withManualRekeysTheOwnerIsOnlyToldAndItsRekeyRemovesTheRevoked() {
        alice.rekeyManually();
        world.start(List.of(alice));

        world.revoke(room, carol.endpoint());
        world.time.pass(Duration.ofMinutes(2));
        assertThat(epoch()).isEqualTo(1);
        assertThat(alice.memberEvents).containsExactly("revoked " + carol.endpoint(), "rekey due");

        alice.rekey(room);
        assertThat(room.control().key(room.control().epoch(), carol.endpoint())).isEmpty();
    }

    @Test
    void revokedOwnerIsReportedAndGoesOnlyOnRequest() {
        alice.rooms().invite(room.id(), dave, MemberRole.OWNER);
        world.start(List.of(alice));

        world.revoke(room, dave);
        world.time.pass(Duration.ofMinutes(2));
        assertThat(alice.memberEvents).containsExactly("revoked " + dave);
        assertThat(epoch()).isEqualTo(1);

        alice.rekey(room);
        assertThat(alice.in(room).verify().orElseThrow().revoked()).containsExactly(dave);
        alice.in(room).remove(dave);
        assertThat(room.hasMember(dave)).isFalse();
    }

    @Test
    void programMayRemoveWhomItsClientHasRemovedAlready() {
        world.start(List.of(alice));
        world.revoke(room, carol.endpoint());
        world.time.pass(PROMISED);

        assertThat(alice.in(room).remove(carol.endpoint())).isEmpty();

        assertThat(epoch()).isEqualTo(2);
        assertThatExceptionOfType(ProblemException.class)
                .isThrownBy(() -> alice.in(room).remove(dave))
                .withMessageContaining("is not a member");
    }

    @Test
    void roomsThatWaitForAnOwnerCostNoRequests() {
        alice.rooms().invite(room.id(), dave, MemberRole.MEMBER);
        world.start(List.of(bob));
        int whileInOrder = requestsOfTenMinutes();

        world.leave(room, carol);
        world.revoke(room, dave);

        assertThat(requestsOfTenMinutes()).isEqualTo(whileInOrder);
    }

    @Test
    void afterARollbackAMemberSendsNothingUntilTheOwnerHasRepeatedTheRemoval() {
        loseTheRemovalOfCarol();
        bob.rooms().rollback(room.id()).accept();
        world.start(List.of(bob));

        assertIsRefused(bob.publish(room, "too early"));
        world.rekey(room); // as an owner of 0.1 does, who seals to Carol
        world.time.pass(PROMISED);
        assertIsRefused(bob.publish(room, "still too early"));

        alice.rooms().rollback(room.id()).accept();
        world.start(List.of(alice));
        world.time.pass(PROMISED);
        var unused = bob.publish(room, "secret");
        world.time.pass(PROMISED);

        assertThat(room.hasMember(carol.endpoint())).isFalse();
        assertThat(storedEpochs()).containsExactly(3L);
    }

    @Test
    void memberMayDecideToSendAllTheSame() {
        loseTheRemovalOfCarol();
        bob.rooms().rollback(room.id()).accept();

        bob.rooms().rollback(room.id()).acceptKeepingMembers();
        world.start(List.of(bob));
        var unused = bob.publish(room, "no secret");
        world.time.pass(PROMISED);

        assertThat(storedEpochs()).containsExactly(1L);
    }

    private void loseTheRemovalOfCarol() {
        alice.rooms().remove(room.id(), carol.endpoint());
        bob.rooms().verify(room.id());
        room.control().rollBack(3);
        world.node.changed(room);
    }

    private void assertIsRefused(CompletableFuture<Receipt> receipt) {
        world.time.pass(PROMISED);
        assertThat(receipt)
                .failsWithin(Duration.ZERO)
                .withThrowableOfType(ExecutionException.class)
                .withCauseInstanceOf(SealingException.class)
                .withMessageContainingAll(carol.endpoint().nkey(), "--keep-members");
    }

    private int requestsOfTenMinutes() {
        world.time.pass(Duration.ofMinutes(1));
        int before = world.node.requests();
        world.time.pass(Duration.ofMinutes(10));
        return world.node.requests() - before;
    }

    private long epoch() {
        return room.control().epoch().number();
    }

    private List<Long> storedEpochs() {
        return room.history().kept().stream()
                .map(entry ->
                        room.header(entry.frame().bytes()).orElseThrow().epoch().number())
                .toList();
    }
}
