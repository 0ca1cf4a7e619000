package io.unibus.streams.history.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.impl.Headers;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.store.MemoryStore;
import io.unibus.store.kv.Deadline;
import io.unibus.streams.history.BadDiskServer;
import io.unibus.streams.history.ToldDamage;
import io.unibus.streams.history.stream.HistoryRange;
import io.unibus.streams.history.stream.HistoryReader;
import io.unibus.streams.history.stream.JetStreamHistory;
import io.unibus.streams.history.stream.RecordPage;
import io.unibus.streams.history.stream.RecordVisibility;
import io.unibus.streams.jetstream.StreamRecord;
import io.unibus.streams.jetstream.StreamUnavailableException;
import io.unibus.streams.keeper.KeeperServices;
import io.unibus.streams.keeper.NodeClock;
import io.unibus.testsupport.HangLimit;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntToLongFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads shared histories after damage. Each has a shard, in which its first marker and five messages have the sequences 1 to 6. */
final class DamagedShardIT {
    private static final HistoryPolicy POLICY = new HistoryPolicy(Duration.ofHours(1), 1L << 20);
    private static final SharedRoom HOLES = new SharedRoom(new RoomId("holes"), 0);
    private static final SharedRoom CUT = new SharedRoom(new RoomId("cut"), 1);
    private static final SharedRoom BAD_HEAD = new SharedRoom(new RoomId("head"), 2);
    private static final SharedRoom GONE = new SharedRoom(new RoomId("gone"), 3);
    private static final SharedRoom PURGED = new SharedRoom(new RoomId("purged"), 4);
    private static final ToldDamage DAMAGE = new ToldDamage();

    private static BadDiskServer server;
    private static ShardStreams streams;
    private static SharedHistories histories;

    @BeforeAll
    static void damage(@TempDir Path directory) throws Exception {
        server = new BadDiskServer(directory);
        server.start();
        streams = new ShardStreams(server, System::nanoTime);
        histories = new SharedHistories(
                new MemoryStore(),
                new SharedBus(server, onLogin -> {}, SharedSubjects.ofNode("a")),
                DAMAGE,
                () -> 1,
                () -> 1L << 30,
                stored -> Set.of(),
                new KeeperServices(KeeperServices.DEFAULT_PERIOD, System::nanoTime),
                System::nanoTime,
                new NodeClock(InstantSource.system(), System::nanoTime, false));
        for (SharedRoom room : Set.of(HOLES, CUT, BAD_HEAD, GONE, PURGED)) {
            histories.created(room, HangLimit.DURATION);
            for (int i = 0; i < 5; i++) {
                append(room);
            }
        }
        server.stop();
        server.flip(HOLES.stream(), 2);
        server.flip(HOLES.stream(), 4);
        server.cut(CUT.stream(), 5);
        server.flip(BAD_HEAD.stream(), 6);
        server.cut(GONE.stream(), 1);
        server.start();
    }

    @AfterAll
    static void stop() throws InterruptedException {
        histories.close();
        server.stop();
    }

    private static long append(SharedRoom room) {
        Deadline deadline = Deadline.in(HangLimit.DURATION, System::nanoTime);
        RecordMark head = streams.head(room, deadline).orElseThrow();
        ShardWrite write = new ShardWrite(room, head);
        long now = InstantSource.system().millis();
        write.addMessage(
                PeerMessage.of(new Headers(), new byte[8]), UUID.randomUUID(), head.position() + 1, now, false);
        return streams.append(write, deadline).orElseThrow().position();
    }

    private static RecordPage read(SharedRoom room) {
        HistoryReader reader =
                new HistoryReader(new JetStreamHistory(server, System::nanoTime), System::nanoTime, HangLimit.DURATION);
        return histories.read(
                room,
                POLICY,
                HangLimit.DURATION,
                messages -> reader.read(messages, 0, 100, any -> RecordVisibility.Verdict.SHOWN));
    }

    @Test
    void holesAreLossesAlsoAtTheBeginning() {
        RecordPage page = read(HOLES);

        assertThat(page.records()).extracting(StreamRecord::sequence).containsExactly(2L, 4L, 5L);
        assertThat(page.lost()).containsExactly(new HistoryRange(1, 1), new HistoryRange(3, 3));
        assertThat(DAMAGE.suspected).contains(HOLES.stream());
        Optional<HistoryExtent> extent = new SharedReader(
                        streams,
                        System::nanoTime,
                        shard -> InstantSource.system().millis())
                .extent(HOLES, POLICY, Deadline.in(HangLimit.DURATION, System::nanoTime));
        assertThat(extent.flatMap(HistoryExtent::firstKept).map(RecordMark::sequence))
                .as("a purge spares what another replica may have")
                .contains(1L);
    }

    /** The reader asks its clock after it has found the oldest record, and before it looks for the first live one. */
    @Test
    void purgeDuringTheSearchIsNoHole() {
        Deadline deadline = Deadline.in(HangLimit.DURATION, System::nanoTime);
        IntToLongFunction purgingClock = shard -> {
            streams.purge(PURGED, 4, deadline);
            return InstantSource.system().millis();
        };

        Optional<HistoryExtent> extent =
                new SharedReader(streams, System::nanoTime, purgingClock).extent(PURGED, POLICY, deadline);

        assertThat(extent.map(HistoryExtent::range)).contains(new HistoryRange(3, 5));
    }

    @Test
    void positionsOfALostEndAreNotUsedAgain() {
        DAMAGE.lose(CUT.stream(), 5, 6);

        assertThat(read(CUT).lost()).containsExactly(new HistoryRange(4, 5));
        assertThat(append(CUT)).isEqualTo(6);
        assertThat(read(CUT).records()).extracting(StreamRecord::sequence).containsExactly(1L, 2L, 3L, 6L);
    }

    @Test
    void roomGoesOnAfterItsUnreadableHead() {
        assertThatThrownBy(() -> read(BAD_HEAD))
                .isInstanceOf(StreamUnavailableException.class)
                .hasMessageContaining("has gone back");
        assertThat(DAMAGE.suspected).contains(BAD_HEAD.stream());
        DAMAGE.lose(BAD_HEAD.stream(), 6, 6);

        assertThat(read(BAD_HEAD).lost()).containsExactly(new HistoryRange(5, 5));
        assertThat(append(BAD_HEAD)).isEqualTo(6);
        assertThat(read(BAD_HEAD).records()).extracting(StreamRecord::sequence).containsExactly(1L, 2L, 3L, 4L, 6L);
    }

    @Test
    void historyWithoutAnyRecordLeftTellsOfItsLoss() {
        DAMAGE.lose(GONE.stream(), 1, 6);

        RecordPage page = read(GONE);
        long last = page.range().last();
        assertThat(page.lost()).containsExactly(new HistoryRange(last - 5, last));
        assertThat(append(GONE)).isGreaterThan(5);
    }
}
