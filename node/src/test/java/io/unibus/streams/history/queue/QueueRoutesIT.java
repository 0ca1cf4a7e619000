package io.unibus.streams.history.queue;

import static io.unibus.streams.history.queue.TestQueue.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.impl.Headers;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.Rooms;
import io.unibus.client.internal.http.QueueStorage;
import io.unibus.node.TestNode;
import io.unibus.node.config.NodeOption;
import io.unibus.node.snapshot.HistoryAccount;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.internal.queue.CheckpointManifest;
import io.unibus.protocol.internal.queue.CheckpointUpload;
import io.unibus.protocol.internal.queue.QueueSizes;
import io.unibus.protocol.internal.queue.StoredCheckpoint;
import io.unibus.streams.history.stream.HistorySubjects;
import io.unibus.streams.history.stream.QueueKeys;
import io.unibus.testsupport.HangLimit;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the storage of queues on a complete node, through the client's side of its routes. */
final class QueueRoutesIT {
    private static final Identity ALICE = Identity.generate(new SecureRandom());
    private static final byte[] STATE = {1, 2, 3};
    private static final int PART = CheckpointUpload.PART_BYTES;

    private static TestNode node;
    private static HistoryAccount account;

    private TestQueue queue;
    private QueueStorage storage;

    @BeforeAll
    static void start(@TempDir Path directory) {
        node = TestNode.start(directory, Map.of(NodeOption.HISTORY_MAX_BYTES, "1G"));
        account = TestQueue.logIn(node, directory);
    }

    @BeforeEach
    void createQueue() {
        queue = new TestQueue(account, create(TestQueue.POLICY));
        storage = queue.over(node, ALICE);
    }

    @AfterAll
    static void stop() {
        account.close();
        node.close();
    }

    private static RoomId create(HistoryPolicy limits) {
        return new Rooms(node.client(ALICE), ALICE)
                .create(Optional.empty(), RoomPolicy.DEFAULT.withQueue(limits))
                .roomId();
    }

    private static void assertRefused(String code, Runnable request) {
        assertThatThrownBy(request::run)
                .isInstanceOfSatisfying(
                        ProblemException.class,
                        problem -> assertThat(problem.code()).isEqualTo(code));
    }

    private void send(String method, String path, byte[] body) {
        node.client(ALICE).request(method, "/rooms/" + queue.room + path, body);
    }

    private void sendPart(int size, int part, byte[] bytes) {
        send("POST", "/checkpoints?upload=" + "ab".repeat(16) + "&size=" + size + "&part=" + part, bytes);
    }

    @Test
    void largestCheckpointComesBackWhole() {
        assertThat(storage.checkpoints()).isEmpty();
        CheckpointManifest manifest = queue.manifest(queue.append(3, 100), List.of(1L, 3L));
        byte[] state = TestQueue.bytes(1, (int) QueueSizes.of(TestQueue.POLICY).checkpointBytes());

        storage.store(manifest, state);
        storage.store(manifest, STATE);

        StoredCheckpoint name = new StoredCheckpoint(3, manifest.digest(), ALICE.endpoint());
        assertThat(storage.checkpoints()).containsExactly(name);
        assertThat(storage.read(name).orElseThrow()).isEqualTo(state);
        assertThat(storage.read(new StoredCheckpoint(2, manifest.digest(), ALICE.endpoint())))
                .isEmpty();
    }

    @Test
    void checkpointOfAnotherLogIsRefusedAndFreed() {
        CheckpointManifest right = queue.manifest(queue.append(2, 100), List.of());
        for (long position : List.of(1L, 3L)) {
            CheckpointManifest moved =
                    new CheckpointManifest(position, right.frameDigest(), right.stateDigest(), List.of(), List.of());
            assertRefused("checkpoint-stale", () -> storage.store(moved, STATE));
        }
        assertThat(queue.keys(QueueKeys.ALL_PARTS)).isEmpty();
    }

    @Test
    void uploadIsInvisibleUntilItsLastPartAndEachPartMayBeRepeated() {
        byte[] first =
                Arrays.copyOf(queue.manifest(queue.append(1, 100), List.of()).encode(), PART);
        int size = 2 * PART + STATE.length;
        sendPart(size, 0, first);
        assertRefused("upload-dropped", () -> sendPart(size, 2, STATE));
        sendPart(size, 1, new byte[PART]);
        sendPart(size, 0, first);
        assertThat(storage.checkpoints()).isEmpty();

        sendPart(size, 2, STATE);
        sendPart(size, 2, new byte[STATE.length]);

        assertThat(storage.read(storage.checkpoints().get(0)).orElseThrow()).endsWith(STATE);
    }

    @Test
    void fullLogRefusesFramesUntilItsOnlyCheckpointArrives() {
        long last = queue.append(16, 500_000);
        account.connection().publish(HistorySubjects.oneWay(BusSubjects.written(queue.room)), new byte[500_000]);
        long cut = queue.append(1, 10);
        queue.assertFrames(storage, List.of(1L, cut), List.of(1L, cut));

        storage.store(queue.manifest(cut, List.of(2L)), STATE);
        await("the log is trimmed", () -> queue.base() == cut);
        long next = queue.append(1, 500_000);

        queue.assertFrames(storage, List.of(1L, 2L, last, next), List.of(2L, next));
        storage.store(queue.manifest(cut, List.of()), STATE);
        assertThat(storage.checkpoints()).extracting(StoredCheckpoint::position).containsExactly(cut, cut);
        assertRefused("checkpoint-stale", () -> storage.store(queue.manifest(2, List.of(2L)), STATE));
        assertRefused("history-unavailable", () -> storage.frames(List.of(next + 1)));
    }

    @Test
    void framesBeyondOnePageAllArrive() {
        TestQueue large = new TestQueue(account, create(new HistoryPolicy(Duration.ofHours(1), 8L << 20)));
        QueueStorage reading = large.over(node, ALICE);
        large.append(3, 1 << 20);
        large.append(121, 50);
        long cut = large.append(4, 1 << 20);
        List<Long> all = LongStream.rangeClosed(1, cut).boxed().toList();
        large.assertFrames(reading, all, all);

        reading.store(large.manifest(cut, all), STATE);
        await("the log is trimmed", () -> large.base() == cut);

        large.assertFrames(reading, all, all);
    }

    @Test
    void noHeaderPurgesTheLog() {
        queue.append(2, 100);
        for (Headers headers : List.of(
                new Headers().put("Nats-Rollup", "all"),
                new Headers().put("Nats-Rollup", "sub"),
                new Headers().put("Nats-TTL", "1s"))) {
            account.connection().publish(HistorySubjects.oneWay(BusSubjects.written(queue.room)), headers, STATE);
        }
        queue.append(1, 100);

        queue.assertFrames(storage, List.of(1L, 2L, 3L), List.of(1L, 2L, 3L));
    }

    @Test
    void badRequestsAreRefused() {
        queue.append(3, 100);
        for (List<Long> pins : List.of(List.of(0L), List.of(2L, 1L), List.of(2L, 2L), List.of(4L))) {
            assertRefused("malformed-checkpoint", () -> storage.store(queue.manifest(3, pins), STATE));
        }
        assertRefused("malformed-checkpoint", () -> sendPart(3, 0, STATE));
        assertRefused("malformed-upload", () -> sendPart(Integer.MAX_VALUE, 0, new byte[PART]));
        assertRefused("malformed-part", () -> sendPart(4, 0, STATE));
        assertRefused("malformed-part", () -> sendPart(3, Integer.MAX_VALUE, STATE));
        assertRefused("malformed-upload", () -> send("POST", "/checkpoints?upload=*&size=3", STATE));
        assertRefused("malformed-checkpoint", () -> send("GET", "/checkpoints/newest", new byte[0]));
        String tooMany =
                LongStream.rangeClosed(1, 129).mapToObj(String::valueOf).collect(Collectors.joining(","));
        for (String positions : List.of("", "0", "2,1", "1,", "-1", "9".repeat(19), tooMany)) {
            assertRefused("malformed-positions", () -> send("GET", "/frames?positions=" + positions, new byte[0]));
        }
        assertRefused("room-not-found", queue.over(node, Identity.generate(new SecureRandom()))::checkpoints);
    }

    @Test
    void budgetCountsBothStreams() {
        assertRefused("history-full", () -> create(new HistoryPolicy(Duration.ofHours(1), 256L << 20)));
    }

    @Test
    void deletedQueueLeavesNoStream() {
        send("DELETE", "", new byte[0]);

        await(
                "both are deleted",
                () -> queue.streams.names(HangLimit.DURATION).stream()
                        .noneMatch(name -> name.contains(queue.room.value())));
    }
}
