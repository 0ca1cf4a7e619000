package io.unibus.node.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.ClientListener;
import io.unibus.client.Identity;
import io.unibus.client.Rooms;
import io.unibus.client.UnibusClient;
import io.unibus.node.TestNode;
import io.unibus.node.config.NodeOption;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.CreateRoomRequest;
import io.unibus.protocol.GrantRequest;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.UserRole;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests connections that name their rooms, on a node with bus-auth {@code enforce}. */
final class NamedRoomsIT {
    private static final SecureRandom random = new SecureRandom();

    private static TestNode node;

    private final Identity alice = user();
    private final Identity bob = user();
    private final List<String> disconnections = new CopyOnWriteArrayList<>();

    @TempDir
    private Path state;

    @BeforeAll
    static void start(@TempDir Path dataDir) {
        node = TestNode.start(dataDir, Map.of(NodeOption.BUS_AUTH, "enforce"));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static Identity user() {
        Identity identity = Identity.generate(random);
        node.addUser(identity, "u" + Long.toUnsignedString(random.nextLong(), 36), UserRole.MEMBER);
        return identity;
    }

    private static Rooms rooms(Identity identity) {
        return new Rooms(node.client(identity), identity);
    }

    private static Room roomOf(Identity owner, Identity... guests) {
        Room room = rooms(owner).create(Optional.empty(), new RoomPolicy(false));
        for (Identity guest : guests) {
            rooms(owner).invite(room.roomId(), guest.endpoint(), MemberRole.MEMBER);
        }
        return room;
    }

    private UnibusClient connect(Identity identity) {
        return UnibusClient.builder(node.http())
                .identity(identity)
                .state(state.resolve(identity.endpoint().nkey()))
                .listener(new ClientListener() {
                    @Override
                    public void onDisconnected(String reason) {
                        disconnections.add(reason);
                    }
                })
                .connect();
    }

    private static void await(String what, Callable<Boolean> condition) {
        Polling.everyMillis(5).await(what, condition);
    }

    private static boolean mayUse(RawBusClient client, Room room) throws IOException {
        return client.say("PUB " + room.subject() + " 0\r\n").isEmpty();
    }

    private static List<String> publish(RawBusClient client, String subject, String text) throws IOException {
        return client.say("PUB " + subject + " " + text.length() + "\r\n" + text);
    }

    private static String request(RawBusClient client, Room... rooms) {
        List<RoomId> ids = List.of(rooms).stream().map(Room::roomId).toList();
        return new String(
                new GrantRequest(client.id().serverId(), client.id().number(), ids).toBytes(),
                StandardCharsets.US_ASCII);
    }

    private static boolean isClosed(RawBusClient client) {
        try {
            return client.say("PONG").contains("closed");
        } catch (IOException e) {
            return true;
        }
    }

    @Test
    void connectionGetsTheNamedRoomsOfItsUserAndIsClosedOnlyForThose() throws Exception {
        Room named = roomOf(alice, bob);
        Room later = roomOf(alice, bob);
        Room unnamed = roomOf(alice, bob);
        Room foreign = roomOf(alice);
        try (RawBusClient client = RawBusClient.connect(node.bus(), bob, List.of(named.roomId(), foreign.roomId()));
                RawBusClient namingNone = RawBusClient.connect(node.bus(), bob)) {
            assertThat(List.of(mayUse(client, named), mayUse(client, later), mayUse(client, foreign)))
                    .containsExactly(true, false, false);
            assertThat(mayUse(namingNone, unnamed)).isTrue();

            rooms(alice).remove(unnamed.roomId(), bob.endpoint());
            await("the connection with all rooms is closed", () -> isClosed(namingNone));
            publish(client, BusSubjects.grantRequests(bob.endpoint()), request(client, later, foreign));
            await("the requested room is granted", () -> mayUse(client, later));
            assertThat(List.of(mayUse(client, named), mayUse(client, foreign))).containsExactly(true, false);

            rooms(alice).remove(later.roomId(), bob.endpoint());
            await("the connection is closed", () -> isClosed(client));
        }
    }

    @Test
    void nobodyAsksForAnothersConnectionAndMalformedRequestsChangeNothing() throws Exception {
        Room pushed = roomOf(alice, bob);
        Room wanted = roomOf(alice, bob);
        String ofBob = BusSubjects.grantRequests(bob.endpoint());
        try (RawBusClient victim = RawBusClient.connect(node.bus(), bob, List.of());
                RawBusClient other = RawBusClient.connect(node.bus(), alice)) {
            assertThat(publish(other, ofBob, request(victim, pushed)))
                    .singleElement()
                    .asString()
                    .contains("Violation");
            assertThat(other.say("SUB " + ofBob + " 1"))
                    .singleElement()
                    .asString()
                    .contains("Violation");
            assertThat(publish(other, BusSubjects.grantRequests(alice.endpoint()), request(victim, pushed)))
                    .isEmpty();
            publish(victim, ofBob, "");
            publish(victim, ofBob, "no request");

            publish(victim, ofBob, request(victim, wanted));

            await("the requested room is granted", () -> mayUse(victim, wanted));
            assertThat(mayUse(victim, pushed)).isFalse();
        }
    }

    @Test
    void senderOfTooManyRequestsLosesItsConnection() throws Exception {
        try (RawBusClient client = RawBusClient.connect(node.bus(), bob, List.of())) {
            await("the connection is closed", () -> {
                try {
                    return publish(client, BusSubjects.grantRequests(bob.endpoint()), "x".repeat(1_000_000))
                            .contains("closed");
                } catch (IOException e) {
                    return true;
                }
            });
        }
    }

    @Test
    void strangersRemovalsAndFurtherRoomsCostAClientNoMessage() throws Exception {
        Identity stranger = user();
        try (UnibusClient owner = connect(alice);
                UnibusClient bot = connect(bob)) {
            BusRoom room = owner.createRoom();
            room.invite(bob.endpoint());
            List<String> heard = new CopyOnWriteArrayList<>();
            bot.room(room.id()).subscribe(message -> heard.add(message.text()));
            CompletableFuture<?> changes = CompletableFuture.runAsync(() -> {
                for (int i = 0; i < 3; i++) {
                    RoomId unwanted = roomOf(stranger, bob).roomId();
                    bot.createRoom(); // whose grant would bring that of the other room
                    rooms(stranger).remove(unwanted, bob.endpoint());
                }
                bot.createRoom().publish("granted after the last removal").join();
            });

            List<String> sent = new ArrayList<>();
            while (!changes.isDone()) {
                sent.add("message " + sent.size());
                room.publish(sent.get(sent.size() - 1)).get(HangLimit.SECONDS, TimeUnit.SECONDS);
            }
            changes.get();

            assertThat(disconnections).isEmpty();
            await("all messages arrive", () -> heard.size() >= sent.size());
            assertThat(heard).isEqualTo(sent);
        }
    }

    @Test
    void roomForEachTaskCostsTheOtherRoomsNoMessageAndNoCall() throws Exception {
        RoomPolicy kept = RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofHours(1), 1 << 20));
        try (UnibusClient owner = connect(alice);
                UnibusClient bot = connect(bob)) {
            BusRoom live = owner.createRoom();
            live.invite(bob.endpoint());
            List<String> heard = new CopyOnWriteArrayList<>();
            bot.room(live.id()).subscribe(message -> heard.add(message.text()));
            bot.room(live.id()).serve("echo", call -> call.reply(call.text()));
            Supplier<BusRoom> task = () -> {
                BusRoom room = bot.createRoom(Optional.empty(), kept);
                assertThat(room.publish("task")).succeedsWithin(HangLimit.DURATION);
                return room;
            };
            BusRoom moving = Stream.generate(task).limit(12).toList().get(11);
            moving.invite(alice.endpoint());
            List<String> stored = new CopyOnWriteArrayList<>();
            moving.subscribe(message -> stored.add(message.text()));
            CompletableFuture<List<BusRoom>> tasks = CompletableFuture.supplyAsync(
                    () -> Stream.generate(task).limit(55).toList());

            List<String> sent = new ArrayList<>();
            while (!tasks.isDone()) {
                String text = "message " + sent.size();
                sent.add(text);
                assertThat(live.publish(text)).succeedsWithin(HangLimit.DURATION);
                assertThat(owner.room(moving.id()).publish(text)).succeedsWithin(HangLimit.DURATION);
                assertThat(live.request("echo", text).text()).isEqualTo(text);
            }

            assertThat(tasks.get())
                    .allSatisfy(room -> assertThat(room.publish("again")).succeedsWithin(HangLimit.DURATION));
            await("all messages arrive", () -> heard.size() >= sent.size() && stored.size() >= sent.size());
            assertThat(heard).isEqualTo(sent);
            assertThat(stored).isEqualTo(sent);
            assertThat(disconnections).isEmpty();
        }
    }

    @Test
    void clientGetsMoreRoomsThanALoginCanName() throws Exception {
        List<RoomId> ids = new ArrayList<>();
        try (UnibusClient first = connect(bob)) {
            for (int i = 0; i < 60; i++) {
                ids.add(new RoomId(String.format("%064d", i)));
                node.client(bob).createRoom(CreateRoomRequest.unencrypted(Optional.of(ids.get(i)), Optional.empty()));
            }
            List<Thread> joins =
                    ids.stream().map(id -> new Thread(() -> first.room(id))).toList();
            joins.forEach(Thread::start);
            for (Thread join : joins) {
                join.join();
            }
        }

        try (UnibusClient again = connect(bob)) {
            for (RoomId id : ids) {
                assertThat(again.room(id).publish("here")).succeedsWithin(HangLimit.DURATION);
            }
        }
        assertThat(disconnections).isEmpty();
    }

    @Test
    void connectionOutlivesADeletedRoomWithHistoryAndLosesItsSubjects() throws Exception {
        RoomPolicy kept = new RoomPolicy(false).withHistory(new HistoryPolicy(Duration.ofHours(1), 1 << 20));
        RoomId id = rooms(alice).create(Optional.empty(), kept).roomId();
        Room other = roomOf(alice);
        String requests = "_R." + id + ".all";
        try (RawBusClient client = RawBusClient.connect(node.bus(), alice, List.of(id, other.roomId()))) {
            assertThat(publish(client, requests, "before")).isEmpty();

            rooms(alice).delete(id);

            await("the denial", () -> !publish(client, requests, "after").isEmpty());
            assertThat(mayUse(client, other)).isTrue();
        }
    }
}
