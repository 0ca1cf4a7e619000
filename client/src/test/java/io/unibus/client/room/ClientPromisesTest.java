package io.unibus.client.room;

import static io.unibus.client.MessageLoss.Cause.DAMAGED;
import static io.unibus.client.MessageLoss.Cause.EXPIRED;
import static io.unibus.client.MessageLoss.Cause.ROLLED_BACK;
import static io.unibus.client.SimulatedWorld.withHistory;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.From;
import io.unibus.client.MessageHistory;
import io.unibus.client.MessageLoss;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.Receipt;
import io.unibus.client.RefusedFrame;
import io.unibus.client.SimulatedPeer;
import io.unibus.client.SimulatedRoom;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.UnibusClient;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.frame.FrameRefusal;
import io.unibus.protocol.frame.MessageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The promises of the client's manual, each in one short story of a {@link SimulatedWorld}. */
final class ClientPromisesTest {
    private final SimulatedWorld world = new SimulatedWorld(1);
    private final SimulatedPeer alice = world.alice;
    private final SimulatedPeer bob = world.bob;
    private final SimulatedPeer carol = world.carol;

    @Test
    void aReaderThatIsPausedOverRekeysGetsEveryMessage() {
        SimulatedRoom room = startIn(withHistory(true));

        bob.process().pause();
        for (String text : List.of("one", "two", "three")) {
            say(alice, room, text);
            alice.rekey(room);
            world.time.pass(Duration.ofMinutes(2));
        }

        settle();
        assertThat(bob.texts(room)).containsExactly("one", "two", "three").isEqualTo(historyOf(bob, room));
    }

    @Test
    void aMessageHasTheBytesOfTheMomentOfItsCall() {
        SimulatedRoom room = startIn(withHistory(true));
        byte[] reused = new byte[1];

        for (reused[0] = 'a'; reused[0] <= 'c'; reused[0]++) {
            var unused = alice.in(room).publish(MessageType.TEXT, reused);
        }

        world.time.pass(Duration.ofMinutes(1));
        assertThat(bob.texts(room)).containsExactly("a", "b", "c");
    }

    @Test
    void aBusyReaderThatRekeysGetsWhatWasStoredBefore() {
        SimulatedRoom room = startIn(withHistory(true));

        alice.process().keepBusy(Duration.ofMinutes(1));
        say(bob, room, "before");
        alice.rekey(room);
        alice.rekey(room);

        settle();
        assertThat(alice.texts(room)).containsExactly("before");
    }

    @Test
    void aReaderThatBeginsAtAFrameOfAnEndedEpochRefusesIt() {
        SimulatedRoom room = startIn(withHistory(true));
        say(bob, room, "first");
        bob.network.longestDelay = Duration.ofSeconds(1);
        var unused = bob.publish(room, "late");
        alice.rekey(room);
        alice.rekey(room);
        say(alice, room, "overtakes");
        settle();
        assertThat(room.history().entries().get(2).isAccepted()).isFalse();

        var reader = carol.subscribeAfter(room, 2);

        settle();
        assertThat(reader.deliveries()).extracting(got -> got.message().text()).containsExactly("late");
    }

    @Test
    void aReaderThatBeginsBetweenTwoFramesOfAnEndedEpochRefusesTheSecond() {
        SimulatedRoom room = startIn(withHistory(true));
        say(bob, room, "first");
        say(carol, room, "second");
        for (SimulatedPeer late : List.of(bob, carol)) {
            late.network.uploadEndsAt =
                    world.time.nanos() + Duration.ofMillis(500).toNanos();
            var unused = late.publish(room, late.name);
        }
        alice.rekey(room);
        alice.rekey(room);
        say(alice, room, "overtakes");
        settle();
        assertThat(room.history().entries().subList(3, 5)).noneMatch(entry -> entry.isAccepted());

        var reader = alice.subscribeAfter(room, 4);

        settle();
        assertThat(reader.deliveries())
                .extracting(got -> got.message().text())
                .containsExactlyInAnyOrder("bob", "carol");
    }

    @Test
    void wrongClocksChangeNothingThatAHistoryGives() {
        SimulatedRoom room = startIn(withHistory(true));
        alice.process().setClockError(Duration.ofHours(-1));
        bob.process().setClockError(Duration.ofHours(1));

        say(alice, room, "late");
        say(bob, room, "early");

        assertThat(world.peers).allSatisfy(peer -> assertThat(peer.texts(room)).containsExactly("late", "early"));
    }

    @Test
    void aKeyThatCannotBeFetchedMovesNoPosition() {
        SimulatedRoom room = startIn(withHistory(true));
        bob.network.requestFailure = 1;
        alice.rekey(room);
        say(alice, room, "new key");
        world.time.pass(Duration.ofMinutes(10));
        assertThat(bob.texts(room)).isEmpty();

        bob.stop();

        settle();
        assertThat(bob.texts(room)).containsExactly("new key");
    }

    @Test
    void onlyALiveReaderRefusesASenderWhomItKnowsToBeRemoved() {
        SimulatedRoom room = startIn(withHistory(true));
        alice.process().keepBusy(Duration.ofSeconds(10));
        say(carol, room, "last words");

        var unconfirmed = alice.in(room).remove(carol.endpoint());

        settle();
        assertThat(unconfirmed).isEmpty();
        assertThat(alice.texts(room)).isEmpty();
        assertThat(alice.refusals).extracting(RefusedFrame::reason).containsExactly(FrameRefusal.SENDER_REMOVED);
        assertThat(historyOf(alice, room)).containsExactly("last words");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void framesThatExpireWhileAReaderIsAwayAreReported(boolean isEncrypted) {
        SimulatedRoom room = startIn(withHistory(isEncrypted));
        say(alice, room, "read");
        bob.stop();

        say(alice, room, "lost", "lost too", "kept");
        room.history().trimTo(1);

        settle();
        assertThat(bob.texts(room)).containsExactly("read", "kept");
        assertThat(bob.losses).containsExactly(new MessageLoss(room.id(), EXPIRED, 2));
        assertThat(carol.losses).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void framesThatABadDiskHasLostAreReportedOnce(boolean isEncrypted) {
        SimulatedRoom room = startIn(withHistory(isEncrypted));
        say(alice, room, "read");
        bob.stop();

        say(alice, room, "expired", "lost first", "kept", "lost between", "kept too", "lost last");
        room.history().trimTo(4);
        room.history().damaged().addAll(List.of(3L, 5L, 7L));
        world.settle(); // without the judge, which knows no bad disks
        say(alice, room, "live");

        world.settle();
        assertThat(bob.texts(room)).containsExactly("read", "kept", "kept too", "live");
        MessageLoss one = new MessageLoss(room.id(), DAMAGED, 1);
        assertThat(bob.losses).containsExactly(new MessageLoss(room.id(), EXPIRED, 1), one, one, one);
        assertThat(bob.readerLosses).containsExactly(new MessageLoss(room.id(), DAMAGED, 2), one, one);
        assertThat(carol.losses).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRestoreIsReportedAndEverythingSinceIsRead(boolean isEncrypted) {
        SimulatedRoom room = startIn(withHistory(isEncrypted));
        say(alice, room, "copied");
        room.history().copy();
        say(alice, room, "gone", "gone too");
        bob.stop();

        world.restore(room);
        world.time.pass(Duration.ofSeconds(1));
        say(alice, room, "one", "two", "three");

        settle();
        assertThat(List.of(bob, carol)).allSatisfy(reader -> {
            assertThat(reader.texts(room)).containsExactly("copied", "gone", "gone too", "one", "two", "three");
            assertThat(reader.losses)
                    .containsExactly(new MessageLoss(room.id(), ROLLED_BACK, 2))
                    .isEqualTo(reader.readerLosses);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRestoreIsReportedAlthoughTheNewFramesHaveExpired(boolean isEncrypted) {
        SimulatedRoom room = startIn(withHistory(isEncrypted));
        say(alice, room, "copied");
        room.history().copy();
        say(alice, room, "gone", "gone too");
        bob.stop();

        world.restore(room);
        world.time.pass(Duration.ofSeconds(5));
        say(alice, room, "expired", "expired too", "kept");
        room.history().trimTo(1);

        settle();
        assertThat(bob.texts(room)).containsExactly("copied", "gone", "gone too", "kept");
        assertThat(bob.losses)
                .containsExactly(new MessageLoss(room.id(), ROLLED_BACK, 2), new MessageLoss(room.id(), EXPIRED, 2));
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void aRestoreIsReportedToAReaderThatHasPassedExpiredFrames(boolean isEncrypted, boolean isImport) {
        SimulatedRoom room = startIn(withHistory(isEncrypted));
        say(alice, room, "copied");
        room.history().copy();
        bob.stop();
        say(alice, room, "expired", "expired too");
        room.history().trimTo(0);
        world.settle();
        bob.stop();

        restore(room, isImport);
        say(alice, room, "one", "two", "three");

        settle();
        assertThat(bob.texts(room)).containsExactly("copied", "one", "two", "three");
        assertThat(bob.losses)
                .containsExactly(new MessageLoss(room.id(), EXPIRED, 2), new MessageLoss(room.id(), ROLLED_BACK, 2));
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void aRestoreIsReportedToAReaderThatWasKilledAfterItsLastFrame(boolean isEncrypted, boolean isImport) {
        SimulatedRoom room = startIn(withHistory(isEncrypted));
        say(alice, room, "copied");
        room.history().copy();
        var unused = alice.publish(room, "gone");
        assertThat(world.time.passUntil(() -> bob.texts(room).contains("gone"), Duration.ofSeconds(5)))
                .isTrue();
        bob.kill();
        world.time.pass(Duration.ofSeconds(5));

        restore(room, isImport);
        say(alice, room, "one", "two");

        settle();
        assertThat(bob.texts(room)).containsExactly("copied", "gone", "one", "two");
        assertThat(bob.losses).containsExactly(new MessageLoss(room.id(), ROLLED_BACK, 1));
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void aRestoreWithinOnePageIsReportedAlthoughNoRequestFails(boolean isEncrypted, boolean isImport) {
        SimulatedRoom room = startIn(withHistory(isEncrypted));
        bob.stop();
        UnibusClient client = bob.startWithoutReaders();
        room.history().copy();
        say(alice, room, "abcdef".split(""));
        StringBuilder read = new StringBuilder();

        try (MessageHistory past = client.room(room.id()).history(From.beginning())) {
            past.forEach(message -> {
                if (read.append(message.text()).toString().equals("abcd")) {
                    restore(room, isImport);
                    say(alice, room, "123456".split(""));
                }
            });
        }

        assertThat(read).hasToString("abcd123456");
        assertThat(bob.losses).contains(new MessageLoss(room.id(), ROLLED_BACK, 4));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRestoreThatHasThePositionOfAReaderIsNoLoss(boolean hasExpired) {
        SimulatedRoom room = startIn(withHistory(true));
        say(alice, room, "copied");
        bob.stop();
        room.history().trimTo(hasExpired ? 0 : 1);
        room.history().copy();
        say(alice, room, "gone");

        restore(room, true);
        say(alice, room, "one");

        settle();
        assertThat(bob.texts(room)).containsExactly("copied", "one");
        assertThat(bob.losses).isEmpty();
    }

    private void restore(SimulatedRoom room, boolean isImport) {
        if (isImport) {
            world.restore(room);
        } else {
            world.putCopyBack(room);
        }
        world.time.pass(Duration.ofSeconds(5));
    }

    @Test
    void aGapBetweenFramesFromBeforeARestoreDoesNotHideIt() {
        SimulatedRoom room = startIn(withHistory(false));
        bob.process().keepBusy(Duration.ofMinutes(1));
        say(alice, room, "gone");
        bob.network.deliveryLoss = 1;
        say(alice, room, "missed", "missed too");
        bob.network.heal();
        say(alice, room, "behind the gap");

        world.restore(room);
        world.time.pass(Duration.ofSeconds(1));
        say(alice, room, "one", "two");

        settle();
        assertThat(bob.texts(room)).containsExactly("gone", "one", "two");
        assertThat(bob.losses).containsExactly(new MessageLoss(room.id(), ROLLED_BACK, 1));
    }

    @Test
    void aHistoryThatWasReadWithoutALinkIsVerifiedOnTheNextOne() {
        SimulatedRoom room = startIn(withHistory(false));
        bob.network.reachesBus = false;
        world.cut(bob);
        say(alice, room, "gone");
        world.time.pass(Duration.ofMinutes(1));

        world.restore(room);
        bob.network.requestFailure = 1;
        bob.network.reachesBus = true;
        world.time.pass(Duration.ofSeconds(5));
        say(alice, room, "one", "two");

        settle();
        assertThat(bob.texts(room)).containsExactly("gone", "one", "two");
        assertThat(bob.losses).containsExactly(new MessageLoss(room.id(), ROLLED_BACK, 1));
    }

    @Test
    void framesFromBeforeARestoreAreNotTakenOnceItIsKnown() {
        SimulatedRoom room = startIn(withHistory(false));
        bob.process().keepBusy(Duration.ofMinutes(1));
        say(alice, room, "gone");
        bob.network.deliveryLoss = 1;
        say(alice, room, "missed");
        bob.network.heal();
        say(alice, room, "would follow two");

        world.restore(room);
        world.time.pass(Duration.ofSeconds(1));
        say(alice, room, "one", "two");

        settle();
        assertThat(bob.texts(room)).containsExactly("gone", "one", "two");
        assertThat(bob.losses).containsExactly(new MessageLoss(room.id(), ROLLED_BACK, 1));
    }

    @Test
    void aLookBackFromBeforeARestoreMakesNoNewFrameAReplay() {
        SimulatedRoom room = startIn(withHistory(true));
        say(alice, room, "copied");
        room.history().copy();
        bob.stop();
        bob.start();
        world.settle();
        bob.process().keepBusy(Duration.ofMinutes(1));
        say(carol, room, "gone");
        carol.process().setClockError(Duration.ofMinutes(-30));
        say(carol, room, "looks like a replay");

        world.restore(room);
        world.time.pass(Duration.ofSeconds(5));
        say(alice, room, "one", "two");

        settle();
        assertThat(bob.texts(room)).containsExactly("copied", "gone", "looks like a replay", "one", "two");
        assertThat(bob.losses).containsExactly(new MessageLoss(room.id(), ROLLED_BACK, 2));
    }

    @Test
    void aNewReaderOfARestoredHistoryTakesNoFrameFromAnOlderReader() {
        SimulatedRoom room = startIn(withHistory(true));
        say(alice, room, "copied");
        room.history().copy();
        say(alice, room, "gone");
        bob.process().keepBusy(Duration.ofMinutes(1));
        SimulatedPeer.Reader second = bob.subscribeAfter(room, 0);

        world.restore(room);
        world.time.pass(Duration.ofSeconds(5));
        say(alice, room, "one", "two");

        settle();
        assertThat(bob.texts(room)).containsExactly("copied", "gone", "one", "two");
        assertThat(second.deliveries())
                .extracting(delivery -> delivery.message().text())
                .containsExactly("copied", "one", "two");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRestoreBetweenTwoPagesIsReportedToTheReaderThatCatchesUp(boolean isEncrypted) {
        SimulatedRoom room = startIn(withHistory(isEncrypted));
        say(alice, room, "copied");
        room.history().copy();
        bob.stop();
        say(alice, room, "abcdefghi".split(""));
        world.node.onPage =
                length -> bob.network.requestFailure = bob.texts(room).contains("a") ? 1 : 0;
        bob.start();
        world.time.pass(Duration.ofSeconds(5));
        world.node.onPage = length -> {};
        assertThat(bob.texts(room)).endsWith("h");

        world.restore(room);
        world.time.pass(Duration.ofSeconds(5));
        say(alice, room, "0123456789".split(""));

        settle();
        assertThat(String.join("", bob.texts(room))).isEqualTo("copiedabcdefgh0123456789");
        assertThat(bob.losses).containsExactly(new MessageLoss(room.id(), ROLLED_BACK, 8));
    }

    @Test
    void aRestoreBetweenTwoPagesIsReportedToAProgramThatReadsThePast() {
        SimulatedRoom room = startIn(withHistory(true));
        bob.stop();
        UnibusClient client = bob.startWithoutReaders();
        room.history().copy();
        say(alice, room, "abcdef".split(""));
        StringBuilder read = new StringBuilder();

        try (MessageHistory past = client.room(room.id()).history(From.beginning())) {
            past.forEach(message -> {
                if (read.append(message.text()).toString().equals("abcd")) {
                    bob.network.requestFailure = 1;
                    world.restore(room);
                    world.time.pass(Duration.ofSeconds(5));
                    say(alice, room, "123456".split(""));
                    world.time.after(Duration.ofMinutes(1), bob.network::heal);
                }
            });
        }

        assertThat(read).hasToString("abcd123456");
        assertThat(bob.losses).contains(new MessageLoss(room.id(), ROLLED_BACK, 4));
    }

    @Test
    void aHistoryThatBecomesShorterWhileAProgramReadsItIsReported() {
        SimulatedRoom room = startIn(withHistory(true));
        bob.stop();
        UnibusClient client = bob.startWithoutReaders();
        room.history().copy();
        say(alice, room, "abcdef".split(""));
        StringBuilder read = new StringBuilder();

        try (MessageHistory past = client.room(room.id()).history(From.beginning())) {
            past.forEach(message -> {
                if (read.append(message.text()).toString().equals("abcd")) {
                    world.restore(room);
                    world.time.pass(Duration.ofSeconds(5));
                    say(alice, room, "1");
                }
            });
        }

        assertThat(read).hasToString("abcd1");
        assertThat(bob.losses).contains(new MessageLoss(room.id(), ROLLED_BACK, 4));
    }

    @Test
    void aPageFromBeforeARestoreIsNotReadOnAfterAFailedRequest() {
        SimulatedRoom room = startIn(withHistory(true));
        bob.stop();
        UnibusClient client = bob.startWithoutReaders();
        BusRoom open = client.room(room.id());
        say(alice, room, "a");
        carol.process().setClockError(Duration.ofMinutes(-30));
        say(alice, room, "b");
        room.history().copy();
        say(carol, room, "needs a look back");
        say(alice, room, "c", "d");
        StringBuilder read = new StringBuilder();

        try (MessageHistory past = open.history(From.after(1))) {
            past.forEach(message -> {
                if (read.append(message.text()).toString().equals("b")) {
                    bob.network.requestFailure = 1;
                    world.restore(room);
                    world.time.pass(Duration.ofSeconds(5));
                    say(alice, room, "1", "2", "3");
                    world.time.after(Duration.ofMinutes(1), bob.network::heal);
                }
            });
        }

        assertThat(read).hasToString("b123");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFrameThatExpiresBeforeItsSenderFindsItFailsAsUnknown(boolean isEncrypted) {
        SimulatedRoom room = startIn(withHistory(isEncrypted));
        CompletableFuture<Receipt> receipt = alice.publish(room, "once");
        alice.network.deliveryLoss = 1;
        assertThat(world.time.passUntil(() -> room.history().last() == 1, Duration.ofSeconds(1)))
                .isTrue();

        alice.process().pause();
        room.history().trimTo(0);
        world.time.pass(Duration.ofMinutes(5));

        settle();
        assertThat(receipt)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(OutcomeUnknownException.class);
        assertThat(room.history().last()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void afterAReconnectNothingIsSealedUntilTheChainIsFetched(boolean hasHistory) {
        SimulatedRoom room = startIn(hasHistory ? withHistory(true) : RoomPolicy.DEFAULT);
        bob.network.reachesBus = false;
        bob.network.requestFailure = 1;
        world.cut(bob);
        world.remove(room, carol);
        world.time.pass(Duration.ofSeconds(1));
        CompletableFuture<Receipt> receipt = bob.publish(room, "secret");

        bob.network.reachesBus = true;
        world.time.pass(Duration.ofSeconds(20));
        assertThat(receipt).isNotDone();

        settle();
        assertThat(receipt).isCompleted();
        assertThat(alice.texts(room)).containsExactly("secret");
    }

    @Test
    void aFrameThatIsStoredBehindTheEndOfItsEpochIsSealedAgain() {
        SimulatedRoom room = startIn(withHistory(true));
        say(bob, room, "early");
        bob.network.hintLoss = 1;
        bob.network.deliveryLoss = 1;
        alice.rekey(room);
        alice.rekey(room);
        say(alice, room, "two keys later");
        bob.network.heal();

        CompletableFuture<Receipt> receipt = bob.publish(room, "stale");

        settle();
        assertThat(receipt).isCompletedWithValue(new Receipt(OptionalLong.of(4)));
        assertThat(carol.texts(room)).containsExactly("early", "two keys later", "stale");
    }

    @Test
    void anIdleClientAsksAsOftenInManyRoomsAsInFew() {
        assertThat(requestsOfTenIdleMinutes(60)).isPositive().isEqualTo(requestsOfTenIdleMinutes(6));
    }

    @Test
    void theFirstMessageAsksOnceForTheEndOfTheHistoryAndOnceForNewLinks() {
        SimulatedRoom room = startIn(withHistory(true));
        int before = world.node.requests();

        say(bob, room, "first");

        assertThat(world.node.requests() - before).isEqualTo(2);
    }

    private static int requestsOfTenIdleMinutes(int rooms) {
        SimulatedWorld idle = new SimulatedWorld(1);
        for (int i = 0; i < rooms; i++) {
            idle.addRoom(withHistory(i % 2 == 0));
        }
        idle.start(List.of(idle.bob));
        idle.time.pass(Duration.ofSeconds(10));
        assertThat(idle.node.rooms()).allMatch(idle.bob::canUse);
        int before = idle.node.requests();
        idle.time.pass(Duration.ofMinutes(10));
        return idle.node.requests() - before;
    }

    @Test
    void orElseSaysWhereOnlyTheFirstStartBegins() {
        SimulatedRoom room = world.addRoom(withHistory(true));
        world.start(List.of(alice));
        say(alice, room, "before the first start");
        bob.readFrom(From.saved(SimulatedPeer.READER));
        carol.readFrom(From.saved(SimulatedPeer.READER).orElse(From.now()));

        world.start(List.of(bob, carol));
        bob.stop();
        carol.stop();
        say(alice, room, "between");
        world.start(List.of(bob, carol));

        assertThat(bob.texts(room)).containsExactly("before the first start", "between");
        assertThat(carol.texts(room)).containsExactly("between");
    }

    private SimulatedRoom startIn(RoomPolicy policy) {
        SimulatedRoom room = world.addRoom(policy);
        world.start(world.peers);
        return room;
    }

    /** Publishes each text in a frame of its own. */
    private void say(SimulatedPeer sender, SimulatedRoom room, String... texts) {
        for (String text : texts) {
            CompletableFuture<Receipt> receipt = sender.publish(room, text);
            world.time.pass(Duration.ofSeconds(2));
            assertThat(receipt).isCompleted();
        }
    }

    private void settle() {
        world.settle();
        assertThat(world.brokenPromises())
                .as(() -> String.join("\n", world.time.trace()))
                .isEmpty();
    }

    private static List<String> historyOf(SimulatedPeer reader, SimulatedRoom room) {
        List<String> texts = new ArrayList<>();
        try (MessageHistory history = reader.in(room).history(From.beginning())) {
            history.forEach(message -> texts.add(message.text()));
        }
        return texts;
    }
}
