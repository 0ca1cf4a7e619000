package io.unibus.cluster.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.BusRoom;
import io.unibus.client.ClientListener;
import io.unibus.client.From;
import io.unibus.client.Identity;
import io.unibus.client.MessageLoss;
import io.unibus.client.ProblemException;
import io.unibus.client.UnibusClient;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.NodeProcess;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.cluster.Unibus;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testsupport.HangLimit;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The histories of a single node move into a cluster while a peer sends, and a saved reader goes on there.
 *
 * <p>Long variant: {@code -Dunibus.moved.messages=100000} {@code -Dunibus.moved.rooms=20} (histories move into a
 * cluster).
 */
final class HistoryMoveIT {
    private static final int MESSAGES = Integer.getInteger("unibus.moved.messages", 400);
    private static final int ROOMS = Integer.getInteger("unibus.moved.rooms", 4);
    private static final Duration LIMIT = HangLimit.DURATION.plusMillis(5L * MESSAGES);
    private static final RoomPolicy KEPT =
            new RoomPolicy(true).withHistory(new HistoryPolicy(Duration.ofHours(1), 32L << 20));
    private static final String PADDING = " " + "x".repeat(1_000);
    private static final String END = "end";

    /** The heap of commands, which the histories exceed several times at 100,000 messages. */
    private static final String HEAP = " -Xmx48m";

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Identity sender = Identity.generate(Randoms.secure(Settings.random()));
    private final List<Conversation> rooms = new ArrayList<>();
    private final Queue<MessageLoss> losses = new ConcurrentLinkedQueue<>();

    @Test
    void snapshotUnderLoadHasEveryEarlierMessage() {
        NodeProcess old = scenario.aNode().start();
        String file = scenario.directory("backup.unibus").toString();
        List<Integer> beforeExport;
        try (UnibusClient client = fill(old.awaitReady().http())) {
            for (Conversation room : rooms) {
                var unused = room.sendUntil(client, Integer.MAX_VALUE);
            }
            beforeExport = receipts();
            succeed(
                    "snapshot",
                    "export",
                    file,
                    "--data-dir",
                    old.dataDirectory().toString());
        }
        old.stop();
        Cluster cluster = scenario.aCluster().withNodes(3).start().awaitReady();

        succeed(
                "snapshot",
                "import",
                file,
                "--data-dir",
                cluster.node(1).dataDirectory().toString());

        assertReaderGoesOn(cluster, beforeExport);
    }

    @Test
    void onlineMigrationHasEveryMessageWithAReceipt() {
        NodeProcess old = scenario.aNode().start();
        Cluster cluster = scenario.aCluster().withNodes(3).start().awaitReady();
        try (UnibusClient client = fill(old.awaitReady().http())) {
            Conversation busy = rooms.get(0);
            CompletableFuture<?> sending = busy.sendUntil(client, Integer.MAX_VALUE);

            succeed(
                    "migrate-to-kv",
                    "--online",
                    "--db",
                    old.dataDirectory().resolve("unibus.db").toString(),
                    "--nats-url",
                    cluster.node(2).awaitReady().nats(),
                    "--cluster-key",
                    cluster.key().toString());

            Await.until("the sender to learn of the move", LIMIT, sending::isDone);
            assertThat(busy.receipts).hasValueGreaterThan(MESSAGES / ROOMS);
            assertThatThrownBy(client::run)
                    .isInstanceOfSatisfying(
                            ProblemException.class,
                            problem -> assertThat(problem.code()).isEqualTo("store-migrated"));
        }
        assertReaderGoesOn(cluster, receipts());
    }

    /** Sends all messages, of which the reader gets the first half, and returns the sender. */
    private UnibusClient fill(URI node) {
        UnibusClient client =
                UnibusClient.builder(node).identity(sender).stateless().connect();
        scenario.closeAfterwards(client);
        for (int i = 0; i < ROOMS; i++) {
            rooms.add(new Conversation(client.createRoom(Optional.empty(), KEPT).id()));
        }
        int half = MESSAGES / ROOMS / 2;
        sendUntil(client, half);
        try (UnibusClient reader = connectReader(node)) {
            subscribe(reader);
            Await.until(
                    "the reader to have the first half",
                    LIMIT,
                    () -> rooms.stream().allMatch(room -> room.read.size() == half));
        }
        sendUntil(client, 2 * half);
        return client;
    }

    private void sendUntil(UnibusClient client, int count) {
        CompletableFuture.allOf(rooms.stream()
                        .map(room -> room.sendUntil(client, count))
                        .toArray(CompletableFuture<?>[]::new))
                .orTimeout(LIMIT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    private List<Integer> receipts() {
        return rooms.stream().map(room -> room.receipts.get()).toList();
    }

    private UnibusClient connectReader(URI node) {
        return UnibusClient.builder(node)
                .identity(sender)
                .state(scenario.directory("reader"))
                .listener(new ClientListener() {
                    @Override
                    public void onLoss(MessageLoss loss) {
                        losses.add(loss);
                    }
                })
                .connect();
    }

    private void subscribe(UnibusClient client) {
        for (Conversation room : rooms) {
            client.room(room.id)
                    .subscribe(
                            From.saved("reader").orElse(From.beginning()),
                            message -> room.read.add(message.text().replace(PADDING, "")));
        }
    }

    /** @param least for each room, the number of messages that must have been moved */
    private void assertReaderGoesOn(Cluster cluster, List<Integer> least) {
        try (UnibusClient client = connectReader(cluster.node(3).url())) {
            subscribe(client);
            rooms.forEach(room -> client.room(room.id).publish(END).join());
            Await.until(
                    "the reader to reach the end",
                    LIMIT,
                    () -> rooms.stream().allMatch(room -> room.read.contains(END)));
        }
        assertThat(losses).isEmpty();
        for (int i = 0; i < ROOMS; i++) {
            List<String> read = List.copyOf(rooms.get(i).read);
            int moved = read.size() - 1;
            assertThat(moved).isGreaterThanOrEqualTo(least.get(i));
            assertThat(read.subList(0, moved))
                    .isEqualTo(
                            IntStream.range(0, moved).mapToObj(String::valueOf).toList());
        }
    }

    private void succeed(String... arguments) {
        ProcessBuilder command = scenario.unibus().builder(List.of(arguments));
        command.environment().merge("UNIBUS_JAVA_OPTS", HEAP, String::concat);
        long begun = System.nanoTime();
        Unibus.Result result = scenario.unibus().run(command, LIMIT);
        assertThat(result.exitCode()).as(result.output() + result.errors()).isZero();
        System.out.printf(
                "HistoryMoveIT: %s %s took %d ms: %s%n",
                arguments[0],
                arguments[1],
                Duration.ofNanos(System.nanoTime() - begun).toMillis(),
                result.output()
                        .lines()
                        .filter(line -> line.contains(" histories ") || line.contains("blocked"))
                        .toList());
    }

    /** The numbered messages of one room. Each is sent after the receipt of the last, and so in a frame of its own. */
    private static final class Conversation {
        final RoomId id;
        final AtomicInteger receipts = new AtomicInteger();
        final Queue<String> read = new ConcurrentLinkedQueue<>();

        Conversation(RoomId id) {
            this.id = id;
        }

        /** Returns the event that the room has a number of messages, which fails with the first receipt that does. */
        CompletableFuture<Boolean> sendUntil(UnibusClient client, int count) {
            CompletableFuture<Boolean> done = new CompletableFuture<>();
            sendNext(client.room(id), count, done);
            return done;
        }

        private void sendNext(BusRoom room, int count, CompletableFuture<Boolean> done) {
            if (receipts.get() == count) {
                done.complete(true);
                return;
            }
            room.publish(receipts.get() + PADDING)
                    .thenRun(() -> {
                        receipts.incrementAndGet();
                        sendNext(room, count, done);
                    })
                    .exceptionally(failure -> {
                        done.completeExceptionally(failure);
                        return null;
                    });
        }
    }
}
