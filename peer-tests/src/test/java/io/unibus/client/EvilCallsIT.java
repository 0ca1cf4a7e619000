package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.nats.client.Subscription;
import io.unibus.client.call.CallHandler;
import io.unibus.client.call.CallPart;
import io.unibus.client.call.CallReply;
import io.unibus.client.call.CallRequest;
import io.unibus.client.call.InstanceInfo;
import io.unibus.client.call.OutgoingCall;
import io.unibus.client.call.ServiceOffer;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.frame.DirectHeader;
import io.unibus.protocol.frame.FrameRefusal;
import io.unibus.protocol.frame.FrameRefusedException;
import io.unibus.protocol.frame.InstanceAddress;
import io.unibus.protocol.frame.InstanceId;
import io.unibus.protocol.frame.InstanceKey;
import io.unibus.protocol.message.CallId;
import io.unibus.protocol.message.CallMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what an evil node and an evil member can do to the calls between Alice and Bob, and to Bob's view of who is there. */
final class EvilCallsIT extends EvilSceneBase {
    /** The bodies of the calls that {@link #echo} has handled. */
    private final List<String> ran = new CopyOnWriteArrayList<>();

    private final CallHandler echo = call -> {
        ran.add(call.text());
        call.reply(call.text());
    };

    private EvilBus bus;
    private EvilMember mallory;

    @BeforeEach
    void meet() throws Exception {
        bus = scene.evil.bus();
        mallory = new EvilMember(node, scene, scene.mallory.identity());
    }

    @AfterEach
    void close() throws Exception {
        mallory.close();
    }

    /** Offers {@link #echo}, and returns the instance that does. */
    private InstanceAddress serve(BusRoom room, String service) throws Exception {
        room.serve(service, echo);
        return mallory.find(service);
    }

    private String toAll() {
        return BusSubjects.announcements(scene.room.id());
    }

    private static boolean isDirect(BusPacket packet) {
        return DirectHeader.isClaimedBy(packet.data());
    }

    /** Returns the first frame that Bob has heard in an inbox, of the direct ones or of the others. */
    private byte[] firstHeard(InstanceAddress bob, boolean isDirect) {
        return bus.heard(bob.inbox()).stream()
                .filter(packet -> isDirect(packet) == isDirect)
                .findFirst()
                .orElseThrow()
                .data();
    }

    /** Replaces the next direct frame for Bob with other messages. */
    private void onNextDirect(Function<BusPacket, List<BusPacket>> lie) {
        AtomicBoolean told = new AtomicBoolean();
        bus.toClients(
                packet -> isDirect(packet) && told.compareAndSet(false, true) ? lie.apply(packet) : List.of(packet));
    }

    private static void assertRefused(WatchedPeer peer, FrameRefusal... reasons) throws InterruptedException {
        WatchedPeer.await(() -> peer.refused().size() >= reasons.length, "not all frames are refused");
        assertThat(peer.refused()).containsExactlyInAnyOrder(reasons);
    }

    private static void assertDoesNotOpen(EvilMember.Channel channel, byte[] frame) {
        assertThatExceptionOfType(FrameRefusedException.class)
                .isThrownBy(() -> channel.open(frame))
                .withMessageContaining("cannot be decrypted");
    }

    private static CallMessage open(long number, String service) {
        return new CallMessage.Open(new CallId(number, true), service, 0, Map.of());
    }

    /** Makes a call without a body, and returns the code of its end. */
    private static String call(EvilMember.Channel channel, long number, String service) throws Exception {
        CallId call = new CallId(number, true);
        channel.send(open(number, service), new CallMessage.End(call, 1, "", ""));
        CallMessage.End end = channel.next(CallMessage.End.class);
        channel.send(new CallMessage.Ack(call, end.number(), 0, 0));
        return end.code();
    }

    @Test
    @Threat("read a call")
    void neitherRoomKeyNorSeedOpensACall() throws Exception {
        InstanceAddress bob = serve(scene.victim, "secret-service");
        scene.room.request(CallRequest.to("secret-service").text("secret-body").header("a", "secret-header"));

        assertThat(ran).containsExactly("secret-body");
        assertThat(scene.evil.passed()).doesNotContain("secret-");
        InstanceAddress alice = mallory.announcedIn(firstHeard(bob, false));
        EvilMember thief = new EvilMember(node, scene, scene.bob.identity());
        try {
            for (EvilMember reader : List.of(mallory, thief)) {
                InstanceKey own = reader.newInstance();
                assertDoesNotOpen(
                        reader.channel(own, alice),
                        EvilMember.readdressed(
                                firstHeard(bob, true), alice.id(), own.address().id()));
            }
        } finally {
            thief.close();
        }
    }

    @Test
    @Threat("change a direct frame, or forge one or a `here`")
    void changedFrameIsRefused() throws Exception {
        serve(scene.victim, "echo");
        // session, number, random bytes, time, number and hash of the head, content
        List<Integer> places = List.of(40, 57, 59, 69, 77, 80, 100);
        onNextDirect(packet -> places.stream()
                .map(at -> {
                    byte[] changed = packet.data();
                    changed[at] ^= 4;
                    return packet.withData(changed);
                })
                .toList());

        assertThat(scene.room.request("echo", "sent again").text()).isEqualTo("sent again");
        assertThat(scene.bob.refused()).isEqualTo(Collections.nCopies(places.size(), FrameRefusal.DOES_NOT_OPEN));
        assertThat(ran).hasSize(1);
    }

    @Test
    @Threat("change a direct frame, or forge one or a `here`")
    void callInTheNameOfAFellowMemberIsRefused() throws Exception {
        InstanceAddress bob = serve(scene.victim, "echo");
        InstanceAddress alice = serve(scene.room, "other");
        InstanceKey own = mallory.newInstance();
        byte[] frame = mallory.channel(own, bob).seal(List.of(open(9, "echo")));

        mallory.publish(
                bob.inbox(),
                EvilMember.readdressed(frame, alice.id(), bob.id()),
                mallory.seal(
                        alice.endpoint(), List.of(EvilMember.here(own.address().key()))));

        assertRefused(scene.bob, FrameRefusal.DOES_NOT_OPEN, FrameRefusal.SIGNATURE_WRONG);
        assertThat(ran).isEmpty();
    }

    @Test
    @Threat("replay a call to the same or another instance")
    void replayedCallRunsNowhere() throws Exception {
        InstanceAddress bob = serve(scene.victim, "echo");
        scene.room.request("echo", "once");
        byte[] here = firstHeard(bob, false);
        byte[] request = firstHeard(bob, true);

        mallory.publish(bob.inbox(), here, request);
        scene.room.request("echo", "same instance");
        scene.restartBob();
        InstanceAddress next = serve(scene.victim, "echo");
        InstanceId alice = DirectHeader.parse(request).sender();
        mallory.publish(next.inbox(), here, request, EvilMember.readdressed(request, alice, next.id()));
        assertRefused(scene.bob, FrameRefusal.DOES_NOT_OPEN);
        scene.room.request("echo", "other instance");

        assertThat(ran).containsExactly("once", "same instance", "other instance");
    }

    @Test
    @Threat("replay a call to the same or another instance")
    void numberOfACallIsDecidedOnce() throws Exception {
        EvilMember.Channel channel = mallory.meet(serve(scene.victim, "echo"));
        assertThat(call(channel, 1, "echo")).isEmpty();

        channel.send(open(1, "echo"));

        assertThat(channel.next(CallMessage.Cancel.class).code()).isEqualTo(CallException.UNKNOWN_CALL);
        assertThat(ran).hasSize(1);
    }

    @Test
    @Threat("reflect a frame to its sender")
    void reflectedRequestIsNeitherACallNorAnAnswer() throws Exception {
        InstanceAddress bob = serve(scene.victim, "echo");
        scene.room.serve("echo", call -> call.reply("from Alice"));
        CompletableFuture<byte[]> withheld = new CompletableFuture<>();
        bus.fromClients(packet -> {
            if (isDirect(packet)) {
                withheld.complete(packet.data());
                return List.of();
            }
            return List.of(packet);
        });
        CompletableFuture<CallReply> reply =
                scene.victim.requestAsync(CallRequest.to("echo").text("mine").from(scene.alice.endpoint()));
        byte[] frame = withheld.get();

        InstanceId alice = DirectHeader.parse(frame).receiver();
        mallory.publish(bob.inbox(), frame, EvilMember.readdressed(frame, alice, bob.id()));
        assertRefused(scene.bob, FrameRefusal.DOES_NOT_OPEN);
        bus.fromClients(List::of);

        assertThat(reply.get().text()).isEqualTo("from Alice");
        assertThat(ran).isEmpty();
    }

    @Test
    @Threat("drop parts of a stream, or cut it short")
    void streamIsWholeOrEndsInAnError() throws Exception {
        scene.room.serve("count", call -> {
            call.send("one");
            call.send(call.text());
            call.send("three");
        });

        try (OutgoingCall call = scene.victim.call("count")) {
            assertThat(call.next().orElseThrow().text()).isEqualTo("one");
            onNextDirect(packet -> List.of());
            call.send("two");
            call.finish();
            assertThat(call).map(CallPart::text).containsExactly("two", "three");
        }
        try (OutgoingCall call = scene.victim.call(CallRequest.to("count").timeout(Duration.ofSeconds(2)))) {
            assertThatExceptionOfType(CallException.class)
                    .isThrownBy(
                            () -> { // on a busy machine, the deadline may pass at any of these steps
                                assertThat(call.next().orElseThrow().text()).isEqualTo("one");
                                bus.toClients(packet -> isDirect(packet) ? List.of() : List.of(packet));
                                call.finish();
                                call.next();
                            })
                    .matches(e -> e.code().equals(CallException.DEADLINE));
        }
    }

    @Test
    @Threat("fake the 503 that says that nobody got an `open`")
    void fakedBounceHasTwoWorkersRunACall() throws Exception {
        scene.room.serve("pay", call -> ran.add("Alice"));
        scene.mallory.join(node.http(), scene.room.id()).serve("pay", call -> ran.add("Mallory"));

        // The lie counts only if it comes before the caller has sent its opening again, so the node tries until it
        // does.
        WatchedPeer.await(
                () -> {
                    ran.clear();
                    onNextDirect(answer -> List.of(bus.noResponders()));
                    scene.victim.request("pay", "");
                    return Set.copyOf(ran).equals(Set.of("Alice", "Mallory"));
                },
                "no call has run twice");
    }

    @Test
    @Threat({"offer a service, to get the calls of others", "announce another's instance key"})
    void callToABorrowedKeyOpensForNobody() throws Exception {
        InstanceAddress alice = serve(scene.room, "echo");
        InstanceAddress bob = serve(scene.victim, "other");
        InstanceAddress borrowed = new InstanceAddress(alice.room(), scene.mallory.endpoint(), alice.key());
        Subscription inbox = mallory.listen(borrowed.inbox());
        mallory.announce(toAll(), EvilMember.here(alice.key(), "echo"));

        CompletableFuture<CallReply> reply =
                scene.victim.requestAsync(CallRequest.to("echo").text("lured").from(borrowed.endpoint()));
        byte[] here = EvilMember.nextOn(inbox);
        byte[] frame = EvilMember.nextOn(inbox);
        InstanceKey own = mallory.newInstance();
        assertDoesNotOpen(
                mallory.channel(own, bob),
                EvilMember.readdressed(frame, bob.id(), own.address().id()));
        reply.cancel(true);

        mallory.publish(alice.inbox(), here, frame, EvilMember.readdressed(frame, bob.id(), alice.id()));
        assertRefused(scene.alice, FrameRefusal.DOES_NOT_OPEN);
        for (int i = 0; i < 20; i++) {
            scene.victim.request(CallRequest.to("echo").text("for Alice").from(alice.endpoint()));
        }
        assertThat(ran).hasSize(20).containsOnly("for Alice");
    }

    @Test
    @Threat("announce a key of low order")
    void keyOfLowOrderIsRefused() throws Exception {
        serve(scene.victim, "other");

        for (String key : List.of(
                "00".repeat(32),
                "01" + "00".repeat(31),
                "e0eb7a7c3b41b8ae1656e3faf19fc46ada098deb9c32b1fd866205165f49b800")) {
            mallory.announce(toAll(), EvilMember.here(HexFormat.of().parseHex(key), "echo"));
        }

        assertRefused(scene.bob, FrameRefusal.MALFORMED, FrameRefusal.MALFORMED, FrameRefusal.MALFORMED);
        assertThat(scene.victim.present()).allMatch(InstanceInfo::isMine);
    }

    @Test
    @Threat("go on with calls after a removal")
    void removedMemberLosesItsCallsAndMakesNoMore() throws Exception {
        InstanceAddress bob = serve(scene.victim, "echo");
        CompletableFuture<String> ended = new CompletableFuture<>();
        scene.victim.serve("wait", call -> {
            call.send("begun");
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                try {
                    call.send("after the removal");
                } catch (CallException refusal) {
                    ended.complete(refusal.code());
                }
            }
        });
        EvilMember.Channel channel = mallory.meet(bob);
        channel.send(open(1, "wait"));
        assertThat(channel.next(CallMessage.Part.class).number()).isEqualTo(1);

        scene.room.remove(scene.mallory.endpoint());
        scene.say("under the new key");
        assertThat(ended.get()).isEqualTo(CallException.REMOVED);
        channel.send(open(2, "echo"));
        mallory.meet(bob).send(open(1, "echo"));

        assertRefused(scene.bob, FrameRefusal.SENDER_NOT_MEMBER, FrameRefusal.SENDER_NOT_MEMBER);
        scene.room.request("echo", "still a member");
        assertThat(ran).containsExactly("still a member");
    }

    @Test
    @Threat("begin instances without end")
    void floodOfInstancesCostsOnlyTheNewOnesOfItsSender() throws Exception {
        InstanceAddress bob = serve(scene.victim, "echo");
        EvilMember.Channel first = mallory.meet(bob);
        assertThat(call(first, 1, "echo")).isEmpty();

        for (int i = 1; i < 2_048; i++) {
            mallory.meet(bob).send(new CallMessage.Cancel(new CallId(1, true), CallException.CANCELLED));
        }

        assertThat(call(mallory.meet(bob), 1, "echo")).isEqualTo(CallException.BUSY);
        assertThat(call(first, 2, "echo")).isEmpty();
        first.send(open(1, "echo"));
        assertThat(first.next(CallMessage.Cancel.class).code()).isEqualTo(CallException.UNKNOWN_CALL);
        assertThat(scene.room.request("echo", "served").text()).isEqualTo("served");
        assertThat(scene.victim.present())
                .filteredOn(instance -> instance.endpoint().equals(scene.mallory.endpoint()))
                .hasSize(256);
    }

    @Test
    @Threat("ask `who` without end")
    void frameOfManyQuestionsGetsOneAnswer() throws Exception {
        serve(scene.victim, "echo");
        List<InstanceAddress> askers = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            askers.add(mallory.newInstance().address());
        }

        mallory.publish(
                toAll(),
                mallory.seal(
                        scene.mallory.endpoint(),
                        askers.stream()
                                .map(asker -> EvilMember.who(asker.id(), "echo"))
                                .toList()));
        mallory.find("echo"); // answered after them

        assertThat(askers)
                .filteredOn(asker -> !bus.published(asker.inbox()).isEmpty())
                .hasSize(1);
    }

    @Test
    @Threat("never acknowledge the end of calls")
    void unacknowledgedRefusalsCountWithTheirHeaders() throws Exception {
        scene.victim.serve(ServiceOffer.named("echo").allow(scene.alice.endpoint()), echo);
        InstanceAddress bob = mallory.find("echo");
        EvilMember.Channel channel = mallory.meet(bob);
        Map<String, String> headers = Map.of("padding", "x".repeat(8_000));
        List<String> codes = new ArrayList<>();

        for (long first = 1; first <= 1_100; first += 20) {
            channel.send(LongStream.range(first, first + 20)
                    .mapToObj(number -> new CallMessage.Open(new CallId(number, true), "echo", 0, headers))
                    .toArray(CallMessage[]::new));
            for (int i = 0; i < 20; i++) {
                codes.add(channel.next(CallMessage.End.class).code());
            }
        }

        assertThat(codes.stream().distinct()).containsExactly(CallException.NOT_ALLOWED, CallException.BUSY);
        assertThat(scene.room.request("echo", "served").text()).isEqualTo("served");
        channel.send(LongStream.rangeClosed(1, 1_100)
                .mapToObj(number -> new CallMessage.Cancel(new CallId(number, true), CallException.CANCELLED))
                .toArray(CallMessage[]::new));
    }
}
