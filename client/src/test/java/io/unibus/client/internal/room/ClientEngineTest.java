package io.unibus.client.internal.room;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.ClientClosedException;
import io.unibus.client.Receipt;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnreachableException;
import io.unibus.client.internal.bus.BusLink;
import io.unibus.client.internal.bus.BusMessage;
import io.unibus.client.internal.runtime.ManualRuntime;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.RoomId;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class ClientEngineTest {
    private final ManualRuntime runtime = new ManualRuntime();
    private final ScriptedClient client = new ScriptedClient(runtime, true);
    private final RoomId room = client.addJoined("room");
    private final List<String> received = new ArrayList<>();
    private final Logger log = Logger.getLogger(UnibusClient.class.getName());
    private final List<Throwable> logged = new ArrayList<>();

    @BeforeEach
    void captureLog() {
        log.setFilter(entry -> {
            logged.add(entry.getThrown());
            return false;
        });
    }

    @AfterEach
    void releaseLog() {
        log.setFilter(null);
    }

    static List<Throwable> thrown() {
        return List.of(
                new IllegalStateException("unchecked"),
                new IOException("checked"),
                new InterruptedException("interrupted"),
                new UnreachableException("one that the client's own tasks are repeated after"),
                new ClientClosedException("one that ends a room"),
                new AssertionError("assertion"),
                new StackOverflowError("deep"),
                new OutOfMemoryError("one array too large"),
                new NoClassDefFoundError("missing"),
                new Error("of another library"),
                new Throwable("neither"));
    }

    @SuppressWarnings("unchecked")
    private static <T extends Throwable> void raise(Throwable failure) throws T {
        throw (T) failure;
    }

    private void start() {
        client.start();
        runtime.runReady();
    }

    private void deliver(String... texts) {
        for (String text : texts) {
            client.nodes.link().deliver("room", text);
        }
        runtime.pass(Duration.ofSeconds(5));
    }

    @ParameterizedTest
    @MethodSource("thrown")
    void whatAHandlerThrowsIsReportedAndTheNextMessageFollows(Throwable failure) {
        start();
        client.subscribe(room, text -> raise(failure));
        client.subscribe(room, received::add);

        deliver("a", "b");

        assertThat(received).containsExactly("a", "b");
        assertThat(client.listener.handlerFailures).containsExactly(failure, failure);
        assertThat(client.engine.ended()).isNotDone();
    }

    @ParameterizedTest
    @MethodSource("thrown")
    void whatAHandlerOfRoomsThrowsIsReportedAndTheRoomGoesOn(Throwable failure) {
        client.directory.onRoom(joined -> raise(failure));
        client.directory.onRoom(joined -> ScriptedClient.subscribe(joined, received::add));
        start();

        deliver("a");

        assertThat(received).containsExactly("a");
        assertThat(client.listener.handlerFailures).containsExactly(failure);
    }

    @ParameterizedTest
    @MethodSource("thrown")
    void whatAListenerThrowsEndsNothing(Throwable failure) {
        client.listener.onEvent = () -> raise(failure);
        client.addInvitation("offered");
        start();
        client.subscribe(room, text -> raise(failure));
        client.subscribe(room, received::add);

        client.nodes.link().close();
        runtime.runReady();
        deliver("a", "b");

        assertThat(received).containsExactly("a", "b");
        assertThat(client.directory.invitations()).hasSize(1);
        assertThat(logged).contains(failure);
        assertThat(client.engine.ended()).isNotDone();
    }

    @Test
    void anInterruptOfAHandlerDoesNotReachTheNextMessage() {
        start();
        client.subscribe(room, text -> {
            received.add(text + " " + Thread.currentThread().isInterrupted());
            Thread.currentThread().interrupt();
        });

        deliver("a", "b");

        assertThat(received).containsExactly("a false", "b false");
    }

    @Test
    void aBrokenJavaMachineEndsTheClient() {
        start();
        client.subscribe(room, text -> raise(new InternalError("broken")));

        deliver("a");

        assertThat(client.engine.ended()).isCompletedExceptionally();
        assertThat(client.releases).hasValue(1);
    }

    @Test
    void aStartThatFailsFreesEverything() {
        client.nodes.onListing = () -> raise(new UnreachableException("no node answers"));

        assertThatExceptionOfType(UnreachableException.class).isThrownBy(client::start);
        assertThat(client.nodes.link().isOpen()).isFalse();
        assertThat(client.releases).hasValue(1);
    }

    @Test
    void closingSendsWhatWaitsAndCallsNoFurtherHandler() {
        start();
        client.subscribe(room, received::add);
        client.nodes.link().deliver("room", "unread");
        CompletableFuture<Receipt> receipt = client.publish(room, "a");

        client.engine.close();
        client.engine.close();

        assertThat(receipt).isCompleted();
        assertThat(received).isEmpty();
        assertThat(runtime.elapsed()).isZero();
        assertThat(client.nodes.link().isOpen()).isFalse();
        assertThat(client.releases).hasValue(1);
        assertThat(client.engine.ended()).isCompleted();
    }

    @Test
    void closingWithoutABusFailsWhatWaitsAfterFiveSeconds() {
        start();
        client.nodes.loginFailures.addAll(Collections.nCopies(100, new IOException("no server")));
        client.nodes.link().close();
        CompletableFuture<Receipt> receipt = client.publish(room, "a");

        client.engine.close();

        assertThat(runtime.elapsed()).hasSeconds(5);
        assertThat(receipt)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(ClientClosedException.class);
    }

    @Test
    void aHandlerThatDoesNotReturnDelaysTheEndBySixSeconds() {
        start();
        client.subscribe(room, text -> client.engine.close());

        client.nodes.link().deliver("room", "a");
        runtime.runReady();

        assertThat(runtime.elapsed()).hasSeconds(6); // the seventh is for the threads
        assertThat(client.releases).hasValue(1);
    }

    @Test
    void anInterruptedThreadClosesEverythingAndKeepsItsFlag() {
        start();
        Thread.currentThread().interrupt();

        client.engine.close();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(client.releases).hasValue(1);
    }

    @Test
    void aFaultLeavesNoReceiptOpenBehindOtherWorkOfTheSender() {
        RoomId stored = client.addJoinedWithHistory("stored");
        List<RoomId> others = IntStream.range(0, 100)
                .mapToObj(i -> client.addJoined("other" + i))
                .toList();
        start();
        CompletableFuture<Receipt> receipt = client.publish(stored, "a");
        runtime.runReady();
        BusMessage sent = client.nodes.link().published.get(0);
        var unused = others.stream().map(other -> client.publish(other, "b")).toList();
        BusLink.Events events = client.nodes.link().events();
        events.arrived(new BusMessage(BusSubjects.logged(stored), sent.id(), 1, Optional.empty(), sent.bytes()));

        events.failed(new UnreachableException("any fault"));

        assertThat(receipt).isCompleted();
    }

    @Test
    void aFaultOfTheFirstLoginIsThrownByTheStart() {
        Error fault = new NoSuchMethodError("of an old library");
        client.nodes.onLogin = link -> raise(fault);

        assertThatThrownBy(client::start).isSameAs(fault);
    }

    @Test
    void aFaultWhileRoomsAreOpenedIsThrownByTheStart() {
        RuntimeException fault = new IllegalStateException("a bug");
        client.onVerification = () -> raise(fault);

        assertThatThrownBy(client::start).isSameAs(fault);
        assertThatExceptionOfType(ClientClosedException.class).isThrownBy(() -> client.directory.join(room));
        assertThat(runtime.elapsed()).isZero();
    }

    @Test
    void aClosedClientJoinsNoRoom() {
        start();
        client.engine.close();

        assertThatExceptionOfType(ClientClosedException.class).isThrownBy(() -> client.directory.join(room));
        assertThat(client.verifications).hasValue(1);
    }

    @Test
    void closingSendsWhatARunningHandlerPublishesInAnotherRoom() {
        RoomId other = client.addJoined("other");
        start();

        closeDuringHandler(handler -> {
            client.subscribe(other, text -> handler.run());
            client.nodes.link().deliver("other", "a");
        });

        assertThat(client.nodes.link().texts()).containsExactly("reply");
    }

    @Test
    void closingWaitsForAHandlerOfRooms() {
        start();

        closeDuringHandler(handler -> client.directory.onRoom(joined -> handler.run()));

        assertThat(client.nodes.link().texts()).containsExactly("reply");
    }

    /** Closes while a handler runs that replies after 3 s. Its thread and that of the test take turns with the runtime. */
    private void closeDuringHandler(Consumer<Runnable> call) {
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        CompletableFuture<Boolean> mayReply = new CompletableFuture<>();
        call.accept(() -> {
            begun.complete(true);
            mayReply.join();
            var unused = client.publish(room, "reply");
        });
        CompletableFuture<Boolean> returned = CompletableFuture.supplyAsync(
                () -> runtime.await(begun::isDone, Duration.ZERO), task -> new Thread(task).start());
        assertThat(begun).succeedsWithin(HangLimit.DURATION);
        runtime.schedule(Duration.ofSeconds(3), () -> {
            mayReply.complete(true);
            returned.join();
        });

        client.engine.close();

        mayReply.complete(true);
        assertThat(returned).succeedsWithin(HangLimit.DURATION);
    }
}
