package io.unibus.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.unibus.client.BusRoom;
import io.unibus.client.CallException;
import io.unibus.client.ClientListener;
import io.unibus.client.ProblemException;
import io.unibus.client.UnibusClient;
import io.unibus.client.call.CallHandler;
import io.unibus.client.call.CallReply;
import io.unibus.client.call.CallRequest;
import io.unibus.client.call.IncomingCall;
import io.unibus.client.call.InstanceInfo;
import io.unibus.client.call.OutgoingCall;
import io.unibus.client.call.PresenceEvent;
import io.unibus.client.call.ServiceInfo;
import io.unibus.client.call.ServiceOffer;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.frame.MessageType;
import io.unibus.testing.TestBus;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests calls and presence between real clients, on a node that lets only those in who are on its allowlist. */
final class CallsIT {
    @RegisterExtension
    final TestBus bus = new TestBus();

    private final BlockingQueue<Throwable> handlerFailures = new LinkedBlockingQueue<>();
    private final UnibusClient alice = connect("alice");
    private UnibusClient bob;
    private BusRoom caller;
    private BusRoom worker;

    @BeforeEach
    void makeRoom() {
        caller = alice.createRoom();
        caller.invite(endpoint("bob"), "Bob");
        bob = connect("bob");
        worker = bob.room(caller.id());
    }

    private Endpoint endpoint(String name) {
        return bus.profile(name).identity().endpoint();
    }

    private UnibusClient connect(String name) {
        ClientListener listener = new ClientListener() {
            @Override
            public void onHandlerFailed(RoomId room, Throwable failure) {
                handlerFailures.add(failure);
            }
        };
        return bus.connect(name, client -> client.stateless().listener(listener));
    }

    private static void assertFails(String code, CallException.Ran ran, Runnable call) {
        CallException error = catchThrowableOfType(CallException.class, call::run);
        assertThat(error).isNotNull();
        assertThat(error.code()).as(error.getMessage()).isEqualTo(code);
        assertThat(error.ran()).isEqualTo(ran);
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        T next = queue.poll(HangLimit.SECONDS, TimeUnit.SECONDS);
        assertThat(next).isNotNull();
        return next;
    }

    /** Waits until a room knows the workers of a service. A call that does not wait gives them only a second. */
    private static void awaitWorkers(BusRoom room, String service, int count) {
        Polling.everyMillis(10).await("the workers of " + service, () -> countWorkers(room, service) == count);
    }

    private static long countWorkers(BusRoom room, String service) {
        return room.present().stream()
                .flatMap(instance -> instance.services().stream())
                .filter(offered -> offered.name().equals(service))
                .count();
    }

    /** Returns a handler that sends a first part, blocks, and then reports how its call has ended. */
    private static CallHandler blocking(BlockingQueue<String> ends) {
        return call -> {
            call.send("begun");
            awaitEnd(call, ends);
        };
    }

    private static void awaitEnd(IncomingCall call, BlockingQueue<String> ends) {
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            ends.add(catchThrowableOfType(CallException.class, () -> call.send("late"))
                    .code());
        }
    }

    @Test
    void requestHasAVerifiedCallerHeadersAndADeadline() {
        worker.serve(
                "who",
                call -> call.reply(call.caller().endpoint() + " " + call.headers() + " " + call.text() + " "
                        + call.timeLeft().orElseThrow().plus(HangLimit.DURATION).toHours()));

        CallReply reply = caller.request(CallRequest.to("who")
                .text("grüß")
                .header("TraceParent", "00-1")
                .timeout(Duration.ofHours(5))
                .waitForWorker(true));

        assertThat(reply.text()).isEqualTo(endpoint("alice") + " {traceparent=00-1} grüß 5");
        assertThat(reply.type()).isEqualTo(MessageType.TEXT);
        assertThat(reply.worker().endpoint()).isEqualTo(endpoint("bob"));
        assertThat(reply.worker().name()).contains(new MemberName("Bob"));
    }

    @Test
    void callsInARowNeverFindTheOnlyPlaceTaken() {
        worker.serve(ServiceOffer.named("echo").concurrency(1), call -> call.send(call.text()));
        awaitWorkers(caller, "echo", 1);
        for (int i = 0; i < 500; i++) {
            assertThat(caller.request("echo", "n" + i).text()).isEqualTo("n" + i);
        }
    }

    @Test
    void streamKeepsItsPartsOfAnySize() {
        String large = "x".repeat(3 << 20);
        worker.serve("ask", call -> List.of("a", "", large, call.text()).forEach(call::send));
        awaitWorkers(caller, "ask", 1);
        List<String> parts = new ArrayList<>();
        caller.stream("ask", large + "?").forEach(part -> parts.add(part.text()));
        assertThat(parts.equals(List.of("a", "", large, large + "?"))).isTrue();
    }

    @Test
    void twoWayCallAnswersEachPartAtOnce() {
        worker.serve("upper", call -> call.forEach(part -> call.send(part.text().toUpperCase(Locale.ROOT))));
        awaitWorkers(caller, "upper", 1);
        try (OutgoingCall call = caller.call("upper")) {
            for (String word : List.of("one", "two")) {
                call.send(word);
                assertThat(call.next().orElseThrow().text()).isEqualTo(word.toUpperCase(Locale.ROOT));
            }
            call.finish();
            assertThat(call.next()).isEmpty();
        }
    }

    @Test
    void bodyFlowsBothWaysAtOnce() throws Exception {
        byte[] body = new byte[20 << 20];
        new Random(1).nextBytes(body);
        worker.serve("cat", call -> call.input().transferTo(call.output()));
        awaitWorkers(caller, "cat", 1);
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        try (OutgoingCall call = caller.stream(CallRequest.to("cat").body(new ByteArrayInputStream(body)))) {
            new DigestInputStream(call.input(), digest).transferTo(OutputStream.nullOutputStream());
        }
        assertThat(digest.digest()).isEqualTo(digest.digest(body));
        assertFails(
                CallException.TOO_LARGE,
                CallException.Ran.YES,
                () -> caller.request(CallRequest.to("cat").bytes(MessageType.BYTES, body)));
    }

    @Test
    void errorsSayWhetherTheHandlerRan() throws Exception {
        worker.serve("own", call -> {
            throw new CallException("not-found", "no such build");
        });
        worker.serve("broken", call -> {
            throw new AssertionError("secret");
        });
        worker.serve("nested", call -> worker.request("closed", ""));
        worker.serve(ServiceOffer.named("closed").allow(endpoint("carol")), call -> {});
        awaitWorkers(caller, "closed", 1);

        assertFails("not-found", CallException.Ran.YES, () -> caller.request("own", ""));
        assertThatExceptionOfType(CallException.class)
                .isThrownBy(() -> caller.request("broken", ""))
                .withMessage("the handler has failed with java.lang.AssertionError");
        assertThat(next(handlerFailures)).hasMessage("secret");
        assertFails(CallException.FAILED, CallException.Ran.YES, () -> caller.request("nested", ""));
        assertFails(CallException.NOT_ALLOWED, CallException.Ran.NO, () -> caller.request("closed", ""));
        assertFails(
                CallException.NO_WORKER,
                CallException.Ran.NO,
                () -> caller.request(CallRequest.to("own").from(endpoint("alice"))));
    }

    @Test
    void deadlineInterruptsTheHandler() throws Exception {
        BlockingQueue<String> ends = new LinkedBlockingQueue<>();
        caller.serve("wait", blocking(ends));
        awaitWorkers(worker, "wait", 1);

        OutgoingCall late = worker.stream(CallRequest.to("wait").timeout(Duration.ofSeconds(1)));
        assertThat(next(ends)).isEqualTo(CallException.DEADLINE);
        assertThat(late.next()).as("a part that arrived before").isPresent();
        assertFails(CallException.DEADLINE, CallException.Ran.UNKNOWN, late::next);
        assertThat(handlerFailures).isEmpty();
    }

    @Test
    void cancelAndRemovalInterruptTheHandler() throws Exception {
        BlockingQueue<String> ends = new LinkedBlockingQueue<>();
        caller.serve("wait", blocking(ends));
        awaitWorkers(worker, "wait", 1);

        OutgoingCall cancelled = worker.stream("wait", "");
        assertThat(cancelled.next()).isPresent();
        cancelled.close();
        assertThat(next(ends)).isEqualTo(CallException.CANCELLED);

        OutgoingCall removed = worker.stream("wait", "");
        assertThat(removed.next()).isPresent();
        assertThat(caller.remove(endpoint("bob"))).isEmpty();
        assertThat(next(ends)).isEqualTo(CallException.REMOVED);
        assertFails(CallException.REMOVED, CallException.Ran.UNKNOWN, removed::next);
        assertThat(handlerFailures).isEmpty();
    }

    @Test
    void callGoesToAnotherWorkerUntilAllAreBusy() throws Exception {
        BlockingQueue<String> ends = new LinkedBlockingQueue<>();
        ServiceOffer single = ServiceOffer.named("wait").concurrency(1);
        worker.serve(single, blocking(ends));
        connect("bob").room(caller.id()).serve(single, blocking(ends));
        UnibusClient other = connect("alice");
        BusRoom otherCaller = other.room(caller.id());
        awaitWorkers(otherCaller, "wait", 2);
        awaitWorkers(caller, "wait", 2);
        OutgoingCall first = otherCaller.stream("wait", "");
        assertThat(first.next()).isPresent();

        OutgoingCall second = caller.stream("wait", "");
        assertThat(second.next()).isPresent();
        assertThat(second.worker().orElseThrow().id())
                .isNotEqualTo(first.worker().orElseThrow().id());
        assertFails(CallException.BUSY, CallException.Ran.NO, () -> caller.request("wait", ""));

        other.close();
        assertThat(next(ends)).isEqualTo(CallException.CANCELLED);
        second.close();
    }

    @Test
    void callWithoutABodyGoesOnFromABusyWorker() {
        worker.serve(ServiceOffer.named("wait").concurrency(1), blocking(new LinkedBlockingQueue<>()));
        try (OutgoingCall occupying = worker.stream("wait", "")) {
            assertThat(occupying.next()).isPresent();
            connect("bob").room(caller.id()).serve("wait", call -> call.reply("free"));
            awaitWorkers(caller, "wait", 2);
            for (int i = 0; i < 30; i++) {
                assertThat(caller.request(CallRequest.to("wait")).text()).isEqualTo("free");
            }
        }
    }

    @Test
    void clientCallsItselfAndCancelsByTheFuture() throws Exception {
        BlockingQueue<String> ends = new LinkedBlockingQueue<>();
        CountDownLatch begun = new CountDownLatch(1);
        caller.serve("double", call -> call.reply(call.text() + call.text()));
        caller.serve(
                "outer",
                call -> call.reply(caller.request("double", call.text()).text()));
        caller.serve("wait", call -> {
            begun.countDown();
            awaitEnd(call, ends);
        });

        assertThat(caller.requestAsync("outer", "ab").get().text()).isEqualTo("abab");
        CompletableFuture<CallReply> waiting = caller.requestAsync("wait", "");
        begun.await();
        waiting.cancel(true);
        assertThat(next(ends)).isEqualTo(CallException.CANCELLED);
    }

    @Test
    void closingWorkerLeavesAndFinishesItsCalls() throws Exception {
        BlockingQueue<PresenceEvent> events = new LinkedBlockingQueue<>();
        CountDownLatch gone = new CountDownLatch(1);
        worker.serve(ServiceOffer.named("slow").description("Takes its time").concurrency(2), call -> {
            call.send("begun");
            gone.await();
            call.reply("done");
        });
        awaitWorkers(caller, "slow", 1);
        assertThat(caller.present())
                .filteredOn(instance -> !instance.isMine())
                .singleElement()
                .extracting(InstanceInfo::services)
                .isEqualTo(List.of(new ServiceInfo("slow", "Takes its time", 2, false)));
        caller.onPresence(event -> {
            if (!event.instance().isMine()) {
                events.add(event);
            }
        });
        assertThat(next(events).kind()).isEqualTo(PresenceEvent.Kind.CAME);
        OutgoingCall call = caller.stream("slow", "");
        assertThat(call.next()).isPresent();

        CompletableFuture<Void> closing = CompletableFuture.runAsync(bob::close);
        assertThat(next(events).kind()).isEqualTo(PresenceEvent.Kind.WENT);
        gone.countDown();
        assertThat(call.text()).isEqualTo("done");
        closing.get();
    }

    @Test
    void roomWithoutEncryptionRefusesAndSaysWhy() {
        BusRoom plain = alice.createRoom(Optional.empty(), new RoomPolicy(false));
        List<Runnable> uses = List.of(() -> plain.serve("a", call -> {}), () -> plain.request("a", ""), plain::present);
        uses.forEach(use -> assertThatExceptionOfType(ProblemException.class)
                .isThrownBy(use::run)
                .withMessageContaining("need an encrypted room"));
    }

    @Test
    void halfCloseEndsTheReplyOnlyForCallersThatAskForIt() {
        worker.serve("store", call -> {
            call.send("ready");
            call.finish();
            assertThatThrownBy(() -> call.send("more")).isInstanceOf(IllegalStateException.class);
            throw new CallException("got-" + call.text(), "no space");
        });
        awaitWorkers(caller, "store", 1);

        OutgoingCall asking = caller.call(CallRequest.to("store").halfClose());
        assertThat(asking.text()).isEqualTo("ready");
        assertThat(asking.next()).isEmpty();
        asking.send("late");
        asking.finish();
        assertFails("got-late", CallException.Ran.YES, asking::awaitEnd);

        OutgoingCall other = caller.stream("store", "all");
        assertThat(other.next().orElseThrow().text()).isEqualTo("ready");
        assertFails("got-all", CallException.Ran.YES, other::next);
    }

    @Test
    void callsGoOnlyToTheNamedInstanceAlsoWhenTheyWait() {
        worker.serve("twice", call -> {});
        connect("bob").room(caller.id()).serve("twice", call -> {});
        awaitWorkers(caller, "twice", 2);
        CallRequest any = CallRequest.to("twice");
        CallRequest absent = any.instance("0".repeat(32));
        var waiting = caller.requestAsync(absent.waitForWorker(true));
        String first = caller.request(any).worker().id();

        for (int i = 0; i < 40; i++) {
            assertThat(caller.request(any.instance(first).waitForWorker(i % 2 == 0))
                            .worker()
                            .id())
                    .isEqualTo(first);
        }
        assertFails(CallException.NO_WORKER, CallException.Ran.NO, () -> caller.request(absent));
        assertThat(waiting).isNotDone();
        assertThatThrownBy(() -> any.instance("Bob")).hasMessageContaining("the id of an instance");
    }
}
