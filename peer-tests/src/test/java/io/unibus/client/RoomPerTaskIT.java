package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.internal.state.DeletedRooms;
import io.unibus.node.TestNode;
import io.unibus.node.config.NodeOption;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.UserRole;
import io.unibus.testsupport.HangLimit;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the cost of a room for an orchestrator that has many others. */
final class RoomPerTaskIT {
    private static final RoomPolicy KEPT =
            RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofHours(1), 1 << 20));
    private static final int OTHERS = 40;
    private static final int TASKS = DeletedRooms.KEPT + DeletedRooms.BATCH;
    private static final Identity OWNER = Identity.generate(new SecureRandom());
    private static final List<RoomId> others = new ArrayList<>();

    private static TestNode node;

    private final Queue<String> disconnections = new ConcurrentLinkedQueue<>();
    private final BlockingQueue<RoomId> left = new LinkedBlockingQueue<>();

    @BeforeAll
    static void start(@TempDir Path dataDir) {
        node = TestNode.start(dataDir, Map.of(NodeOption.BUS_AUTH, "enforce"));
        node.addUser(OWNER, "orchestrator", UserRole.MEMBER);
        others.addAll(createOthers(node));
    }

    private static List<RoomId> createOthers(TestNode on) {
        Rooms rooms = new Rooms(on.client(OWNER), OWNER);
        return Stream.generate(() ->
                        rooms.create(Optional.empty(), new RoomPolicy(false)).roomId())
                .limit(OTHERS)
                .sorted()
                .toList();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private void runTasks(URI url, Path state, int tasks) throws Exception {
        ClientListener listener = new ClientListener() {
            @Override
            public void onInvitation(RoomInvitation invitation) {}

            @Override
            public void onDisconnected(String reason) {
                disconnections.add(reason);
            }

            @Override
            public void onRoomLeft(RoomId room) {
                left.add(room);
            }
        };
        try (UnibusClient client = UnibusClient.builder(url)
                .identity(OWNER)
                .state(state)
                .listener(listener)
                .connect()) {
            for (int i = 0; i < tasks; i++) {
                RoomId id = client.createRoom(Optional.empty(), KEPT).id();
                BusRoom room = client.room(id.value());
                assertThat(room.publish("task").get(HangLimit.SECONDS, TimeUnit.SECONDS))
                        .isNotNull();
                room.delete();
                assertThat(left.poll(HangLimit.SECONDS, TimeUnit.SECONDS)).isEqualTo(id);
            }
        }
    }

    @Test
    void roomsComeAndGoWithoutAListOfAll(@TempDir Path directory) throws Exception {
        try (TestNode open = TestNode.start(directory.resolve("data"), Map.of());
                EvilNode proxy = EvilNode.before(open)) {
            assertThat(createOthers(open)).hasSize(OTHERS);
            Queue<String> queries = new ConcurrentLinkedQueue<>();
            proxy.answer("GET /members/[^/]+/rooms", (request, truth) -> {
                queries.add(request.getQuery());
                return truth;
            });

            runTasks(proxy.http(), directory.resolve("state"), 10);

            assertThat(queries)
                    .filteredOn(query -> !query.contains("rooms="))
                    .as("the lists of the start and of each half minute")
                    .hasSizeBetween(1, 8);
        }
    }

    @Test
    void deletedRoomsCostNoConnectionAndLeaveFewFiles(@TempDir Path directory) throws Exception {
        Path state = directory.resolve("state");

        runTasks(node.http(), state, TASKS);

        assertThat(disconnections).isEmpty();
        try (Stream<Path> files = Files.list(state.resolve("rooms"))) {
            assertThat(files.map(file -> file.getFileName().toString().replaceFirst("\\..*", ""))
                            .distinct())
                    .hasSize(DeletedRooms.KEPT);
        }
    }

    @Test
    void listIsLimitedToTheNamedRoomsOfTheMember() {
        Identity stranger = Identity.generate(new SecureRandom());
        node.addUser(stranger, "stranger", UserRole.MEMBER);
        String named = "rooms=" + others.get(5) + ",unknown," + others.get(2);

        assertThat(list(OWNER, named)).containsExactly(others.get(2), others.get(5));
        assertThat(list(OWNER, named + "&limit=1")).containsExactly(others.get(2));
        assertThat(list(stranger, named)).isEmpty();
        assertThatThrownBy(() -> list(OWNER, "rooms=a" + ",a".repeat(50))).hasMessageContaining("1 to 50");
    }

    private static List<RoomId> list(Identity member, String query) {
        byte[] answer =
                node.client(member).request("GET", "/members/" + member.endpoint() + "/rooms?" + query, new byte[0]);
        return JsonObject.parseArray(answer).stream()
                .map(entry -> MemberRoom.fromJson(entry).roomId())
                .toList();
    }
}
