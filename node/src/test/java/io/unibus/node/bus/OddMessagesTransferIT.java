package io.unibus.node.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.From;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.node.TestNode;
import io.unibus.node.cli.CommandRun;
import io.unibus.node.config.NodeOption;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.UserRole;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that export, import and migration get past whatever a member publishes. {@code -Dunibus.seed=N} repeats a run,
 * and {@code -Dunibus.header.blocks=N} makes it longer.
 */
final class OddMessagesTransferIT {
    private static final int RANDOM_BLOCKS = Integer.getInteger("unibus.header.blocks", 200);
    private static final int MAX_PAYLOAD = 1 << 20;
    private static final Map<NodeOption, String> DATABASE = Map.of(NodeOption.BUS_AUTH, "soft");
    private static final Map<NodeOption, String> BUCKETS = Map.of(NodeOption.BUS_AUTH, "soft", NodeOption.STORE, "kv");
    private static final List<String> IDS = List.of(
            "Nats-TTL:x", "Nats-Sequence:1", "\"\\", ":", "a b", "\u00e9", "i".repeat(1_024), "i".repeat(1_025));

    @TempDir
    private Path directory;

    private final Identity alice = Identity.generate(new SecureRandom());

    @Test
    void readersGetTheSameMessagesAfterImportAndMigration() throws Exception {
        long seed = Long.getLong("unibus.seed", 1);
        System.out.println("OddMessagesTransferIT: seed " + seed);
        RoomId odd;
        RoomId traced;
        List<String> published;
        try (TestNode old = TestNode.start(directory.resolve("old"), DATABASE);
                TestNode migrated = TestNode.start(directory.resolve("migrated"), BUCKETS)) {
            old.addUser(alice, "alice", UserRole.MEMBER);
            try (UnibusClient client = connect(old)) {
                odd = publishOddMessages(old, createRoom(client), new Random(seed));
                traced = publishLargeTraces(old, createRoom(client));
            }
            published = stored(old, odd);
            assertThat(published).hasSizeGreaterThan(RANDOM_BLOCKS / 2);

            assertThat(succeed("snapshot export DIR/first --data-dir DIR/old"))
                    .contains("3 trace reports of more than 1 MiB");
            assertThat(succeed("migrate-to-kv --online --db DIR/old/unibus.db --cluster-key DIR/migrated/cluster.key"
                            + " --nats-url " + migrated.bus()))
                    .contains("3 trace reports of more than 1 MiB");

            assertThat(stored(migrated, odd)).isEqualTo(published);
            succeed("snapshot export DIR/second --data-dir DIR/migrated");
        }

        assertThat(succeed("snapshot verify DIR/first")).contains("3 trace reports of more than 1 MiB");
        assertThat(succeed("snapshot import DIR/first --data-dir DIR/restored"))
                .contains("3 trace reports of more than 1 MiB");

        try (TestNode restored = TestNode.start(directory.resolve("restored"), DATABASE);
                UnibusClient client = connect(restored)) {
            succeed("snapshot export DIR/third --data-dir DIR/restored");
            assertThat(Files.mismatch(directory.resolve("second"), directory.resolve("third")))
                    .isEqualTo(-1);
            assertThat(stored(restored, odd)).isEqualTo(published);
            assertThat(texts(client.room(traced))).containsExactly("one", "two");
            assertThat(client.room(traced).publish("next").join().position()).hasValue(6);
        }
    }

    private RoomId publishOddMessages(TestNode node, BusRoom room, Random random) throws IOException {
        try (RawBusClient member = RawBusClient.connect(node.bus(), alice)) {
            publish(member, room, "NATS/1.0\r\nAuthor: Jos\u00c3\u00a9\r\n\r\n", 2);
            for (String first : List.of("", "NATS/1", "NATS/1.0")) {
                String block = first + "\r\nNats-Msg-Id:largest" + first + "\r\n\r\n";
                publish(member, room, block, MAX_PAYLOAD - block.length());
            }
            publish(member, room, "xx", MAX_PAYLOAD - 2);
            for (String id : IDS) {
                publish(member, room, "NATS/1.0\r\nNats-Msg-Id: " + id + "\r\n\r\n", 0);
            }
            for (String odd : OddHeaders.blocks(random, RANDOM_BLOCKS).toList()) {
                String id = random.nextBoolean() ? "\r\nNats-Msg-Id:" + random.nextLong() + "\r\n" : "";
                String block = new StringBuilder(odd)
                        .insert(random.nextInt(odd.length() + 1), id)
                        .toString();
                int few = random.nextInt(10);
                publish(member, room, block, random.nextInt(40) == 0 ? MAX_PAYLOAD - block.length() - few : few);
            }
        }
        room.publish("end").join();
        return room.id();
    }

    /** Makes the server store reports of more than 1 MiB before, between and after two messages. */
    private RoomId publishLargeTraces(TestNode node, BusRoom room) throws Exception {
        trace(node, room, 180_000, 1);
        room.publish("one").join();
        trace(node, room, 600_000, 3);
        room.publish("two").join();
        trace(node, room, 180_000, 5);
        return room.id();
    }

    private void trace(TestNode node, BusRoom room, int escaped, long position) throws Exception {
        try (RawBusClient member = RawBusClient.connect(node.bus(), alice)) {
            String destination = "Nats-Trace-Dest: " + BusSubjects.written(room.id());
            publish(member, room, "NATS/1.0\r\n" + destination + "\r\nA: " + "<".repeat(escaped) + "\r\n\r\n", 0);
        }
        long deadline = System.nanoTime() + HangLimit.DURATION.toNanos();
        while (page(node, room.id(), position - 1).isEmpty()) {
            assertThat(deadline - System.nanoTime())
                    .as("the time left for the trace")
                    .isPositive();
        }
    }

    private static void publish(RawBusClient member, BusRoom room, String block, int size) throws IOException {
        String lengths = block.length() + " " + (block.length() + size);
        assertThat(member.say(
                        "HPUB " + BusSubjects.written(room.id()) + " " + lengths + "\r\n" + block + "x".repeat(size)))
                .isEmpty();
    }

    /** Returns the position of each message, with a hash of all that a reader gets of it. */
    private List<String> stored(TestNode node, RoomId room) throws Exception {
        List<String> messages = new ArrayList<>();
        long position = 0;
        for (var page = page(node, room, 0); !page.isEmpty(); page = page(node, room, position)) {
            for (String line : page) {
                position =
                        JsonObject.parse(line.getBytes(StandardCharsets.UTF_8)).requiredLong("sequence");
                messages.add(position + ": " + line.hashCode());
            }
        }
        return messages;
    }

    private List<String> page(TestNode node, RoomId room, long after) throws Exception {
        return HistoryRequest.jsonLines(node.http(), alice, "/rooms/" + room + "/history?after=" + after)
                .lines()
                .toList();
    }

    private static List<String> texts(BusRoom room) {
        try (var history = room.history(From.beginning())) {
            return StreamSupport.stream(history.spliterator(), false)
                    .map(message -> message.text())
                    .toList();
        }
    }

    private UnibusClient connect(TestNode node) {
        return UnibusClient.builder(node.http()).identity(alice).stateless().connect();
    }

    private static BusRoom createRoom(UnibusClient client) {
        return client.createRoom(
                Optional.empty(),
                new RoomPolicy(false).withHistory(new HistoryPolicy(Duration.ofHours(1), 256L << 20)));
    }

    private String succeed(String command) {
        CommandRun run = CommandRun.of(command.replace("DIR/", directory + "/"));
        assertThat(run.exitCode()).as(run.out() + run.err()).isZero();
        return run.out();
    }
}
