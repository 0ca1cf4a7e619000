package io.unibus.streams.history.queue;

import static io.unibus.streams.history.queue.TestQueue.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import io.unibus.client.Rooms;
import io.unibus.client.internal.http.QueueStorage;
import io.unibus.node.TestNode;
import io.unibus.node.cli.CommandRun;
import io.unibus.node.config.NodeOption;
import io.unibus.node.snapshot.HistoryAccount;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.internal.queue.StoredCheckpoint;
import io.unibus.streams.history.stream.QueueKeys;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that snapshots and migrations carry both streams of a queue. */
final class QueueTransferIT {
    private static final Identity ALICE = Identity.generate(new SecureRandom());
    private static final Map<NodeOption, String> BUCKETS = Map.of(NodeOption.STORE, "kv");
    private static final byte[] STATE = TestQueue.bytes(0, 300_000);

    @TempDir
    private Path directory;

    private TestNode old;
    private HistoryAccount account;
    private TestQueue queue;
    private QueueStorage storage;

    /** Makes a queue whose log is trimmed to its end, and whose second frame is kept. */
    @BeforeEach
    void start() {
        old = TestNode.start(directory.resolve("old"), Map.of());
        account = TestQueue.logIn(old, directory.resolve("old"));
        queue = new TestQueue(
                account,
                new Rooms(old.client(ALICE), ALICE)
                        .create(Optional.empty(), RoomPolicy.DEFAULT.withQueue(TestQueue.POLICY))
                        .roomId());
        storage = queue.over(old, ALICE);
        advance(13);
    }

    @AfterEach
    void stop() {
        account.close();
        old.close();
    }

    private void advance(int frames) {
        long cut = queue.append(frames, 500_000);
        storage.store(queue.manifest(cut, pinsAt(cut)), STATE);
        await("the log has space", () -> queue.stream.log().bytes() < 6 << 20);
    }

    private static List<Long> pinsAt(long cut) {
        return LongStream.rangeClosed(Math.max(2, cut - 20), cut)
                .filter(position -> position % 10 == 2)
                .boxed()
                .toList();
    }

    /** Checks that a node has all that a reader needs, and returns the position of its newest checkpoint. */
    private long assertWhole(TestNode node) {
        QueueStorage copy = queue.over(node, ALICE);
        List<StoredCheckpoint> listed = copy.checkpoints();
        StoredCheckpoint newest = listed.get(listed.size() - 1);
        assertThat(copy.read(newest).orElseThrow()).isEqualTo(STATE);
        queue.assertFrames(copy, pinsAt(newest.position()), pinsAt(newest.position()));
        return newest.position();
    }

    @Test
    void queueIsExportedWhileItIsWrittenAndTrimmed() throws IOException {
        AtomicBoolean isWriting = new AtomicBoolean(true);
        CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
            while (isWriting.get()) {
                advance(2);
            }
        });
        try {
            await("trimming is under way", () -> queue.base() > 20);
            succeed("snapshot export DIR/busy --data-dir DIR/old");
        } finally {
            isWriting.set(false);
            writer.join();
        }
        assertThat(queue.stream.catalog().holds()).isEmpty();
        try (Stream<Path> files = Files.list(directory)) {
            assertThat(files).containsExactlyInAnyOrder(directory.resolve("old"), directory.resolve("busy"));
        }

        assertThat(succeed("snapshot verify DIR/busy")).contains("complete and unchanged");
        succeed("snapshot import DIR/busy --data-dir DIR/new");
        succeed("snapshot export DIR/again --data-dir DIR/new");

        assertThat(Files.mismatch(directory.resolve("again"), directory.resolve("busy")))
                .isNegative();
        try (TestNode restored = TestNode.start(directory.resolve("new"), Map.of())) {
            assertThat(assertWhole(restored)).isGreaterThan(20);
        }
    }

    @Test
    void importCompletesAQueueAndNeverTakesItBack() {
        succeed("snapshot export DIR/first --data-dir DIR/old");
        advance(13);
        succeed("snapshot export DIR/second --data-dir DIR/old");
        try (TestNode target = TestNode.start(directory.resolve("new"), BUCKETS);
                HistoryAccount streams = TestQueue.logIn(target, directory.resolve("new"))) {
            succeed("snapshot import DIR/first --data-dir DIR/new");
            assertThat(assertWhole(target)).isEqualTo(13);
            succeed("snapshot import DIR/second --data-dir DIR/new");
            succeed("snapshot import DIR/second --data-dir DIR/new");
            assertThat(run("snapshot import DIR/first --data-dir DIR/new").err())
                    .contains("other messages");
            assertThat(assertWhole(target)).isEqualTo(26);

            // An import that is killed before the log leaves this state.
            new TestQueue(streams, queue.room)
                    .streams.delete(BusSubjects.historyStream(queue.room), HangLimit.DURATION);
            assertThat(run("snapshot export DIR/broken --data-dir DIR/new").err())
                    .contains("has no log");
            succeed("snapshot import DIR/second --data-dir DIR/new");
            assertThat(assertWhole(target)).isEqualTo(26);
        }
    }

    @Test
    void snapshotWithoutAPinnedFrameIsPartial() {
        queue.stream.purge(List.of(QueueKeys.frame(2)), queue.stream.list(QueueKeys.ALL_FRAMES, key -> {}));

        for (String command : List.of(
                "export DIR/partial --data-dir DIR/old",
                "verify DIR/partial",
                "import DIR/partial --data-dir DIR/new")) {
            CommandRun run = run("snapshot " + command);
            assertThat(run.exitCode()).as(run.err()).isOne();
            assertThat(run.err()).contains(queue.room + " is incomplete", "position 2, which a job needs");
        }
    }

    @Test
    void migrationCarriesAFullLog() {
        long last = queue.append(16, 524_100);
        try (TestNode target = TestNode.start(directory.resolve("new"), BUCKETS)) {
            succeed("migrate-to-kv --online --db DIR/old/unibus.db --cluster-key DIR/new/cluster.key --nats-url "
                    + target.bus());

            assertThat(assertWhole(target)).isEqualTo(13);
            queue.assertFrames(queue.over(target, ALICE), List.of(14L, last), List.of(14L, last));
        }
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
