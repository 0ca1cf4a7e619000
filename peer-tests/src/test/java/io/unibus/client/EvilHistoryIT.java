package io.unibus.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.impl.Headers;
import io.unibus.client.internal.http.HistoryPage;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.frame.EpochFrameKey;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.FrameRefusal;
import io.unibus.protocol.frame.FrameSealer;
import io.unibus.testsupport.HangLimit;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what an evil node and an evil member can do with the history of a room. */
final class EvilHistoryIT extends EvilSceneBase {
    private static final RoomPolicy KEPT =
            RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofDays(1), 16 << 20));

    private EvilBus bus;
    private WatchedPeer bob;
    private String written;
    private String logged;

    @Override
    RoomPolicy policy() {
        return KEPT;
    }

    @BeforeEach
    void meet() throws Exception {
        bus = scene.evil.bus();
        bob = scene.bob;
        written = BusSubjects.written(scene.room.id());
        logged = BusSubjects.logged(scene.room.id());
    }

    @Test
    @Threat("publish under the id of a colleague's frame, so that the history drops that as a repeat")
    void aFrameWhoseIdWasTakenIsStoredUnderAnother() throws Exception {
        AtomicBoolean taken = new AtomicBoolean();
        bus.fromClients(packet -> packet.subject().equals(written) && taken.compareAndSet(false, true)
                ? List.of(packet.withData(new byte[] {1, 2, 3}), packet)
                : List.of(packet));

        Receipt receipt = scene.victim.publish("stored all the same").get(HangLimit.SECONDS, TimeUnit.SECONDS);

        assertThat(taken).isTrue();
        assertThat(receipt.isStored()).isTrue();
        bob.awaitShown("stored all the same");
        assertThat(bob.shown()).containsExactly("genuine", "stored all the same");
        assertThat(bob.refused()).containsExactly(FrameRefusal.MALFORMED);
    }

    @Test
    @Threat("choose a colleague's session, to displace its message")
    void aMessageUnderTheIdOfAnotherIsAMessageOfItsOwn() throws Exception {
        Identity mallory = scene.mallory.identity();
        ChainState state = scene.state();
        List<FrameMessage> planted = List.of(FrameMessage.ofText("evil"));
        AtomicBoolean taken = new AtomicBoolean();
        try (EpochFrameKey key = scene.key(mallory, state.epoch())) {
            bus.fromClients(packet -> {
                if (!packet.subject().equals(written) || taken.getAndSet(true)) {
                    return List.of(packet);
                }
                try (FrameSealer sealer = key.newSealer(mallory.endpoint(), mallory::sign, sessionOf(packet.data()))) {
                    // This takes the bus's id of Bob's first frame, so his message follows as number 2.
                    sealer.seal(planted, Instant.now(), state);
                    byte[] frame = sealer.seal(planted, Instant.now(), state).array();
                    return List.of(packet.withData(frame), packet);
                }
            });

            scene.victim.publish("honest").get(HangLimit.SECONDS, TimeUnit.SECONDS);

            bob.awaitShown("honest");
            assertThat(bob.shown()).containsExactly("genuine", "evil", "honest");
        }
    }

    /** Returns a source of "random" bytes that makes a sealer choose the session of a frame. */
    private static SecureRandom sessionOf(byte[] frame) {
        return new SecureRandom() {
            private static final long serialVersionUID = 1L;
            private static final int SESSION_OFFSET = 42;

            @Override
            public void nextBytes(byte[] bytes) {
                System.arraycopy(frame, SESSION_OFFSET, bytes, 0, bytes.length);
            }
        };
    }

    @Test
    @Threat("send malformed headers that break a client's connection, or name a place in the history")
    void aPlaceThatAPublisherNamesDoesNotCount() throws Exception {
        bus.fromClients(packet -> List.of(
                packet.subject().equals(written)
                        ? packet.with(
                                packet.headers().replace("NATS/1.0\r\n", "NATS/1.0\r\nNats-Sequence: 99\r\n"),
                                packet.data())
                        : packet));

        Receipt receipt = scene.victim.publish("at its place").get(HangLimit.SECONDS, TimeUnit.SECONDS);
        scene.say("after it");

        bob.awaitShown("after it");
        assertThat(receipt.position()).hasValue(2);
        assertThat(bob.shown()).containsExactly("genuine", "at its place", "after it");
    }

    @Test
    @Threat("publish so much that the messages of others leave a history")
    void aMemberCanPushTheMessagesOfOthersOut() throws Exception {
        BusRoom flooded = scene.mallory.join(node.http(), scene.room.id());
        String filler = "x".repeat(800 << 10);
        for (long sent = 0; sent <= KEPT.history().orElseThrow().maxBytes(); sent += filler.length()) {
            flooded.publish(filler).get(HangLimit.SECONDS, TimeUnit.SECONDS);
        }

        try (MessageHistory history = scene.room.history(From.beginning())) {
            assertThat(history).extracting(message -> message.text().length()).containsOnly(filler.length());
        }
    }

    /** A stolen disk has the files of the node with its stores, and the memories of the peers beside their seeds. */
    @Test
    void noFileHoldsAMessageOrAKey() throws Exception {
        scene.bob.close();
        byte[] key = scene.malloryRooms().secret(scene.room.id(), Epoch.FIRST).bytes();
        List<String> secrets = List.of(
                "genuine",
                new String(key, ISO_8859_1),
                Base64.getUrlEncoder().withoutPadding().encodeToString(key),
                new String(scene.alice.identity().x25519PrivateKey(), ISO_8859_1));

        for (Path root : List.of(dataDir, directory)) {
            Files.walkFileTree(root, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                    try {
                        assertThat(Files.readString(file, ISO_8859_1))
                                .as(file.toString())
                                .doesNotContain(secrets);
                        return FileVisitResult.CONTINUE;
                    } catch (NoSuchFileException e) {
                        return visitFileFailed(file, e);
                    }
                }

                /** Skips the temporary files of the node and its server, which run. */
                @Override
                public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
                    return e instanceof NoSuchFileException ? FileVisitResult.CONTINUE : super.visitFileFailed(file, e);
                }
            });
        }
    }

    @Test
    @Threat("withhold frames of a history")
    void whatIsLeftOutOfAHistoryIsTold() throws Exception {
        bus.onNext(logged, packet -> List.of());
        scene.evil.answer(
                "GET /rooms/[^/]+/history", (request, truth) -> without(2, HistoryPage.parse(truth, 0, 0, 0, 0)));

        scene.say("left out");
        scene.say("after it");

        bob.awaitShown("after it");
        assertThat(bob.shown()).containsExactly("genuine", "after it");
        assertThat(bob.missing()).isEqualTo(1);
    }

    @Test
    @Threat("withhold frames of a history")
    void whatIsLeftOutOfThePastIsTold() throws Exception {
        scene.say("left out");
        scene.say("after it");
        bob.awaitShown("after it");
        assertThat(bob.missing()).isZero();
        scene.evil.answer(
                "GET /rooms/[^/]+/history", (request, truth) -> without(2, HistoryPage.parse(truth, 0, 0, 0, 0)));

        assertThat(scene.victim.history(From.beginning()))
                .extracting(RoomMessage::text)
                .containsExactly("genuine", "after it");
        assertThat(bob.missing()).isEqualTo(1);
    }

    @Test
    void aHistoryThatIsSaidToGoOnAndDoesNotIsAskedForNowAndThen() throws Exception {
        List<Long> asked = new CopyOnWriteArrayList<>();
        scene.evil.header("Unibus-Through-Sequence", "0");
        scene.evil.answer("GET /rooms/[^/]+/history", (request, truth) -> {
            asked.add(System.nanoTime());
            return new byte[0];
        });
        bus.onNext(logged, packet -> List.of());
        scene.say("missed");
        scene.say("after it");

        WatchedPeer.await(() -> asked.size() >= 9, "asked " + asked.size() + " times");
        // At least every second request follows a pause, whose jitter leaves 75 ms or more.
        assertThat(Duration.ofNanos(asked.get(8) - asked.get(0))).isGreaterThan(Duration.ofMillis(300));
        scene.evil.repent();
        bob.awaitShown("after it");
        assertThat(bob.shown()).containsExactly("genuine", "missed", "after it");
    }

    /** Sends a message, and returns its frame as it is stored. */
    private byte[] say(String text) throws Exception {
        scene.say(text);
        return node.client(scene.alice.identity())
                .history(scene.room.id(), 1, 10)
                .frames()
                .get(0)
                .bytes();
    }

    @Test
    @Threat("replay a frame, also after a restart of the receiver")
    void whatWasReadFromThePastIsNotAcceptedAgain() throws Exception {
        List<String> handled = new CopyOnWriteArrayList<>();
        scene.victim.subscribe(From.saved("orders").orElse(From.now()), message -> handled.add(message.text()));
        bob.close();
        byte[] order = say("pay 100");

        BusRoom returned = bob.connect(scene.evil.http()).room(scene.room.id());
        returned.subscribe(From.saved("orders"), message -> handled.add(message.text()));
        WatchedPeer.await(() -> handled.contains("pay 100"), "nothing was read from the history");
        publish("another-id", order);
        scene.say("the end");

        WatchedPeer.await(() -> handled.contains("the end"), "the last message is not handled");
        assertThat(handled).containsExactly("pay 100", "the end");
        assertThat(bob.refused()).containsExactly(FrameRefusal.REPLAYED);
    }

    @Test
    @Threat("replay a frame, also after a restart of the receiver")
    void replayThatWasRefusedIsRefusedAgainAfterARestart() throws Exception {
        List<String> handled = new CopyOnWriteArrayList<>();
        scene.victim.subscribe(From.saved("orders").orElse(From.now()), message -> handled.add(message.text()));
        byte[] order = say("pay 100");
        scene.say("thanks");
        WatchedPeer.await(() -> handled.contains("thanks"), "the second message is not handled");
        publish("another-id", order);
        WatchedPeer.await(() -> bob.refused().contains(FrameRefusal.REPLAYED), "the replay is not refused");
        bob.close();
        scene.say("the end");

        BusRoom returned = bob.connect(scene.evil.http()).room(scene.room.id());
        returned.subscribe(From.saved("orders"), message -> handled.add(message.text()));

        WatchedPeer.await(() -> handled.contains("the end"), "the last message is not handled");
        assertThat(handled).containsExactly("pay 100", "thanks", "the end");
    }

    @Test
    @Threat("replay a frame, also after a restart of the receiver")
    void historyFromASavedPositionRefusesWhatASubscriptionRefuses() throws Exception {
        List<String> handled = new CopyOnWriteArrayList<>();
        scene.victim.subscribe(From.saved("orders").orElse(From.now()), message -> handled.add(message.text()));
        byte[] order = say("pay 100");
        scene.say("thanks");
        WatchedPeer.await(() -> handled.contains("thanks"), "the second message is not handled");
        bob.close();
        publish("another-id", order);
        scene.say("the end");

        List<String> read = new ArrayList<>();
        bob.connect(scene.evil.http())
                .room(scene.room.id())
                .history(From.saved("orders"))
                .forEach(message -> read.add(message.text()));

        assertThat(read).containsExactly("the end");
        assertThat(bob.refused()).containsExactly(FrameRefusal.REPLAYED);
    }

    @Test
    @Threat("replay a frame, also after a restart of the receiver")
    void subscriptionThatWasClosedRefusesTheReplayOfAFrameThatTheNodeHides() throws Exception {
        List<String> handled = new CopyOnWriteArrayList<>();
        RoomSubscription orders =
                scene.victim.subscribe(From.saved("orders").orElse(From.now()), message -> handled.add(message.text()));
        byte[] order = say("pay 100");
        WatchedPeer.await(() -> handled.contains("pay 100"), "the order is not handled");
        awaitIdle(scene.victim);
        orders.close();
        awaitIdle(scene.victim);
        bob.close();
        publish("another-id", order);
        scene.say("the end");
        scene.evil.answer(
                "GET /rooms/[^/]+/history", (request, truth) -> without(2, HistoryPage.parse(truth, 0, 0, 0, 0)));

        BusRoom returned = bob.connect(scene.evil.http()).room(scene.room.id());
        returned.subscribe(From.saved("orders"), message -> handled.add(message.text()));

        WatchedPeer.await(() -> handled.contains("the end"), "the last message is not handled");
        assertThat(handled).containsExactly("pay 100", "the end");
        assertThat(bob.refused()).containsExactly(FrameRefusal.REPLAYED);
    }

    /** Waits until a room has done its earlier work, after which it serves a new subscription. */
    private static void awaitIdle(BusRoom room) throws Exception {
        CompletableFuture<RoomMessage> first = new CompletableFuture<>();
        RoomSubscription probe = room.subscribe(From.beginning(), first::complete);
        first.get(HangLimit.SECONDS, TimeUnit.SECONDS);
        probe.close();
    }

    @Test
    @Threat("replay a frame, also after a restart of the receiver")
    void replayIsRefusedAfterARunThatReadNothingOfWhatWasMissed() throws Exception {
        List<String> handled = new CopyOnWriteArrayList<>();
        scene.victim.subscribe(From.saved("orders").orElse(From.now()), message -> handled.add(message.text()));
        byte[] order = say("pay 100");
        scene.say("thanks");
        WatchedPeer.await(() -> handled.contains("thanks"), "the second message is not handled");
        bob.close();
        scene.say("missed");
        List<String> live = new CopyOnWriteArrayList<>();
        bob.connect(scene.evil.http()).room(scene.room.id()).subscribe(message -> live.add(message.text()));
        scene.say("live");
        WatchedPeer.await(() -> live.contains("live"), "the live message is not handled");
        bob.close();
        publish("another-id", order);
        scene.say("the end");

        BusRoom returned = bob.connect(scene.evil.http()).room(scene.room.id());
        returned.subscribe(From.saved("orders"), message -> handled.add(message.text()));

        WatchedPeer.await(() -> handled.contains("the end"), "the last message is not handled");
        assertThat(handled).containsExactly("pay 100", "thanks", "missed", "live", "the end");
    }

    @Test
    @Threat("replay a frame, also after a restart of the receiver")
    void whatWasReadInAnEpochThatIsOverIsNotAcceptedAgain() throws Exception {
        List<String> handled = new CopyOnWriteArrayList<>();
        scene.victim.subscribe(From.saved("orders").orElse(From.now()), message -> handled.add(message.text()));
        byte[] order = say("pay 100");
        scene.room.rekey();
        scene.room.rekey();
        scene.say("later");
        WatchedPeer.await(() -> handled.contains("later"), "the message of the third epoch is not handled");
        bob.close();
        publish("another-id", order);
        scene.say("the end");

        BusRoom returned = bob.connect(scene.evil.http()).room(scene.room.id());
        returned.subscribe(From.saved("orders"), message -> handled.add(message.text()));

        WatchedPeer.await(() -> handled.contains("the end"), "the last message is not handled");
        assertThat(handled).containsExactly("pay 100", "later", "the end");
        assertThat(bob.refused()).contains(FrameRefusal.EPOCH_OVER);
    }

    @Test
    @Threat("replay a frame, also after a restart of the receiver")
    void oldFrameIsAcceptedOnceAlsoForAReaderThatBeganAfterIt() throws Exception {
        Identity alice = scene.alice.identity();
        byte[] old = scene.sealed(alice.endpoint(), alice, Instant.now().minus(Duration.ofMinutes(10)), scene.state());
        publish("old", old);
        scene.say("after it");
        bob.awaitShown("after it");
        assertThat(bob.shown()).containsExactly("genuine", "evil", "after it");

        List<String> handled = new CopyOnWriteArrayList<>();
        try (UnibusClient newcomer =
                UnibusClient.builder(node.http()).identity(alice).stateless().connect()) {
            BusRoom room = newcomer.room(scene.room.id());
            room.subscribe(message -> handled.add(message.text()));
            publish("another-id", old);
            scene.say("the end");
            WatchedPeer.await(() -> handled.contains("the end"), "the last message is not handled");

            assertThat(handled).containsExactly("the end");
            assertThat(room.refusals()).containsOnlyKeys(FrameRefusal.REPLAYED);
        }
    }

    @Test
    void aLongIdEndsNoRoom() throws Exception {
        List<String> handled = new CopyOnWriteArrayList<>();
        scene.victim.subscribe(From.saved("orders").orElse(From.now()), message -> handled.add(message.text()));
        bob.close();
        publish("x".repeat(1_024), new byte[] {1, 2, 3});
        publish("x".repeat(1_025), new byte[] {1, 2, 3});
        scene.say("after it");

        BusRoom returned = bob.connect(scene.evil.http()).room(scene.room.id());
        returned.subscribe(From.saved("orders"), message -> handled.add(message.text()));

        WatchedPeer.await(() -> handled.contains("after it"), "the room was given up: " + bob.broken());
        assertThat(bob.broken()).isEmpty();
    }

    /** Publishes in the room as a program of another make, and waits until the server has the message. */
    private void publish(String id, byte[] data) throws Exception {
        Connection publisher = Nats.connect(node.bus());
        try {
            publisher.publish(written, new Headers().put("Nats-Msg-Id", id), data);
            publisher.flush(HangLimit.DURATION);
        } finally {
            publisher.close();
        }
    }

    private static byte[] without(long position, HistoryPage page) {
        ByteArrayOutputStream records = new ByteArrayOutputStream();
        page.frames().stream().filter(frame -> frame.position() != position).forEach(frame -> {
            byte[] id = frame.messageId().getBytes(US_ASCII);
            records.writeBytes(ByteBuffer.allocate(22 + id.length + frame.bytes().length)
                    .putLong(frame.position())
                    .putLong(frame.storedAt().toEpochMilli())
                    .putShort((short) id.length)
                    .put(id)
                    .putInt(frame.bytes().length)
                    .put(frame.bytes())
                    .array());
        });
        return records.toByteArray();
    }

    @Test
    @Threat("set the time ahead, to end the previous epoch for readers of a history")
    void aTimeAheadEndsThePreviousEpochForEveryReader() throws Exception {
        Identity alice = scene.alice.identity();
        Identity mallory = scene.mallory.identity();
        Instant now = Instant.now();
        ChainState before = scene.state();
        byte[] late = scene.sealed(alice.endpoint(), alice, now, before);
        scene.room.rekey();
        ChainState after = scene.state();
        Connection publisher = Nats.connect(node.bus());
        try {
            publisher.publish(written, scene.sealed(mallory.endpoint(), mallory, now, after));
            publisher.publish(written, scene.sealed(mallory.endpoint(), mallory, now.plusSeconds(61), after));
            publisher.publish(written, late);
            publisher.flush(HangLimit.DURATION);
        } finally {
            publisher.close();
        }
        scene.say("the end");
        bob.awaitShown("the end");
        assertThat(bob.shown()).containsExactly("genuine", "evil", "evil", "the end");

        assertThat(scene.victim.history(From.beginning()))
                .extracting(RoomMessage::text)
                .containsExactly("genuine", "evil", "evil", "the end");
        assertThat(bob.refused()).containsExactly(FrameRefusal.EPOCH_OVER, FrameRefusal.EPOCH_OVER);
    }
}
