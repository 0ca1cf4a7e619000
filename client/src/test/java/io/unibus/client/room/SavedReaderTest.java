package io.unibus.client.room;

import static io.unibus.client.MessageLoss.Cause.DAMAGED;
import static io.unibus.client.MessageLoss.Cause.EXPIRED;
import static io.unibus.client.MessageLoss.Cause.ROLLED_BACK;
import static io.unibus.client.SimulatedWorld.withHistory;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.unibus.client.BusRoom;
import io.unibus.client.From;
import io.unibus.client.MessageLoss;
import io.unibus.client.SavedReaderException;
import io.unibus.client.SimulatedRoom;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.UnibusClient;
import io.unibus.client.reading.ManualSubscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A saved reader gets every message or fails, each time in one short story of a {@link SimulatedWorld}. */
final class SavedReaderTest {
    private static final From SAVED = From.saved("billing");
    private static final Duration MOMENT = Duration.ofSeconds(10);

    private final SimulatedWorld world = new SimulatedWorld(1);
    private final SimulatedRoom room = world.addRoom(withHistory(true));
    private final List<String> read = new ArrayList<>();

    @BeforeEach
    void startSender() {
        world.start(List.of(world.alice));
    }

    @Test
    void aHandlerThatThrowsKeepsItsPositionAndEndsTheClient() {
        say("one", "two", "three");
        RuntimeException outage = new IllegalStateException("the database is down");

        Optional<SavedReaderException> failure = run(open -> open.subscribe(SAVED, message -> {
            if (message.text().equals("two")) {
                throw outage;
            }
            var unused = open.publish("booked");
            read.add(message.text());
        }));

        assertThat(failure.orElseThrow()).hasCause(outage);
        assertThat(read).containsExactly("one");
        assertThat(readAll()).isEmpty();
        assertThat(read).containsExactly("one", "two", "three", "booked");
    }

    @Test
    void aLossEndsTheClientOnce() {
        assertThat(readAll()).isEmpty();
        say("lost", "lost too", "kept");
        room.history().trimTo(1);

        assertThat(readAll()).contains(new MessageLoss(room.id(), EXPIRED, 2));
        assertThat(read).isEmpty();
        assertThat(readAll()).isEmpty();
        assertThat(read).containsExactly("kept");
    }

    @Test
    void aLossIsToldAlthoughNoMessageFollows() {
        assertThat(readAll()).isEmpty();
        say("lost");
        room.history().trimTo(0);

        assertThat(readAll()).contains(new MessageLoss(room.id(), EXPIRED, 1));
        assertThat(readAll()).isEmpty();
    }

    @Test
    void whatHasExpiredBeforeTheFirstStartIsNoLoss() {
        say("old", "expires during the start", "kept");
        room.history().trimTo(2);

        assertThat(run(open -> {
                    world.bob.process().keepBusy(Duration.ofSeconds(1));
                    open.subscribe(SAVED, message -> read.add(message.text()));
                    room.history().trimTo(1);
                }))
                .isEmpty();
        assertThat(read).containsExactly("kept");
    }

    @Test
    void whatWasSentBeforeAMembersInvitationIsNoLoss() {
        say("earlier", "earlier too", "welcome");
        room.history().withheld().addAll(List.of(1L, 2L));
        assertThat(run(open -> open.subscribeManually(SAVED, message -> read.add(message.text()))))
                .isEmpty();
        room.history().trimTo(1);

        assertThat(readAll()).isEmpty();
        assertThat(read).containsExactly("welcome", "welcome");
    }

    @Test
    void whatAReaderWouldSkipByItsAgeIsNoLoss() {
        assertThat(readAll()).isEmpty();
        say("expired", "too old");
        world.time.pass(Duration.ofHours(1));
        say("fresh");
        room.history().trimTo(2);

        assertThat(run(open ->
                        open.subscribe(SAVED.notOlderThan(Duration.ofMinutes(5)), message -> read.add(message.text()))))
                .isEmpty();
        assertThat(read).containsExactly("fresh");
    }

    @Test
    void aRestoreEndsTheClientOnceAndNothingSinceIsSkipped() {
        restoreBehindReader();

        assertThat(readAll()).contains(new MessageLoss(room.id(), ROLLED_BACK, 1));
        assertThat(readAll()).isEmpty();
        assertThat(read).containsExactly("copied", "gone", "one", "two");
    }

    @Test
    void aLossThatWasNotConfirmedComesAgain() {
        restoreBehindReader();
        List<MessageLoss> losses = new ArrayList<>();

        run(open -> open.subscribeManually(SAVED, message -> true, losses::add));
        run(open -> {
            ManualSubscription subscription = open.subscribeManually(SAVED, message -> true, losses::add);
            world.time.pass(MOMENT);
            subscription.confirm(2);
        });

        assertThat(losses).extracting(MessageLoss::cause).containsExactly(ROLLED_BACK, ROLLED_BACK);
        assertThat(readAll()).isEmpty();
        assertThat(read).containsExactly("copied", "gone", "two");
    }

    @Test
    void aManualReaderEndsWhenTheMessagesBeforeALossAreConfirmed() {
        say("before", "lost", "after");
        room.history().damaged().add(2L);

        Optional<SavedReaderException> failure = run(open -> {
            ManualSubscription subscription = open.subscribeManually(SAVED, message -> read.add(message.text()));
            world.time.pass(MOMENT);
            subscription.confirm(1);
        });

        assertThat(failure.flatMap(SavedReaderException::loss)).contains(new MessageLoss(room.id(), DAMAGED, 1));
        assertThat(readAll()).isEmpty();
        assertThat(read).containsExactly("before", "after");
    }

    private void restoreBehindReader() {
        say("copied");
        room.history().copy();
        say("gone");
        assertThat(readAll()).isEmpty();
        world.restore(room);
        world.time.pass(MOMENT);
        say("one", "two");
    }

    /** Runs a program that reads everything, and returns the loss that has ended it. */
    private Optional<MessageLoss> readAll() {
        return run(open -> open.subscribe(SAVED, message -> read.add(message.text())))
                .map(failure -> failure.loss().orElseThrow());
    }

    /** Runs a program for a moment, and returns what {@link UnibusClient#run} throws. */
    private Optional<SavedReaderException> run(Consumer<BusRoom> program) {
        UnibusClient client = world.bob.startWithoutReaders();
        program.accept(client.room(room.id()));
        world.time.pass(MOMENT);
        client.stop();
        Optional<SavedReaderException> failure =
                Optional.ofNullable(catchThrowableOfType(SavedReaderException.class, client::run));
        world.bob.stop();
        return failure;
    }

    private void say(String... texts) {
        for (String text : texts) {
            var receipt = world.alice.publish(room, text);
            world.time.pass(Duration.ofSeconds(2));
            assertThat(receipt).isCompleted();
        }
    }
}
