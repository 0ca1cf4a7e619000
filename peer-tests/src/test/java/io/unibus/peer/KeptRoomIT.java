package io.unibus.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.client.BusRoom;
import io.unibus.client.From;
import io.unibus.client.Identity;
import io.unibus.client.MessageLoss;
import io.unibus.client.ProblemException;
import io.unibus.client.Receipt;
import io.unibus.client.RoomMessage;
import io.unibus.client.UnibusClient;
import io.unibus.node.TestNode;
import io.unibus.node.config.NodeOption;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.UserRole;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests rooms with history on a whole node that lets only those in who are on its allowlist. */
final class KeptRoomIT {
    private static final SecureRandom random = new SecureRandom();
    private static final HistoryPolicy A_DAY = new HistoryPolicy(Duration.ofDays(1), 16 << 20);
    private static final RoomPolicy KEPT = RoomPolicy.DEFAULT.withHistory(A_DAY);

    private static TestNode node;

    @TempDir
    private Path directory;

    private final List<UnibusClient> clients = new ArrayList<>();
    private final Identity alice = user("alice");
    private final Identity bob = user("bob");

    @BeforeAll
    static void start(@TempDir Path dataDir) {
        node = TestNode.start(dataDir, Map.of(NodeOption.BUS_AUTH, "enforce"));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @AfterEach
    void close() {
        clients.forEach(UnibusClient::close);
    }

    private static Identity user(String name) {
        Identity identity = Identity.generate(random);
        node.addUser(identity, name + Long.toUnsignedString(random.nextLong(), 36), UserRole.MEMBER);
        return identity;
    }

    private UnibusClient connect(Identity identity) {
        return connect(node, identity);
    }

    private UnibusClient connect(TestNode to, Identity identity) {
        UnibusClient client = UnibusClient.builder(to.http())
                .identity(identity)
                .state(directory.resolve(identity.endpoint().nkey()))
                .connect();
        clients.add(client);
        return client;
    }

    private static List<String> publish(BusRoom room, int from, int count) throws Exception {
        List<String> texts = IntStream.range(from, from + count)
                .mapToObj(i -> "message " + i)
                .toList();
        List<CompletableFuture<Receipt>> receipts =
                texts.stream().map(room::publish).toList();
        for (CompletableFuture<Receipt> receipt : receipts) {
            assertThat(receipt.get(HangLimit.SECONDS, TimeUnit.SECONDS).isStored())
                    .isTrue();
        }
        return texts;
    }

    private static List<String> read(BusRoom room, From from) {
        return StreamSupport.stream(room.history(from).spliterator(), false)
                .map(RoomMessage::text)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void whatIsStoredIsHeardAndReadInItsOrder(boolean encrypted) throws Exception {
        BusRoom sending = connect(alice).createRoom(Optional.empty(), new RoomPolicy(encrypted).withHistory(A_DAY));
        sending.invite(bob.endpoint());
        ReceivedMessages heard = new ReceivedMessages();
        connect(bob).room(sending.id()).subscribe(From.beginning(), heard);

        int count = encrypted ? 5_000 : 300;
        List<String> texts = publish(sending, 0, count);

        heard.await(count, HangLimit.DURATION);
        assertThat(heard.texts()).isEqualTo(texts);
        assertThat(read(sending, From.beginning())).isEqualTo(texts);
        assertThat(heard.messages()).extracting(RoomMessage::id).doesNotHaveDuplicates();
        RoomMessage middle = heard.messages().get(count / 2);
        List<String> after = read(sending, From.after(middle.position().orElseThrow()));
        assertThat(after).isEqualTo(texts.subList(count - after.size(), count)).isNotEmpty();
        assertThat(read(sending, From.after(middle.position().orElseThrow(), middle.index())))
                .isEqualTo(texts.subList(count / 2 + 1, count));
        assertThat(read(sending, From.ago(Duration.ofHours(1)))).isEqualTo(texts);
        assertThat(read(sending, From.ago(Duration.ZERO))).isEmpty();
        assertThat(read(sending, From.now())).isEmpty();
    }

    @Test
    void aReaderGoesOnWhereItWas() throws Exception {
        BusRoom sending = connect(alice).createRoom(Optional.empty(), KEPT);
        sending.invite(bob.endpoint());
        UnibusClient first = connect(bob);
        ReceivedMessages heard = new ReceivedMessages();
        first.room(sending.id()).subscribe(From.saved("billing"), heard);
        List<String> texts = new ArrayList<>(publish(sending, 0, 100));
        heard.await(100, HangLimit.DURATION);
        first.close();

        texts.addAll(publish(sending, 100, 100));
        connect(bob).room(sending.id()).subscribe(From.saved("billing"), heard);
        texts.addAll(publish(sending, 200, 100));

        heard.await(300, HangLimit.DURATION);
        assertThat(heard.texts()).isEqualTo(texts);
    }

    @Test
    void eachCommandIsAnsweredOnceAlthoughTheBotIsStopped() throws Exception {
        BusRoom room = connect(alice).createRoom(Optional.empty(), KEPT);
        room.invite(bob.endpoint());
        ReceivedMessages heard = new ReceivedMessages();
        room.subscribe(heard);
        UnibusClient bot = connect(bob);
        BusRoom working = bot.room(room.id());
        CountDownLatch begun = new CountDownLatch(1);
        working.subscribe(From.saved("commands"), command -> {
            begun.countDown();
            LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
            answer(working, command);
        });
        publish(room, 0, 3);
        assertThat(begun.await(HangLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
        bot.close();

        BusRoom continuing = connect(bob).room(room.id());
        continuing.subscribe(From.saved("commands"), command -> answer(continuing, command));

        heard.await(6, HangLimit.DURATION);
        assertThat(heard.texts())
                .filteredOn(text -> text.startsWith("done"))
                .containsExactly("done message 0", "done message 1", "done message 2");
    }

    private static void answer(BusRoom room, RoomMessage command) {
        if (!command.isMine()) {
            CompletableFuture<Receipt> unused = room.publish("done " + command.text());
        }
    }

    @Test
    void receiptsComeWhileABacklogIsHandled() throws Exception {
        BusRoom room = connect(alice).createRoom(Optional.empty(), KEPT);
        room.invite(bob.endpoint());
        publish(room, 0, 10);
        BusRoom working = connect(bob).room(room.id());
        BlockingQueue<Receipt> receipts = new LinkedBlockingQueue<>();
        working.subscribe(From.beginning(), message -> {
            if (!message.isMine()) {
                receipts.add(working.publish("answer")
                        .orTimeout(HangLimit.SECONDS, TimeUnit.SECONDS)
                        .join());
            }
        });
        for (int i = 0; i < 10; i++) {
            assertThat(receipts.poll(HangLimit.SECONDS, TimeUnit.SECONDS)).isNotNull();
        }
    }

    /** A snapshot has no messages, so after a restore the histories are lost. */
    @Test
    void peersGoOnWhenAHistoryWasLost(@TempDir Path dataDir) throws Exception {
        TestNode before = TestNode.start(dataDir, Map.of());
        BusRoom sending = connect(before, alice).createRoom(Optional.empty(), KEPT);
        sending.invite(bob.endpoint());
        ReceivedMessages live = new ReceivedMessages();
        ReceivedMessages saved = new ReceivedMessages();
        BusRoom receiving = connect(before, bob).room(sending.id());
        receiving.subscribe(live);
        List<MessageLoss> losses = new CopyOnWriteArrayList<>();
        receiving.subscribe(From.saved("billing"), saved, losses::add);
        List<String> texts = new ArrayList<>(publish(sending, 0, 10));
        live.await(10, HangLimit.DURATION);
        Map<NodeOption, String> samePorts = Map.of(
                NodeOption.HTTP, before.http().getAuthority(),
                NodeOption.NATS, URI.create(before.bus()).getAuthority());
        before.close();
        deleteTree(dataDir.resolve("jetstream/jetstream/HISTORY"));

        try (TestNode after = TestNode.start(dataDir, samePorts)) {
            texts.addAll(publish(sending, 10, 3));
            live.await(13, HangLimit.DURATION);
            assertThat(live.texts()).isEqualTo(texts);
            saved.await(13, HangLimit.DURATION);
            assertThat(losses).isNotEmpty();
            clients.get(1).close();
            texts.addAll(publish(sending, 13, 3));
            connect(after, bob).room(sending.id()).subscribe(From.saved("billing"), saved);
            saved.await(16, HangLimit.DURATION);
            assertThat(saved.texts()).isEqualTo(texts);
            clients.forEach(UnibusClient::close);
        }
    }

    private static void deleteTree(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    @Test
    void readersWhoNeedTheSameKeysAtOnceMissNothing() throws Exception {
        BusRoom room = connect(alice).createRoom(Optional.empty(), KEPT);
        room.invite(bob.endpoint());
        List<String> texts = new ArrayList<>();
        for (int epoch = 0; epoch < 20; epoch++) {
            texts.addAll(publish(room, epoch, 1));
            room.rekey();
        }
        BusRoom reading = connect(bob).room(room.id());

        List<CompletableFuture<List<String>>> readers = IntStream.range(0, 4)
                .mapToObj(i -> CompletableFuture.supplyAsync(() -> read(reading, From.beginning())))
                .toList();

        for (CompletableFuture<List<String>> reader : readers) {
            assertThat(reader.get(HangLimit.SECONDS, TimeUnit.SECONDS)).isEqualTo(texts);
        }
    }

    @Test
    void whatIsOldIsPassedOver() throws Exception {
        BusRoom room = connect(alice).createRoom(Optional.empty(), KEPT);
        publish(room, 0, 3);
        ReceivedMessages heard = new ReceivedMessages();

        room.subscribe(From.beginning().notOlderThan(Duration.ZERO), heard);
        room.subscribe(From.beginning().notOlderThan(Duration.ofHours(1)), heard);

        heard.await(3, HangLimit.DURATION);
        assertThat(heard.texts()).hasSize(3);
    }

    @Test
    void aLateMemberReadsFromItsEpochOn() throws Exception {
        BusRoom room = connect(alice).createRoom(Optional.empty(), KEPT);
        publish(room, 0, 5);
        room.rekey();
        List<String> texts = publish(room, 5, 5);
        room.invite(bob.endpoint());
        BusRoom late = connect(bob).room(room.id());

        assertThat(read(late, From.beginning())).isEqualTo(texts);
        room.rekey();
        publish(room, 10, 5);
        assertThat(read(late, From.beginning())).hasSize(10);
        assertThat(read(room, From.beginning())).hasSize(15);
    }

    @Test
    void aRoomWithoutHistorySaysSo() {
        BusRoom room = connect(alice).createRoom();

        assertThatExceptionOfType(ProblemException.class)
                .isThrownBy(() -> room.history(From.beginning()))
                .matches(e -> e.hasCode("room-without-history"));
        assertThatExceptionOfType(ProblemException.class)
                .isThrownBy(() -> room.subscribe(From.beginning(), message -> {}))
                .matches(e -> e.hasCode("room-without-history"));
    }
}
