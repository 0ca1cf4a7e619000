package io.unibus.node.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Dispatcher;
import io.nats.client.Message;
import io.unibus.client.Identity;
import io.unibus.client.Rooms;
import io.unibus.node.TestNode;
import io.unibus.node.config.NodeOption;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomHint;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.UserRole;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a node with bus-auth {@code enforce} whose nats-server reloads while members subscribe and publish. */
final class ReloadIT {
    private static final int RELOADS = 60;
    private static final Duration LONGER_THAN_MISSED_PINGS = Duration.ofSeconds(8);
    private static final RoomPolicy KEPT =
            new RoomPolicy(false).withHistory(new HistoryPolicy(Duration.ofHours(1), 16L << 20));

    private final Identity alice = Identity.generate(new SecureRandom());
    private final AtomicBoolean isOver = new AtomicBoolean();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @AfterEach
    void stop() {
        isOver.set(true);
        threads.shutdownNow();
    }

    @ParameterizedTest(name = "with {0} own streams")
    @ValueSource(strings = {"64", "0"})
    void serverStaysUpAndPlainReaderGetsEachMessageAndHint(String ownStreams, @TempDir Path dataDir) throws Exception {
        try (TestNode node = TestNode.start(
                dataDir, Map.of(NodeOption.BUS_AUTH, "enforce", NodeOption.HISTORY_STREAMS, ownStreams))) {
            node.addUser(alice, "alice", UserRole.ADMIN);
            Rooms rooms = new Rooms(node.client(alice), alice);
            RoomId busy = rooms.create(Optional.empty(), KEPT).roomId();
            RoomId quiet = rooms.create(Optional.empty(), KEPT).roomId();
            try (BusClient reader = BusClient.connect(node.bus(), alice);
                    RawBusClient writer = RawBusClient.connect(node.bus(), alice);
                    RawBusClient subscriber = RawBusClient.connect(node.bus(), alice);
                    RawBusClient probe = RawBusClient.connect(node.bus(), alice)) {
                Set<Long> heard = ConcurrentHashMap.newKeySet();
                Set<RoomId> hinted = ConcurrentHashMap.newKeySet();
                Dispatcher messages = reader.connection().createDispatcher();
                messages.subscribe(
                        BusSubjects.logged(busy), stored -> heard.add(Long.valueOf(header(stored, "Nats-Sequence"))));
                messages.subscribe(
                        BusSubjects.hints(alice.endpoint()),
                        hint -> RoomHint.rooms(header(hint, RoomHint.HEADER)).ifPresent(hinted::addAll));
                reader.flush();
                String subscriptions = "SUB " + BusSubjects.logged(quiet) + " 1\r\nUNSUB 1\r\nSUB "
                        + BusSubjects.hints(alice.endpoint()) + " 2\r\nUNSUB 2\r\n";
                Future<?> subscribing =
                        repeat(subscriber, subscriptions.repeat(500).strip(), 0);
                Future<?> writing = repeat(writer, "PUB " + BusSubjects.written(busy) + " 1\r\nx", 1);

                List<RoomId> created = new ArrayList<>();
                for (int i = 0; i < RELOADS; i++) {
                    Room room = rooms.create(Optional.empty(), new RoomPolicy(false));
                    created.add(room.roomId());
                    await(
                            "a reload grants the new room",
                            () -> probe.say("PUB " + room.subject() + " 0\r\n").isEmpty());
                }
                isOver.set(true);
                subscribing.get();
                writing.get();

                await(
                        "the reader has each stored message",
                        () -> String.valueOf(heard.size())
                                .equals(HistoryRequest.headers(
                                                node.http(), alice, "/rooms/" + busy + "/history?limit=1")
                                        .get("unibus-last-sequence")));
                await("the reader has a hint for each room", () -> hinted.containsAll(created));
                assertThat(heard).hasSizeGreaterThan(RELOADS);
                assertThat(reader.isConnected()).isTrue();
            }
        }
    }

    @Test
    void reloadThatHasWaitedForAPausedServerKeepsItsPeersAndAdmitsNewOnes(@TempDir Path dataDir) throws Exception {
        try (TestNode node = TestNode.start(dataDir, Map.of(NodeOption.BUS_AUTH, "enforce"))) {
            node.addUser(alice, "alice", UserRole.ADMIN);
            String server = Files.readString(dataDir.resolve("nats-server.pid")).strip();
            try (RawBusClient earlier = RawBusClient.connect(node.bus(), alice)) {
                signal("STOP", server);
                try {
                    signal("HUP", server); // waits like a request in the server's socket
                    Thread.sleep(LONGER_THAN_MISSED_PINGS.toMillis());
                } finally {
                    signal("CONT", server);
                }

                Room room = new Rooms(node.client(alice), alice).create(Optional.empty(), new RoomPolicy(false));
                String publish = "PUB " + room.subject() + " 0\r\n";
                await("a reload grants the new room", () -> earlier.say(publish).isEmpty());
                try (RawBusClient later = RawBusClient.connect(node.bus(), alice)) {
                    assertThat(later.say(publish)).isEmpty();
                }
            }
        }
    }

    private static void signal(String name, String pid) throws IOException, InterruptedException {
        Process kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid).start();
        assertThat(kill.waitFor()).isZero();
    }

    private Future<?> repeat(RawBusClient client, String lines, long pauseMillis) {
        return threads.submit(() -> {
            while (!isOver.get()) {
                assertThat(client.say(lines)).isEmpty();
                Thread.sleep(pauseMillis); // paces the load
            }
            return true;
        });
    }

    private static String header(Message message, String name) {
        return Optional.ofNullable(message.getHeaders())
                .map(headers -> headers.getLast(name))
                .orElse("");
    }

    private static void await(String what, Callable<Boolean> condition) {
        Polling.everyMillis(20).await(what, condition);
    }
}
