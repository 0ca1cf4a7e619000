package io.unibus.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.Epoch;
import io.unibus.protocol.frame.FrameHeader;
import io.unibus.protocol.frame.FrameRefusal;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.frame.SealedFrame;
import io.unibus.testsupport.HangLimit;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests an evil node that changes, repeats or drops frames on the bus: clients refuse the frames that were changed or
 * come again, and say what is missing.
 */
final class EvilBusIT extends EvilSceneBase {
    private EvilBus bus;
    private WatchedPeer bob;
    private String subject;

    @BeforeEach
    void meet() throws Exception {
        bus = scene.evil.bus();
        bob = scene.bob;
        subject = scene.room.subject().value();
    }

    @Test
    @Threat("change a frame, a byte of the header included; move it to another room, subject, epoch, session or number")
    void aChangedFrameIsRefused() throws Exception {
        Map<Integer, FrameRefusal> places = new LinkedHashMap<>();
        places.put(9, FrameRefusal.HEAD_OF_OTHER_EPOCH); // the epoch
        places.put(20, FrameRefusal.SENDER_NOT_MEMBER);
        places.put(50, FrameRefusal.DOES_NOT_OPEN); // the session
        places.put(64, FrameRefusal.DOES_NOT_OPEN); // the number
        places.put(67, FrameRefusal.DOES_NOT_OPEN); // the random bytes
        places.put(77, FrameRefusal.DOES_NOT_OPEN); // the time
        places.put(85, FrameRefusal.HEAD_DIFFERS); // the number of the head
        places.put(90, FrameRefusal.HEAD_DIFFERS); // its hash
        places.put(110, FrameRefusal.DOES_NOT_OPEN); // the signature
        places.put(190, FrameRefusal.DOES_NOT_OPEN); // the messages
        for (Map.Entry<Integer, FrameRefusal> place : places.entrySet()) {
            int before = bob.refused().size();
            bus.onNext(subject, packet -> List.of(packet.withData(changed(packet.data(), place.getKey()))));
            scene.say("a text that goes beyond byte 190");
            WatchedPeer.await(() -> bob.refused().size() > before, "shown: " + bob.shown());
            assertThat(bob.refused()).last().as("byte " + place.getKey()).isEqualTo(place.getValue());
        }
        assertThat(bob.counted())
                .isEqualTo(
                        bob.refused().stream().collect(Collectors.groupingBy(reason -> reason, Collectors.counting())));
        assertThat(bob.shown()).containsExactly("genuine");
    }

    private static byte[] changed(byte[] frame, int at) {
        byte[] changed = frame.clone();
        changed[at] ^= 2;
        return changed;
    }

    @Test
    void eachMessageComesOnceAndInOrderWhenTheConnectionIsLost() throws Exception {
        List<String> heard = new CopyOnWriteArrayList<>();
        scene.room.subscribe(message -> heard.add(message.text()));
        List<String> said = IntStream.range(0, 2_000)
                .mapToObj(i -> i + " " + "-".repeat(2_000))
                .toList();
        List<CompletableFuture<Receipt>> receipts = new ArrayList<>();

        for (String text : said) {
            receipts.add(scene.victim.publish(text));
            if (receipts.size() % 500 == 250) {
                receipts.get(receipts.size() - 100).get(HangLimit.SECONDS, TimeUnit.SECONDS);
                bus.cut();
            }
        }

        for (CompletableFuture<Receipt> receipt : receipts) {
            receipt.get(HangLimit.SECONDS, TimeUnit.SECONDS);
        }
        WatchedPeer.await(() -> heard.size() >= said.size(), "not all are heard");
        assertThat(heard).containsExactlyElementsOf(said);
    }

    /** The answers to pings wait behind the messages. */
    @Test
    void aSlowNetworkDoesNotEndTheConnection() throws Exception {
        int logins = bus.logins().size();
        bus.fromClients(packet -> {
            LockSupport.parkNanos(packet.body().length * 2_000L); // 4 Mbit/s
            return List.of(packet);
        });
        List<CompletableFuture<Receipt>> receipts = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            receipts.add(scene.victim.publish("-".repeat(32 << 10)));
        }

        for (CompletableFuture<Receipt> receipt : receipts) {
            receipt.get(HangLimit.SECONDS, TimeUnit.SECONDS);
        }

        assertThat(bus.logins()).hasSize(logins);
    }

    @Test
    void aFrameOfAnotherRoomIsRefused() throws Exception {
        BusRoom other = scene.alice.connect(node.http()).createRoom();
        other.invite(scene.mallory.endpoint());
        scene.mallory.join(scene.evil.http(), other.id());
        other.publish("evil").get(HangLimit.SECONDS, TimeUnit.SECONDS);
        scene.mallory.awaitShown("evil");

        byte[] frame = bus.heard(other.subject().value()).get(0).data();
        scene.assertRefused(frame, FrameRefusal.HEAD_DIFFERS);
    }

    @Test
    @Threat("replay a frame, also after a restart of the receiver")
    void aFrameThatComesAgainIsRefusedAlsoAfterARestart() throws Exception {
        byte[] first = scene.lastHeard().data();
        bus.onNext(subject, packet -> List.of(packet, packet));
        scene.say("doubled");
        WatchedPeer.await(() -> !bob.refused().isEmpty(), "shown: " + bob.shown());
        assertThat(bob.refused()).containsExactly(FrameRefusal.REPLAYED);
        assertThat(bob.shown()).containsExactly("genuine", "doubled");

        scene.restartBob();
        scene.say("after the restart");
        bob.awaitShown("after the restart");

        scene.assertRefused(first, FrameRefusal.REPLAYED);
    }

    @Test
    void aFrameThatComesAgainIsRefusedByASuccessorThatHasStartedEarly() throws Exception {
        try (UnibusClient successor = bob.connectBeside(scene.evil.http())) {
            scene.say("for the predecessor");
            bob.awaitShown("for the predecessor");
            byte[] frame = scene.lastHeard().data();
            bob.close();

            successor.room(scene.room.id()).subscribe(message -> bob.shown().add(message.text()));
            scene.say("for the successor");
            bob.awaitShown("for the successor");

            scene.assertRefused(frame, FrameRefusal.REPLAYED);
        }
    }

    /** The node hides the room, which ends it for the client, and then shows it again. */
    @Test
    void aFrameThatComesAgainIsRefusedAfterTheRoomWasHidden() throws Exception {
        UnibusClient client = bob.connect(scene.evil.http());
        client.onRoom(room -> room.subscribe(message -> bob.shown().add(message.text())));
        BusRoom before = client.room(scene.room.id());
        scene.say("just now");
        bob.awaitShown("just now");
        byte[] frame = scene.lastHeard().data();

        scene.evil.hide(scene.room.id());
        client.acceptInvitationsFrom(scene.alice.endpoint()); // makes the client look
        WatchedPeer.await(() -> isOver(before), "the room is used on");
        scene.evil.repent();
        client.room(scene.room.id());
        scene.say("shown again");
        bob.awaitShown("shown again");

        scene.assertRefused(frame, FrameRefusal.REPLAYED);
    }

    private static boolean isOver(BusRoom room) {
        try {
            var unused = room.publish("still there?");
            return false;
        } catch (ClientClosedException e) {
            return true;
        }
    }

    @Test
    void aFrameThatWasWithheldUntilItsEpochIsOverIsRefused() throws Exception {
        List<BusPacket> withheld = new ArrayList<>();
        bus.onNext(subject, packet -> {
            withheld.add(packet);
            return List.of();
        });
        scene.say("withheld");
        scene.room.rekey();
        scene.room.rekey();
        scene.say("two epochs later");
        bob.awaitShown("two epochs later");

        scene.assertRefused(withheld.get(0).data(), FrameRefusal.EPOCH_OVER);
    }

    @Test
    @Threat("drop, delay or reorder frames")
    void whatIsDroppedOrReorderedIsTold() throws Exception {
        bus.onNext(subject, packet -> List.of());
        scene.say("dropped");
        scene.say("after it");
        bob.awaitShown("after it");
        assertThat(bob.missing()).isEqualTo(1);

        List<BusPacket> delayed = new ArrayList<>();
        bus.onNext(subject, packet -> {
            delayed.add(packet);
            return List.of();
        });
        scene.say("delayed");
        scene.say("overtakes it");
        bob.awaitShown("overtakes it");
        bus.say(delayed.get(0));
        bob.awaitShown("delayed");
        assertThat(bob.missing()).isEqualTo(2);
        assertThat(bob.refused()).isEmpty();
    }

    @Test
    @Threat("read messages")
    void nothingThatPassesHoldsAMessageOrARoomKey() throws Exception {
        scene.room.rekey();
        scene.victim.publish("an answer").get(HangLimit.SECONDS, TimeUnit.SECONDS);
        bob.awaitShown("an answer");

        String passed = scene.evil.passed();
        assertThat(passed).contains(scene.room.id().value(), "sealed_key").doesNotContain("genuine", "an answer");
        for (Epoch epoch : List.of(Epoch.FIRST, new Epoch(2))) {
            byte[] key = scene.malloryRooms().secret(scene.room.id(), epoch).bytes();
            assertThat(passed)
                    .doesNotContain(new String(key, ISO_8859_1))
                    .doesNotContain(Base64.getUrlEncoder().withoutPadding().encodeToString(key));
        }
    }

    @Test
    @Threat("know who wrote when, and how much")
    void whoWritesWhenAndHowMuchIsInClear() throws Exception {
        byte[] frame = scene.lastHeard().data();

        FrameHeader header = SealedFrame.parse(frame).header();
        assertThat(header.sender()).isEqualTo(scene.alice.endpoint());
        assertThat(header.time()).isBetween(Instant.now().minus(Duration.ofMinutes(1)), Instant.now());
        assertThat(frame).hasSize(184 + 5 + MessageType.TEXT.value().length() + "genuine".length());
    }

    @Test
    @Threat("get the sender's signature by the nonce of a login")
    void aTextThatIsNoNonceIsNotSigned() {
        bob.close();
        int before = bus.logins().size();
        bus.greet(line -> line.replaceAll("\"nonce\":\"[^\"]*\"", "\"nonce\":\"\\\\\"@method\\\\\": DELETE\""));

        try {
            bob.connect(scene.evil.http());
        } catch (ClientException e) {
            assertThat(e).isInstanceOfAny(RevokedException.class, UnreachableException.class);
        }

        assertThat(bus.logins().subList(before, bus.logins().size()))
                .isNotEmpty()
                .noneMatch(login -> login.matches(".*\"sig\":\"[^\"]+\".*"));
    }

    @Test
    void aServerThatAllowsOnlyTinyMessagesDoesNotEndTheClient() throws Exception {
        bus.greet(line -> line.replaceAll("\"max_payload\":[0-9]+", "\"max_payload\":16"));
        scene.restartBob();
        int logins = bus.logins().size();

        CompletableFuture<Receipt> receipt = scene.victim.publish("sent in the end");
        WatchedPeer.await(() -> bus.logins().size() > logins, "the client does not connect again");
        bus.greet(UnaryOperator.identity());

        receipt.get(HangLimit.SECONDS, TimeUnit.SECONDS);
        scene.bob.awaitShown("sent in the end");
        assertThat(bus.published(subject)).hasSize(1);
    }

    @Test
    @Threat("send malformed headers that break a client's connection, or name a place in the history")
    void headersOfNoFormStopNothing() throws Exception {
        BusPacket heard = scene.lastHeard();
        for (String headers :
                List.of("NATS/1.0\r\nno colon\r\n\r\n", "NATS/1.0 999 \u0001\r\n: \r\n\r\n", "\r\n\r\n")) {
            bus.say(heard.with(headers, "no frame".getBytes(UTF_8)));
        }

        scene.say("heard all the same");
        bob.awaitShown("heard all the same");
        assertThat(bob.shown()).containsExactly("genuine", "heard all the same");
    }
}
