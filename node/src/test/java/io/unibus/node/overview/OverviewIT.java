package io.unibus.node.overview;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.node.TestNode;
import io.unibus.node.cli.CommandRun;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.protocol.UserRole;
import io.unibus.testsupport.HangLimit;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the lists of peers, rooms and users, and the usage of histories, as commands and pages get them from one node. */
@SuppressWarnings("NullAway.Init")
final class OverviewIT {
    private static final RoomPolicy WITH_HISTORY =
            RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofHours(1), HistoryPolicy.LEAST_BYTES));

    private static TestNode node;
    private static Path aliceSeed;
    private static Identity bob;
    private static UnibusClient alice;

    @BeforeAll
    static void start(@TempDir Path directory) {
        node = TestNode.start(directory.resolve("data"), Map.of());
        aliceSeed = directory.resolve("alice.seed");
        Identity identity = Identity.create(aliceSeed);
        bob = Identity.create(directory.resolve("bob.seed"));
        node.addUser(identity, "alice", UserRole.ADMIN);
        node.addUser(bob, "Bob-1", UserRole.MEMBER); // a search also looks into the random keys, which have no dash
        alice = UnibusClient.builder(node.http()).identity(identity).stateless().connect();
        BusRoom log = alice.createRoom(Optional.of(new Subject("team.log")), WITH_HISTORY);
        log.publish("one").join();
        log.publish("two").join();
        alice.createRoom(Optional.of(new Subject("team.chat")), RoomPolicy.DEFAULT);
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable started : new AutoCloseable[] {alice, node}) {
            if (started != null) {
                started.close();
            }
        }
    }

    @Test
    void peersAreListedByHandleAndWayWhileTheyAreConnected() throws Exception {
        UnibusClient relayed = UnibusClient.builder(node.http())
                .identity(bob)
                .stateless()
                .onlyWebSocket()
                .connect();
        Connection keyless = Nats.connect(node.bus());
        try {
            assertThat(await(() -> run("peers").lines().toList(), lines -> lines.size() == 4))
                    .satisfiesExactly(
                            line -> assertThat(line).matches("HANDLE +ENDPOINT +NODE +WAY +ADDRESS +SINCE"),
                            line -> assertThat(line).matches("alice +U\\w+ +node-1 +port +127.0.0.1 +20\\S+Z"),
                            line -> assertThat(line).matches("Bob-1 +" + bob.endpoint() + " +node-1 +websocket .*"),
                            line -> assertThat(line).matches("- +- +node-1 +port .*"));
            assertThat(run("peers --json WebSocket --identity " + aliceSeed))
                    .startsWith(
                            "{\"total\":3,\"matching\":1,\"offset\":0,\"silent_nodes\":[],\"peers\":[{\"handle\":\"Bob-1\"");
            assertThat(text("/metrics"))
                    .contains("unibus_peers{way=\"port\"} 2.0", "unibus_peers{way=\"websocket\"} 1.0");
        } finally {
            keyless.close();
            relayed.close();
        }
        await(() -> get("/peers").requiredLong("total"), total -> total == 1);
    }

    @Test
    void roomsAreSearchedAndPagedBySubjectAndFollowChanges() throws InterruptedException {
        JsonObject second = get("/overview/rooms?q=TEAM.&offset=1&limit=1");
        assertThat(second.requiredLong("matching")).isEqualTo(2);
        assertThat(second.objects("rooms")).singleElement().satisfies(room -> {
            assertThat(room.requiredString("subject")).isEqualTo("team.log");
            assertThat(room.objects("members").get(0).string("handle")).contains("alice");
            assertThat(room.object("history").orElseThrow().string("max_age")).contains("1h");
        });
        assertThat(get("/overview/rooms?offset=99").objects("rooms")).isEmpty();

        alice.createRoom(Optional.of(new Subject("later")), RoomPolicy.DEFAULT);
        await(() -> get("/overview/rooms?q=later").objects("rooms"), rooms -> rooms.size() == 1);
    }

    @Test
    void usersAreSearchedAndOrderedInAnyCase() {
        assertThat(handles("/overview/users")).containsExactly("alice", "Bob-1");
        assertThat(handles("/overview/users?q=bob-1")).containsExactly("Bob-1");
        assertThat(handles("/overview/users?q=" + bob.endpoint().nkey().substring(20)))
                .containsExactly("Bob-1");
    }

    @Test
    void badParametersAreRefusedWithTheirForm() {
        assertThatThrownBy(() -> get("/peers?offset=-1")).hasMessageContaining("0 or more");
        assertThatThrownBy(() -> get("/overview/rooms?limit=201")).hasMessageContaining("1 to 200");
        assertThatThrownBy(() -> get("/overview/users?q=" + "x".repeat(201))).hasMessageContaining("at most 200");
    }

    @Test
    void commandsAndMetricsShowTheUsageOfHistories() throws InterruptedException {
        String as = " --identity " + aliceSeed;
        assertThat(run("room show team.log" + as))
                .containsPattern("HISTORY +MESSAGES +REPLICAS\n.* [0-9.]+K?/1M +2 +1/1");
        assertThat(run("room show team.chat" + as)).doesNotContain("HISTORY");

        await(() -> run("room list --json" + as), json -> json.contains("\"history_usage\":{\"messages\":2,"));
        assertThat(run("room list --all" + as))
                .containsPattern("team.log .*/1M +2 +1/1")
                .containsPattern("team.chat .* - +- +-");
        assertThat(text("/overview/rooms")).contains("\"usage\":{\"messages\":2,");
        assertThat(text("/metrics"))
                .contains(
                        "unibus_histories 1.0", "unibus_history_messages 2.0", "unibus_histories_lacking_replicas 0.0");
    }

    private static List<String> handles(String path) {
        return get(path).objects("users").stream()
                .map(user -> user.requiredString("handle"))
                .toList();
    }

    private static JsonObject get(String path) {
        return JsonObject.parseAnswer(text(path).getBytes(StandardCharsets.UTF_8));
    }

    private static String text(String path) {
        return new String(node.statusClient().get(path), StandardCharsets.UTF_8);
    }

    private static String run(String words) {
        CommandRun run = CommandRun.of(words + " --data-dir " + node.dataDir());
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }

    private static <T> T await(Supplier<T> source, Predicate<T> condition) throws InterruptedException {
        return Awaitility.await()
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100))
                .atMost(HangLimit.DURATION)
                .until(source::get, condition);
    }
}
