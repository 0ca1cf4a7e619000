package io.unibus.client.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.CallException;
import io.unibus.client.SimulatedPeer;
import io.unibus.client.SimulatedRoom;
import io.unibus.client.SimulatedThreads;
import io.unibus.client.SimulatedTime;
import io.unibus.client.SimulatedWorld;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.frame.MessageType;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests calls that wait for a worker, with real clients in simulated time. */
final class WaitingCallsTest {
    private static final CallRequest WORK =
            CallRequest.to("work").timeout(Duration.ofMinutes(10)).waitForWorker(true);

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

    private ServiceHandle serve(SimulatedPeer worker, int slots) {
        AtomicInteger running = new AtomicInteger();
        return worker.in(room).serve(ServiceOffer.named("work").concurrency(slots), call -> {
            try {
                assertThat(running.incrementAndGet()).isLessThanOrEqualTo(slots);
                runs.add(call.text());
                time.pass(Duration.ofSeconds(1));
                call.reply("ok");
            } finally {
                running.decrementAndGet();
            }
        });
    }

    private static List<String> texts(SimulatedPeer caller, int count) {
        return IntStream.range(0, count).mapToObj(i -> caller.name + i).toList();
    }

    private List<CompletableFuture<CallReply>> burst(SimulatedPeer caller, int count) {
        return texts(caller, count).stream()
                .map(text -> caller.in(room).requestAsync(WORK.text(text)))
                .toList();
    }

    /** Returns the replies or the codes of calls, which must end within some seconds. */
    private List<String> outcomes(List<CompletableFuture<CallReply>> calls, int seconds) {
        assertThat(time.passUntil(
                        () -> calls.stream().allMatch(CompletableFuture::isDone), Duration.ofSeconds(seconds)))
                .isTrue();
        return calls.stream()
                .map(call -> call.handle(
                                (reply, error) -> error == null ? reply.text() : ((CallException) error).code())
                        .join())
                .toList();
    }

    @Test
    void callsWaitForAWorkerAndRunInTheirOrder() {
        var calls = burst(alice, 40);
        time.pass(Duration.ofMinutes(2));
        serve(bob, 1);

        assertThat(outcomes(calls, 42)).containsOnly("ok");
        assertThat(runs).isEqualTo(texts(alice, 40));
    }

    @Test
    void aBurstDoesNotStarveAnotherCaller() {
        serve(bob, 4);
        var many = burst(alice, 200);
        time.pass(Duration.ofSeconds(2));

        assertThat(outcomes(burst(carol, 4), 4)).containsOnly("ok");
        assertThat(outcomes(many, 50)).containsOnly("ok");
        assertThat(runs).hasSize(204).doesNotHaveDuplicates();
    }

    @Test
    void groupsOfOneCallerTakeTurns() {
        var calls = new ArrayList<>(burst(alice, 4));
        for (String text : List.of("other0", "other1")) {
            calls.add(alice.in(room).requestAsync(WORK.waitingGroup("other").text(text)));
        }
        serve(bob, 1);

        assertThat(outcomes(calls, 8)).containsOnly("ok");
        assertThat(runs).containsExactly("alice0", "other0", "alice1", "other1", "alice2", "alice3");
    }

    @Test
    void onlyTheRunningCallsAreLostWithAWorker() {
        serve(bob, 2);
        var calls = burst(alice, 20);
        time.pass(Duration.ofMillis(1_500));
        bob.kill();
        serve(carol, 2);

        assertThat(outcomes(calls, 31))
                .filteredOn(code -> !code.equals("ok"))
                .containsExactly("peer-lost", "peer-lost");
        assertThat(runs).hasSize(20).doesNotHaveDuplicates();
    }

    @Test
    void callsOutlastADeployAndLostFrames() {
        ServiceHandle old = serve(bob, 2);
        world.peers.forEach(peer -> peer.network.deliveryLoss = 0.1);
        var calls = burst(alice, 60);
        time.pass(Duration.ofSeconds(5));
        old.close();
        world.cut(alice);
        time.pass(Duration.ofSeconds(5));
        serve(carol, 2);

        assertThat(outcomes(calls, 120)).containsOnly("ok");
        assertThat(runs).containsExactlyInAnyOrderElementsOf(texts(alice, 60));
    }

    @Test
    void aFrozenCallerHoldsItsSlotsOnlyBriefly() {
        serve(bob, 4);
        var frozen = burst(alice, 20);
        time.pass(Duration.ofMillis(500));
        alice.process().pause();

        assertThat(outcomes(burst(carol, 20), 9)).containsOnly("ok");
        alice.process().resume();
        assertThat(outcomes(frozen, 10)).containsOnly("ok");
    }

    @Test
    void aCallThatTimesOutOrIsCancelledInTheLineNeverRuns() {
        CallRequest brief = WORK.text("late").timeout(Duration.ofSeconds(2));
        assertThat(outcomes(List.of(alice.in(room).requestAsync(brief)), 3)).containsExactly("no-worker");
        serve(bob, 1);
        var ahead = burst(alice, 4);
        alice.in(room).requestAsync(WORK.text("cancelled")).cancel(false);

        assertThat(outcomes(List.of(alice.in(room).requestAsync(brief)), 3)).containsExactly("busy");
        assertThat(outcomes(ahead, 3)).containsOnly("ok");
        time.pass(Duration.ofSeconds(5));
        assertThat(runs).isEqualTo(texts(alice, 4));
    }

    @Test
    void lastingOverloadWastesNoSlot() {
        serve(bob, 1);
        List<CompletableFuture<CallReply>> calls = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            calls.add(alice.in(room).requestAsync(WORK.timeout(Duration.ofSeconds(5))));
            time.pass(Duration.ofMillis(250));
        }

        assertThat(outcomes(calls, 6)).filteredOn("ok"::equals).hasSizeGreaterThanOrEqualTo(50);
    }

    @Test
    void callsPassOverAWorkerThatDoesNotAllowThem() {
        serve(bob, 1);
        assertThat(outcomes(burst(alice, 1), 2)).containsOnly("ok");
        carol.in(room).serve(ServiceOffer.named("work").allow(bob.endpoint()), call -> {});

        assertThat(outcomes(burst(alice, 10), 11)).containsOnly("ok");
    }

    @Test
    void anUploadWaitsWithItsCall() {
        ByteArrayInputStream body = new ByteArrayInputStream(new byte[2 << 20]);
        var call = alice.in(room).requestAsync(WORK.body(body));
        time.pass(Duration.ofSeconds(5));
        assertThat(body.available()).isGreaterThan(3 << 19);
        serve(bob, 1);

        assertThat(outcomes(List.of(call), 5)).containsOnly("ok");
    }

    @Test
    void aFullLineRefusesAtOnce() {
        CallRequest large = WORK.bytes(MessageType.BYTES, new byte[16 << 20]);
        var calls = IntStream.range(0, 5)
                .mapToObj(i -> alice.in(room).requestAsync(large))
                .toList();
        var ofAnotherGroup = alice.in(room).requestAsync(WORK.waitingGroup("other"));
        time.pass(Duration.ofMillis(10));

        assertThat(outcomes(calls.subList(4, 5), 1)).containsExactly("busy");
        assertThat(calls.subList(0, 4)).noneMatch(CompletableFuture::isDone);
        assertThat(ofAnotherGroup).isNotDone();
    }

    @Test
    void aCallerThatIsNotAllowedDoesNotWait() {
        var unused =
                bob.in(room).serve(ServiceOffer.named("work").concurrency(1).allow(carol.endpoint()), call -> {});

        assertThat(outcomes(burst(alice, 5), 2)).containsOnly("not-allowed");
    }

    @Test
    void theErrorOfACallThatDoesNotWaitNamesTheOption() {
        assertThatThrownBy(() -> alice.in(room).request("work", "")).hasMessageContaining("option `wait`");
    }
}
