package io.unibus.client.call;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.unibus.client.CallException;
import io.unibus.client.SimulatedPeer;
import io.unibus.client.SimulatedRoom;
import io.unibus.client.SimulatedThreads;
import io.unibus.client.SimulatedTime;
import io.unibus.client.SimulatedWorld;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.frame.MessageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests single promises of calls and presence with real clients in simulated time. Alice calls. */
final class CallPromisesTest {
    private static final CallRequest WORK = CallRequest.to("work").timeout(Duration.ofMinutes(10));

    private final SimulatedWorld world = new SimulatedWorld(1);
    private final SimulatedTime time = world.time;
    private final SimulatedThreads threads = time.useThreads();
    private final SimulatedRoom room = world.addRoom(new RoomPolicy(true));
    private final SimulatedPeer alice = world.alice;
    private final SimulatedPeer bob = world.bob;
    private final SimulatedPeer carol = world.carol;
    private final List<String> runs = new ArrayList<>();

    @BeforeEach
    void start() {
        world.start(world.peers);
    }

    @AfterEach
    void close() {
        List<String> faults =
                world.peers.stream().flatMap(peer -> peer.faults.stream()).toList();
        threads.close();
        assertThat(faults).isEmpty();
    }

    private void serve(SimulatedPeer worker, CallHandler handler) {
        worker.in(room).serve("work", handler);
    }

    /** Makes a worker answer with its name after some time. */
    private void serve(SimulatedPeer worker, Duration work) {
        serve(worker, call -> {
            runs.add(worker.name);
            time.pass(work);
            call.reply(worker.name + call.text());
        });
    }

    private CompletableFuture<CallReply> begin(CallRequest request) {
        int before = runs.size();
        CompletableFuture<CallReply> reply = alice.in(room).requestAsync(request);
        assertThat(time.passUntil(() -> runs.size() > before, ofSeconds(2))).isTrue();
        return reply;
    }

    /** Waits for the end of a call, and returns the text of its reply or the code of its error. */
    private String outcome(CompletableFuture<CallReply> call) {
        assertThat(time.passUntil(call::isDone, Duration.ofMinutes(11))).isTrue();
        return call.handle((reply, error) -> error == null ? reply.text() : ((CallException) error).code())
                .join();
    }

    private Duration since(long nanos) {
        return Duration.ofNanos(time.nanos() - nanos);
    }

    private List<PresenceEvent> eventsAbout(SimulatedPeer peer) {
        List<PresenceEvent> events = new ArrayList<>();
        alice.in(room).onPresence(event -> {
            if (event.instance().endpoint().equals(peer.endpoint())) {
                events.add(event);
            }
        });
        assertThat(time.passUntil(() -> !events.isEmpty(), ofSeconds(1))).isTrue();
        return events;
    }

    @ParameterizedTest
    @CsvSource({"work, 14, bob, 14", "other, 14, no-worker, 14", "other, 0, no-worker, 1", "other, 60, no-worker, 30"})
    void searchForAWorkerWaitsForAnUploadBeforeIt(String service, int uploadSeconds, String expected, int seconds) {
        serve(bob, Duration.ZERO);
        time.pass(ofSeconds(1)); // Alice does not listen yet, so she misses the announcement
        assertThat(outcome(alice.in(room).requestAsync(CallRequest.to("other"))))
                .isEqualTo(CallException.NO_WORKER);
        long begin = time.nanos();
        alice.network.uploadEndsAt = begin + ofSeconds(uploadSeconds).toNanos();

        assertThat(outcome(alice.in(room).requestAsync(CallRequest.to(service))))
                .isEqualTo(expected);
        assertThat(since(begin))
                .isBetween(ofSeconds(seconds), ofSeconds(seconds).plusMillis(600));
    }

    @Test
    void callToADeadWorkerIsLostAfterThirtySecondsAndNotRepeated() {
        serve(bob, ofSeconds(100));
        CompletableFuture<CallReply> call = begin(WORK);
        serve(carol, ofSeconds(1));
        time.pass(ofMillis(100));
        bob.kill();
        long killedAt = time.nanos();

        assertThat(outcome(call)).isEqualTo(CallException.PEER_LOST);
        assertThat(since(killedAt)).isBetween(ofMillis(29_800), ofSeconds(30));
        assertThat(runs).containsExactly("bob");
    }

    @Test
    void handlerOfADeadCallerIsInterruptedAfterThirtySeconds() {
        serve(bob, ofSeconds(100));
        var unused = begin(WORK);
        alice.kill();

        time.pass(ofSeconds(29));
        assertThat(threads.blocked()).isOne();
        time.pass(ofSeconds(2));
        assertThat(threads.blocked()).isZero();
    }

    @Test
    void silentHandlerOutlastsThirtySeconds() {
        serve(bob, ofSeconds(100));

        assertThat(outcome(begin(WORK))).isEqualTo("bob");
    }

    @Test
    void deadlineEndsTheCallOnBothSides() {
        serve(bob, call -> {
            runs.add("begun");
            try {
                time.pass(ofSeconds(10));
            } finally {
                runs.add(catchThrowableOfType(CallException.class, () -> call.send("late"))
                        .code());
            }
        });

        assertThat(outcome(begin(WORK.timeout(ofSeconds(5))))).isEqualTo(CallException.DEADLINE);
        time.pass(ofSeconds(10));
        assertThat(runs).containsExactly("begun", CallException.DEADLINE);
    }

    @Test
    void idempotentCallMovesOnWithItsBodyWithinTheDefaultDeadline() {
        serve(bob, ofSeconds(100));
        CompletableFuture<CallReply> call =
                begin(CallRequest.to("work").text("?").idempotent());
        serve(carol, ofSeconds(1));
        time.pass(ofMillis(100));
        bob.kill();

        assertThat(outcome(call)).isEqualTo("carol?");
        assertThat(runs).containsExactly("bob", "carol");
    }

    @Test
    void idempotentCallOutlastsTheAbsenceOfItsWorkerWhileTheOtherIsBusy() {
        carol.in(room).serve(ServiceOffer.named("work").concurrency(1), call -> {
            runs.add("carol");
            time.pass(Duration.ofMinutes(5));
        });
        var unusedCall = begin(WORK);
        serve(bob, ofSeconds(20));
        time.pass(ofSeconds(1));
        CompletableFuture<CallReply> call = begin(WORK.idempotent());
        time.pass(ofSeconds(1));
        bob.network.reachesBus = false;
        world.cut(bob);
        time.pass(ofSeconds(10));
        bob.network.reachesBus = true;

        assertThat(outcome(call)).isEqualTo("bob");
        assertThat(runs).containsExactly("carol", "bob", "bob");
    }

    /** Makes Bob suspend his first call for some time, and answer it a minute later. He answers further calls at once. */
    private ServiceHandle serveSuspended(Duration pause) {
        return bob.in(room).serve("work", call -> {
            runs.add("bob");
            if (runs.size() == 1) {
                call.setSuspended(true);
                time.pass(pause);
                call.setSuspended(false);
                time.pass(ofSeconds(60));
            }
            call.reply("bob" + call.text());
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void suspendedIdempotentCallIsRepeatedEvenAtTheSameInstance(boolean waits) {
        serveSuspended(ofSeconds(100));

        assertThat(outcome(
                        begin(WORK.text("?").idempotent().waitForWorker(waits).timeout(ofSeconds(3)))))
                .isEqualTo("bob?");
        assertThat(runs).hasSize(2);
        assertThat(threads.blocked()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"10, done", "100, peer-lost"})
    void callThatSuspendsEachHandlerIsRepeatedOnce(int pause, String expected) {
        bob.in(room).serve("work", call -> {
            runs.add("bob");
            call.setSuspended(true);
            time.pass(ofSeconds(pause));
            call.setSuspended(false);
            call.reply("done");
        });

        assertThat(outcome(begin(WORK.idempotent().waitForWorker(true)))).isEqualTo(expected);
        assertThat(runs).hasSize(2);
    }

    @Test
    void callWhoseSecondHandlerHasResumedOutlastsTheDeathOfItsWorker() {
        serve(bob, call -> {
            runs.add("bob");
            call.setSuspended(true);
            time.pass(ofSeconds(3));
            call.setSuspended(false);
            time.pass(ofSeconds(100));
        });
        CompletableFuture<CallReply> call = begin(WORK.idempotent());
        time.pass(ofSeconds(12));
        serve(carol, ofSeconds(1));
        time.pass(ofMillis(100));
        bob.kill();

        assertThat(outcome(call)).isEqualTo("carol");
        assertThat(runs).containsExactly("bob", "bob", "carol");
    }

    @Test
    void suspendedIdempotentCallStaysWhileNobodyOffersItsService() {
        ServiceHandle service = serveSuspended(ofSeconds(20));
        CompletableFuture<CallReply> call = begin(WORK.idempotent());
        service.close();

        assertThat(outcome(call)).isEqualTo("bob");
    }

    @ParameterizedTest
    @CsvSource({"20, 0, bob, 80", "100, 0, peer-lost, 30", "100, 2000000, peer-lost, 35"})
    void otherSuspendedCallRunsOnceAndOutlastsOnlyAShortPause(int pause, int bytes, String expected, int seconds) {
        serveSuspended(ofSeconds(pause));
        long begin = time.nanos();

        assertThat(outcome(begin(WORK.bytes(MessageType.BYTES, new byte[bytes]))))
                .isEqualTo(expected);
        assertThat(since(begin)).isBetween(ofSeconds(seconds), ofSeconds(seconds + 1));
        assertThat(runs).hasSize(1);
    }

    @Test
    void callThatADeadWorkerNeverGotMovesOnAtOnce() {
        serve(bob, ofMillis(1));
        assertThat(outcome(begin(WORK))).isEqualTo("bob");
        bob.kill();
        CompletableFuture<CallReply> call = alice.in(room).requestAsync(WORK);
        time.pass(ofMillis(100));
        serve(carol, ofMillis(1));
        long servedAt = time.nanos();

        assertThat(outcome(call)).isEqualTo("carol");
        assertThat(since(servedAt)).isLessThan(ofMillis(100));
    }

    @Test
    void callAfterAnOutageWaitsForAWorkerThatReconnectsLater() {
        serve(bob, ofMillis(1));
        bob.network.reachesBus = false;
        world.cut(bob);
        world.cut(alice);
        CompletableFuture<CallReply> call = alice.in(room).requestAsync(WORK);
        time.pass(ofMillis(2_500));
        bob.network.heal();

        assertThat(outcome(call)).isEqualTo("bob");
    }

    @Test
    void presenceEndsAfterThreeIntervals() {
        serve(bob, ofSeconds(1));
        List<PresenceEvent> events = eventsAbout(bob);
        time.pass(ofMillis(100));
        bob.kill();

        time.pass(ofSeconds(44));
        assertThat(events).extracting(PresenceEvent::kind).containsExactly(PresenceEvent.Kind.CAME);
        time.pass(ofSeconds(1));
        assertThat(events)
                .extracting(PresenceEvent::kind)
                .containsExactly(PresenceEvent.Kind.CAME, PresenceEvent.Kind.WENT);
    }

    @Test
    void newInstanceBeginsAfterADayWhileTheOldOneFinishesItsCall() {
        serve(bob, ofSeconds(100));
        world.peers.forEach(peer -> peer.process().pause());
        time.pass(Duration.ofDays(1).minusSeconds(20));
        world.peers.forEach(peer -> peer.process().resume());
        List<PresenceEvent> events = eventsAbout(bob);
        InstanceInfo old = events.get(0).instance();
        CompletableFuture<CallReply> before = begin(WORK);

        time.pass(ofSeconds(30));
        CompletableFuture<CallReply> after = begin(WORK);

        assertThat(List.of(outcome(before), outcome(after))).containsOnly("bob");
        assertThat(before.join().worker().id()).isEqualTo(old.id());
        assertThat(after.join().worker().id()).isNotEqualTo(old.id());
        assertThat(events)
                .containsExactly(
                        new PresenceEvent(PresenceEvent.Kind.CAME, old),
                        new PresenceEvent(PresenceEvent.Kind.CAME, after.join().worker()),
                        new PresenceEvent(PresenceEvent.Kind.WENT, old));
    }

    @ParameterizedTest
    @CsvSource({"1, 1024", "65536, 16"})
    void pausedReaderStopsItsSenderAtTheWindow(int partBytes, int window) {
        AtomicInteger sent = new AtomicInteger();
        serve(bob, call -> {
            while (sent.get() < 3 * window) {
                call.send(MessageType.BYTES, new byte[partBytes]);
                sent.incrementAndGet();
            }
        });
        OutgoingCall call = alice.in(room).stream("work", "");

        time.pass(Duration.ofMinutes(1));
        assertThat(sent).hasValue(window);
        assertThat(call.next()).isPresent();
        time.pass(ofSeconds(1));
        assertThat(sent).hasValue(window + 1);
        assertThat(call.bytes()).hasSize((3 * window - 1) * partBytes);
    }
}
