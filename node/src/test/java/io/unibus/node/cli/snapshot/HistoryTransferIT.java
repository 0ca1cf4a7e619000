package io.unibus.node.cli.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.BusRoom;
import io.unibus.client.From;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.UnibusClient;
import io.unibus.node.TestNode;
import io.unibus.node.bus.ControlAccount;
import io.unibus.node.bus.PeerPause;
import io.unibus.node.cli.CommandRun;
import io.unibus.node.config.NodeOption;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.UserRole;
import io.unibus.protocol.frame.MessageType;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the commands that copy a store treat histories, on nodes without a cluster. */
final class HistoryTransferIT {
    private static final Map<NodeOption, String> DATABASE = Map.of();
    private static final Map<NodeOption, String> BUCKETS = Map.of(NodeOption.STORE, "kv");
    private static final HistoryPolicy KEPT = new HistoryPolicy(Duration.ofHours(1), HistoryPolicy.LEAST_BYTES);

    @TempDir
    private Path directory;

    private final Identity alice = Identity.generate(new SecureRandom());

    @Test
    void restoredNodeHasTheSameMessagesAtTheSamePositionsAndTimes() throws IOException {
        RoomId room;
        try (TestNode old = start("old", DATABASE);
                UnibusClient client = connect(old)) {
            room = createRoom(client);
            createRoom(client);
            for (int i = 0; i < 5; i++) { // so that the first two are pushed out
                client.room(room).publish(MessageType.BYTES, new byte[300_000]).join();
            }
            assertThat(succeed("snapshot export DIR/running --data-dir DIR/old"))
                    .contains("3 messages of 2 histories copied");
        }
        succeed("snapshot export DIR/stopped --db DIR/old/unibus.db");
        assertThat(directory.resolve("stopped")).hasSameBinaryContentAs(directory.resolve("running"));
        assertThat(succeed("snapshot export DIR/bare --data-dir DIR/old --no-histories"))
                .contains("2 histories left out and not counted");
        assertThat(succeed("snapshot verify DIR/running")).contains("3 messages of 2 histories checked");

        assertThat(succeed("snapshot import DIR/running --data-dir DIR/new"))
                .contains("3 messages of 2 histories copied and compared");
        assertThat(directory.resolve("new/jetstream/jetstream/HISTORY/streams/ROOM_" + room.value() + "/meta.inf"))
                .content(StandardCharsets.UTF_8)
                .contains("one-way.");

        try (TestNode restored = start("new", DATABASE);
                UnibusClient client = connect(restored)) {
            succeed("snapshot export DIR/again --data-dir DIR/new");
            assertThat(directory.resolve("again")).hasSameBinaryContentAs(directory.resolve("running"));
            assertThat(client.room(room).publish("next").join().position()).hasValue(6);
        }
    }

    @Test
    void importCompletesABeginningAndNeverReplacesOtherMessages() {
        RoomId room;
        try (TestNode old = start("old", DATABASE);
                UnibusClient client = connect(old)) {
            room = createRoom(client);
            send(client, room, "one");
            succeed("snapshot export DIR/first --data-dir DIR/old");
            send(client, room, "two");
            succeed("snapshot export DIR/second --data-dir DIR/old");
            send(client, room, "three");
            succeed("snapshot export DIR/third --data-dir DIR/old");
        }
        try (TestNode target = start("new", BUCKETS)) {
            assertThat(succeed("snapshot import DIR/first --data-dir DIR/new --no-histories"))
                    .contains("1 messages of 1 histories left out");
            succeed("snapshot import DIR/first --data-dir DIR/new");
            assertThat(succeed("snapshot import DIR/second --data-dir DIR/new")).contains("2 messages of 1 histories");
            assertThat(succeed("snapshot import DIR/second --data-dir DIR/new")).contains("2 were there already");
            try (UnibusClient client = connect(target)) {
                send(client, room, "other");
                assertThat(succeed("snapshot import DIR/first --data-dir DIR/new"))
                        .contains("1 were there already");

                CommandRun refused = run("snapshot import DIR/third --data-dir DIR/new");

                assertThat(refused.exitCode()).isEqualTo(1);
                assertThat(refused.err()).contains("other messages", room.value(), "--no-histories");
                assertThat(texts(client, room)).containsExactly("one", "two", "other");
            }
        }
    }

    @Test
    void rescueReadsTheMessagesOnADiskUnlessTheyAreLeftOut() throws IOException {
        try (TestNode old = start("old", BUCKETS);
                UnibusClient client = connect(old)) {
            send(client, createRoom(client), "one");
            succeed("snapshot export DIR/exported --data-dir DIR/old");
            assertThat(succeed("snapshot export DIR/bare --data-dir DIR/old --no-histories --json"))
                    .contains("\"histories_left\":1,\"left\":1");
        }

        assertThat(succeed("snapshot rescue DIR/rescued --data-dir DIR/old"))
                .contains("1 messages of 1 histories copied");

        assertThat(succeed("snapshot rescue DIR/records --data-dir DIR/old --no-histories"))
                .contains("1 histories left out and not counted");

        assertThat(directory.resolve("rescued")).hasSameBinaryContentAs(directory.resolve("exported"));
        assertThat(Files.readAllLines(directory.resolve("bare"))).noneMatch(line -> line.startsWith("{\"history\":"));
    }

    @Test
    void stoppedNodeIsMigratedWithItsMessagesOnce() {
        RoomId room;
        try (TestNode old = start("old", DATABASE);
                UnibusClient client = connect(old)) {
            room = createRoom(client);
            send(client, room, "one");
        }
        try (TestNode target = start("new", BUCKETS)) {
            assertThat(succeed(migration(target) + " --check")).contains("1 messages of 1 histories would be copied");
            assertThat(succeed(migration(target))).contains("1 messages of 1 histories copied and compared");
            try (UnibusClient client = connect(target)) {
                send(client, room, "two");
                assertThat(succeed(migration(target))).contains("0 records written");
                assertThat(texts(client, room)).containsExactly("one", "two");
            }
        }
    }

    @Test
    void pauseEndsWithItsCommandAndMigrationEndsTheClients() {
        try (TestNode old = start("old", Map.of(NodeOption.BUS_AUTH, "enforce"));
                TestNode target = start("new", BUCKETS)) {
            old.addUser(alice, "alice", UserRole.ADMIN);
            try (UnibusClient client = connect(old)) {
                BusRoom room = client.room(createRoom(client));
                room.publish("before").join();
                CompletableFuture<?> receipt;
                try (ControlAccount command =
                        ControlAccount.logIn(old.bus(), directory.resolve("old/cluster.key"), Optional.empty())) {
                    new PeerPause(command).hold();
                    receipt = room.publish("meanwhile");
                    assertThatThrownBy(() -> receipt.get(1, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
                }
                receipt.join();

                assertThat(succeed(migration(target) + " --online")).contains("2 messages of 1 histories");

                assertThatThrownBy(client::run).isInstanceOfSatisfying(ProblemException.class, problem -> {
                    assertThat(problem.code()).isEqualTo("store-migrated");
                    assertThat(problem.detail()).contains("permanent");
                });
            }
        }
    }

    private TestNode start(String name, Map<NodeOption, String> options) {
        return TestNode.start(directory.resolve(name), options);
    }

    private UnibusClient connect(TestNode node) {
        return UnibusClient.builder(node.http()).identity(alice).stateless().connect();
    }

    private static RoomId createRoom(UnibusClient client) {
        return client.createRoom(Optional.empty(), new RoomPolicy(true).withHistory(KEPT))
                .id();
    }

    private static void send(UnibusClient client, RoomId room, String text) {
        client.room(room).publish(text).join();
    }

    private static List<String> texts(UnibusClient client, RoomId room) {
        try (var history = client.room(room).history(From.beginning())) {
            return StreamSupport.stream(history.spliterator(), false)
                    .map(message -> message.text())
                    .toList();
        }
    }

    private static String migration(TestNode target) {
        return "migrate-to-kv --db DIR/old/unibus.db --cluster-key DIR/new/cluster.key --nats-url " + target.bus();
    }

    private String succeed(String command) {
        CommandRun run = run(command);
        assertThat(run.exitCode()).as(run.out() + run.err()).isZero();
        return run.out();
    }

    private CommandRun run(String command) {
        return CommandRun.of(command.replace("DIR/", directory + "/"));
    }
}
