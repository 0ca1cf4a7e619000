package io.unibus.streams.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.api.StreamConfiguration;
import io.unibus.protocol.CreateRoomRequest;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.store.MemoryStore;
import io.unibus.store.NewRoom;
import io.unibus.store.Outcome;
import io.unibus.store.snapshot.SnapshotHistory;
import io.unibus.store.snapshot.SnapshotMessage;
import io.unibus.streams.history.stream.HistoryRange;
import io.unibus.streams.history.stream.JetStreamHistory;
import io.unibus.streams.jetstream.JetStreamClient;
import io.unibus.streams.jetstream.StreamRestore;
import io.unibus.streams.keeper.NodeClock;
import io.unibus.testsupport.HangLimit;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the expiry of a history of one hour on a real server. Its clock cannot be set, so it is ahead when the node has just had an
 * earlier time.
 */
@SuppressWarnings("NullAway.Init") // set before each test
final class HistoryExpiryIT {
    private static final RoomId ROOM = new RoomId("chat");
    private static final HistoryPolicy HOUR = new HistoryPolicy(Duration.ofHours(1), 1L << 20);
    private static final Duration LIMIT = HangLimit.DURATION;

    private final MemoryStore store = new MemoryStore();
    private final Room room = newRoom(store, HOUR);
    private Duration offset = Duration.ZERO;
    private BadDiskServer server;
    private JetStreamHistory streams;
    private NodeClock clock;
    private HistoryExpiry expiry;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        server = new BadDiskServer(directory);
        server.start();
        streams = new JetStreamHistory(server, System::nanoTime);
        startNode(Duration.ZERO);
    }

    @AfterEach
    void stop() throws InterruptedException {
        server.stop();
    }

    @Test
    void expiredMessagesArePurgedAndPositionsGoOn() {
        store(false, IntStream.range(0, 3_000).map(any -> 61).toArray());

        assertThat(firstAfterPasses(3_001)).isEqualTo(3_001);
        assertThat(streams.range(ROOM, LIMIT)).isEqualTo(new HistoryRange(3_001, 3_000));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyExpiredMessagesAreDeleted(boolean deniesPurge) {
        store(deniesPurge, 90, 70, 59, 1);

        assertThat(firstAfterPass()).isEqualTo(3);
        assertThat(configuration().getMaxAge()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clockThatIsAheadDeletesNothingEarly(boolean deniesPurge) throws Exception {
        startNode(Duration.ofDays(-1));
        store(deniesPurge, 24 * 60 + 90, 24 * 60 + 30, 24 * 60);

        offset = Duration.ZERO;
        clock.check(List.of());
        server.stop();
        server.start();

        assertThat(firstAfterPass()).isEqualTo(deniesPurge ? 1 : 2);
    }

    @Test
    void streamThatDeniesPurgesWaitsWhileAnotherClockIsAhead() {
        store(true, 90, 30);

        clock.check(List.of(Duration.ZERO, Duration.ZERO, Duration.ofHours(1)));
        assertThat(firstAfterPass()).isEqualTo(1);

        clock.check(List.of(Duration.ZERO, Duration.ZERO, Duration.ofSeconds(20)));
        assertThat(firstAfterPass()).isEqualTo(2);
    }

    @Test
    void messageThatWasDatedInThePastTakesNoEarlierOneAlong() {
        store(false, 70, 30, 9_000, 9_000, 9_000, 9_000, 1);

        assertThat(firstAfterPass()).isEqualTo(2);
    }

    @Test
    void messageThatWasDatedAheadExpiresWithTheNextOne() {
        store(false, -9_000, -9_000, 70, -9_000, 30);

        assertThat(firstAfterPass()).isEqualTo(4);
        assertThat(firstAfterPass()).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void passThatBeganBeforeAResizeDeletesNothing(boolean deniesPurge) {
        store(deniesPurge, 30);
        Room before = newRoom(new MemoryStore(), new HistoryPolicy(Duration.ofMinutes(1), HOUR.maxBytes()));

        assertThat(expiry.run(List.of(before))).isEmpty();

        assertThat(streams.range(ROOM, LIMIT).first()).isEqualTo(1);
    }

    @Test
    void streamOfAnEarlierReleaseLosesItsAge() {
        store(stream -> stream.denyPurge(true).maxAge(HOUR.maxAge()), 30);

        assertThat(firstAfterPass()).isEqualTo(1);

        assertThat(configuration().getMaxAge()).isZero();
        assertThat(configuration().getMetadata())
                .containsEntry(
                        "unibus.last-max-age", Long.toString(HOUR.maxAge().toNanos()));
    }

    private void startNode(Duration clockOffset) {
        offset = clockOffset;
        clock = new NodeClock(() -> Instant.now().plus(offset), System::nanoTime, false);
        expiry = new HistoryExpiry(store, streams, clock, System::nanoTime);
    }

    private long firstAfterPass() {
        assertThat(expiry.run(List.of(room))).isEmpty();
        return streams.range(ROOM, LIMIT).first();
    }

    /** Makes passes for as long as they get further, since each has a time limit. */
    private long firstAfterPasses(long end) {
        long before = 0;
        long first = firstAfterPass();
        while (first > before && first < end) {
            before = first;
            first = firstAfterPass();
        }
        return first;
    }

    private StreamConfiguration configuration() {
        return new JetStreamClient(server, System::nanoTime)
                .configurations(LIMIT)
                .values()
                .iterator()
                .next();
    }

    private void store(boolean deniesPurge, int... minutesAgo) {
        store(stream -> stream.denyPurge(deniesPurge), minutesAgo);
    }

    /** Creates the stream with messages that are so old by the server's clock. */
    private void store(UnaryOperator<StreamConfiguration.Builder> change, int... minutesAgo) {
        Instant now = Instant.now();
        Queue<SnapshotMessage> messages = new ArrayDeque<>();
        for (int minutes : minutesAgo) {
            messages.add(new SnapshotMessage(
                    messages.size() + 1L, now.minus(Duration.ofMinutes(minutes)), Optional.empty(), new byte[8]));
        }
        StreamConfiguration stream = change.apply(
                        StreamConfiguration.builder(JetStreamHistory.configuration(ROOM, HOUR, 1, 1)))
                .build();
        new StreamRestore(server.connection(), stream, LIMIT)
                .run(
                        new SnapshotHistory(ROOM, HOUR, minutesAgo.length),
                        Optional.of(messages.remove()),
                        () -> Optional.ofNullable(messages.poll()));
    }

    private static Room newRoom(MemoryStore store, HistoryPolicy history) {
        CreateRoomRequest request = new CreateRoomRequest(
                Optional.of(ROOM), Optional.empty(), new RoomPolicy(false).withHistory(history), Map.of());
        Endpoint owner = Endpoint.ofPublicKey(new byte[32]);
        return value(store.createRoom(value(NewRoom.decide(request, ROOM, owner, Instant.EPOCH))))
                .room();
    }

    private static <T> T value(Outcome<T> outcome) {
        return ((Outcome.Done<T>) outcome).value();
    }
}
