package io.unibus.streams.history.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import io.unibus.client.internal.http.ClusterHttp;
import io.unibus.client.internal.http.HttpQueueStorage;
import io.unibus.client.internal.http.NodeHttp;
import io.unibus.client.internal.http.QueueStorage;
import io.unibus.client.internal.http.RequestSigner;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.runtime.ThreadRuntime;
import io.unibus.node.TestNode;
import io.unibus.node.bus.ControlAccount;
import io.unibus.node.snapshot.HistoryAccount;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.digest.Sha256Digest;
import io.unibus.protocol.internal.queue.CheckpointManifest;
import io.unibus.store.kv.ConnectionSource;
import io.unibus.streams.history.stream.HistoryStreams;
import io.unibus.streams.history.stream.HistorySubjects;
import io.unibus.streams.history.stream.JetStreamHistory;
import io.unibus.streams.history.stream.QueueKeys;
import io.unibus.streams.history.stream.QueueStream;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/** A queue of the smallest size, whose frames and checkpoints are made up: a node reads neither. */
public final class TestQueue {
    public static final HistoryPolicy POLICY = new HistoryPolicy(Duration.ofHours(1), HistoryPolicy.LEAST_BYTES);

    final RoomId room;
    final HistoryStreams streams;
    final QueueStream stream;
    private final ConnectionSource account;
    private final List<Integer> lengths = new CopyOnWriteArrayList<>();

    public TestQueue(ConnectionSource account, RoomId room) {
        this.account = account;
        this.room = room;
        this.streams = new JetStreamHistory(account, System::nanoTime);
        this.stream = streams.queue(room, () -> HangLimit.DURATION);
    }

    public static HistoryAccount logIn(TestNode node, Path dataDir) {
        try (ControlAccount login =
                ControlAccount.logIn(node.bus(), dataDir.resolve("cluster.key"), Optional.empty())) {
            return HistoryAccount.beside(login);
        }
    }

    public static byte[] bytes(long seed, int length) {
        byte[] bytes = new byte[length];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }

    public static void await(String what, BooleanSupplier condition) {
        Polling.everyMillis(2).await(what, condition::getAsBoolean);
    }

    byte[] frame(long position) {
        return bytes(position, lengths.get((int) position - 1));
    }

    /** Appends frames, which must fit, and returns the last position. */
    public long append(int count, int length) {
        long before = lengths.size();
        lengths.addAll(Collections.nCopies(count, length));
        for (long position = before + 1; position <= lengths.size(); position++) {
            account.connection().publish(HistorySubjects.oneWay(BusSubjects.written(room)), frame(position));
        }
        await("the frames are stored", () -> stream.log().range().last() == lengths.size());
        return lengths.size();
    }

    public CheckpointManifest manifest(long position, List<Long> pins) {
        return new CheckpointManifest(
                position, HexFormat.of().formatHex(Sha256Digest.of(frame(position))), "00".repeat(32), pins, List.of());
    }

    long base() {
        return stream.log().range().first() - 1;
    }

    List<String> keys(String filter) {
        List<String> keys = new ArrayList<>();
        stream.list(filter, keys::add);
        return keys;
    }

    List<Long> kept() {
        return keys(QueueKeys.ALL_FRAMES).stream()
                .map(QueueKeys::positionOf)
                .sorted()
                .toList();
    }

    public QueueStorage over(TestNode node, Identity member) {
        Optional<RequestSigner> signer = Optional.of(new RequestSigner(member));
        return new HttpQueueStorage(
                new ClusterHttp(
                        node.http(),
                        url -> new NodeHttp(url, signer, Optional.empty(), HangLimit.DURATION, HangLimit.DURATION)),
                room,
                new ThreadRuntime(Optional.empty()));
    }

    void assertFrames(QueueStorage storage, List<Long> asked, List<Long> expected) {
        List<StoredFrame> frames = storage.frames(asked);
        assertThat(frames).extracting(StoredFrame::position).isEqualTo(expected);
        frames.forEach(frame -> assertThat(frame.bytes()).isEqualTo(frame(frame.position())));
    }
}
