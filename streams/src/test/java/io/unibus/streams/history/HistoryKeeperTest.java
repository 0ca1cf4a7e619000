package io.unibus.streams.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.protocol.CreateRoomRequest;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.store.MemoryStore;
import io.unibus.store.NewRoom;
import io.unibus.store.Outcome;
import io.unibus.store.Rejection;
import io.unibus.store.RoomChange;
import io.unibus.store.RoomState;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.streams.history.stream.HistoryRange;
import io.unibus.streams.keeper.KeeperServices;
import io.unibus.streams.keeper.NodeClock;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class HistoryKeeperTest {
    private static final Endpoint ALICE = Endpoint.ofPublicKey(new byte[32]);
    private static final HistoryPolicy MEBIBYTE = new HistoryPolicy(Duration.ofHours(1), 1L << 20);

    private final MemoryStore store = new MemoryStore();
    private final FakeHistoryStreams streams = new FakeHistoryStreams();
    private final AtomicInteger replicas = new AtomicInteger(3);
    private volatile boolean leads = true;
    private final KeeperServices keepers = new KeeperServices(Duration.ofMillis(10), System::nanoTime);
    private final AtomicLong nanos = new AtomicLong();
    private final FirstPositions positions = new FirstPositions(Instant.EPOCH.plusSeconds(1), nanos::get);
    private final HistoryExpiry expiry =
            new HistoryExpiry(store, streams, new NodeClock(InstantSource.system(), nanos::get, false), nanos::get);
    private final HistoryKeeper keeper =
            new HistoryKeeper(store, streams, replicas::get, () -> leads, () -> {}, keepers, positions, expiry);

    @AfterEach
    void end() {
        keeper.close();
    }

    private Room room(String id, HistoryPolicy history) {
        CreateRoomRequest request = new CreateRoomRequest(
                Optional.of(new RoomId(id)), Optional.empty(), new RoomPolicy(false).withHistory(history), Map.of());
        NewRoom created = value(NewRoom.decide(request, new RoomId(id), ALICE, Instant.EPOCH));
        return value(store.createRoom(created)).room();
    }

    private static <T> T value(Outcome<T> outcome) {
        return ((Outcome.Done<T>) outcome).value();
    }

    private static void await(BooleanSupplier condition) {
        Polling.everyMillis(5).await("a condition", condition::getAsBoolean);
    }

    @Test
    void streamOfANewRoomIsCreatedAtOnce() {
        keeper.created(room("a", MEBIBYTE), MEBIBYTE, HangLimit.DURATION);
        assertThat(streams.replicas(HangLimit.DURATION)).isEqualTo(Map.of("ROOM_a", 3));
    }

    @Test
    void missingServersLeaveFewerReplicasButAMajority() {
        streams.servers = 2;
        keeper.created(room("a", MEBIBYTE), MEBIBYTE, HangLimit.DURATION);
        assertThat(streams.replicas(HangLimit.DURATION)).isEqualTo(Map.of("ROOM_a", 2));
        streams.servers = 1;
        keeper.created(room("b", MEBIBYTE), MEBIBYTE, HangLimit.DURATION);
        assertThat(streams.asked()).containsSequence(3, 2, 3, 2).doesNotContain(1);
        assertThat(streams.replicas(HangLimit.DURATION)).containsOnlyKeys("ROOM_a");
    }

    @Test
    void resizeThatACrashHasInterruptedAfterItsCommitIsCompleted() {
        Room created = room("a", MEBIBYTE);
        keeper.created(created, MEBIBYTE, HangLimit.DURATION);
        Room rekeyed = new Room(
                created.roomId(),
                created.subject(),
                Epoch.FIRST.next(),
                created.policy(),
                ALICE,
                false,
                Instant.EPOCH,
                Instant.EPOCH);
        store.commit(new RoomChange(
                        store.findRoom(created.roomId()).orElseThrow(),
                        rekeyed,
                        Set.of(),
                        new TreeSet<>(),
                        new TreeMap<>(),
                        Optional.empty())
                .withLimits(new HistoryPolicy(Duration.ofHours(2), 2L << 20)));
        streams.behindRooms.add(created.roomId());

        keeper.start();

        await(streams.behindRooms::isEmpty);
    }

    @Test
    void failedCreationOfAStreamIsRetried() {
        streams.silent = true;
        keeper.created(room("a", MEBIBYTE), MEBIBYTE, HangLimit.DURATION);
        keeper.start();
        streams.silent = false;
        await(() -> streams.replicas(HangLimit.DURATION).equals(Map.of("ROOM_a", 3)));
    }

    @Test
    void lateStreamBeginsAtOneAndALostOneAboveAllPositions() {
        long afterLoss = HistoryRange.firstAfterLoss();
        streams.silent = true;
        keeper.created(room("a", MEBIBYTE), MEBIBYTE, HangLimit.DURATION);
        streams.silent = false;
        keeper.start();
        await(() -> streams.names(HangLimit.DURATION).contains("ROOM_a"));
        assertThat(streams.createdAt).isEqualTo(1);

        streams.delete("ROOM_a", HangLimit.DURATION);

        await(() -> streams.names(HangLimit.DURATION).contains("ROOM_a"));
        assertThat(streams.createdAt).isGreaterThanOrEqualTo(afterLoss);
    }

    @Test
    void otherNodesLeaveANewRoomToItsCreatorForAWhile() {
        FirstPositions other = new FirstPositions(Instant.EPOCH, nanos::get);
        Room late = room("a", MEBIBYTE);
        Room lost = room("b", MEBIBYTE);
        other.exists(lost.roomId());

        assertThat(other.ofMissing(lost).orElseThrow()).isGreaterThan(1);
        assertThat(other.ofMissing(late)).isEmpty();
        nanos.addAndGet(FirstPositions.CREATORS_TURN.toNanos());
        assertThat(other.ofMissing(late).orElseThrow()).isGreaterThan(1);
    }

    @Test
    void creatorAssumesALossOnceTheRoomIsOld() {
        Room room = room("a", MEBIBYTE);
        positions.creating(room.roomId());
        nanos.addAndGet(FirstPositions.YOUTH.toNanos());

        assertThat(positions.ofMissing(room).orElseThrow()).isGreaterThan(1);
    }

    @Test
    void replicasAreRaisedByTheNodeThatLeads() {
        replicas.set(1);
        keeper.created(room("a", MEBIBYTE), MEBIBYTE, HangLimit.DURATION);
        leads = false;
        replicas.set(3);
        room("b", MEBIBYTE);
        keeper.start();
        await(() -> streams.replicas(HangLimit.DURATION).containsKey("ROOM_b"));
        assertThat(streams.replicas(HangLimit.DURATION)).isEqualTo(Map.of("ROOM_a", 1, "ROOM_b", 3));
        leads = true;
        await(() -> streams.replicas(HangLimit.DURATION).equals(Map.of("ROOM_a", 3, "ROOM_b", 3)));
    }

    @Test
    void aStreamThatCannotBeCreatedDoesNotKeepTheOthersBack() {
        replicas.set(1);
        keeper.created(room("a", MEBIBYTE), MEBIBYTE, HangLimit.DURATION);
        streams.tooLarge = Set.of("ROOM_b");
        room("b", MEBIBYTE);
        replicas.set(3);
        keeper.start();
        await(() -> streams.replicas(HangLimit.DURATION).equals(Map.of("ROOM_a", 3)));
    }

    @Test
    void streamsAreConvertedEachOnItsOwn() {
        for (String id : List.of("a", "b", "c")) {
            keeper.created(room(id, MEBIBYTE), MEBIBYTE, HangLimit.DURATION);
            streams.direct.add("ROOM_" + id);
        }
        streams.tooLarge = Set.of("ROOM_b");

        keeper.start();

        await(() -> streams.direct.equals(Set.of("ROOM_b")));
    }

    @Test
    void streamsOfUnknownRoomsStay() {
        keeper.created(room("a", MEBIBYTE), MEBIBYTE, HangLimit.DURATION);
        FakeHistoryStreams same = streams;
        HistoryKeeper other =
                new HistoryKeeper(new MemoryStore(), same, () -> 1, () -> true, () -> {}, keepers, positions, expiry);
        other.start();
        other.close();
        assertThat(same.replicas(HangLimit.DURATION)).containsOnlyKeys("ROOM_a");
    }

    @Test
    void streamOfADeletedRoomIsDeleted() {
        keeper.created(room("a", MEBIBYTE), MEBIBYTE, HangLimit.DURATION);
        keeper.created(room("b", MEBIBYTE), MEBIBYTE, HangLimit.DURATION);
        for (String id : List.of("a", "b")) {
            RoomState state = store.findRoom(new RoomId(id)).orElseThrow();
            assertThat(store.deleteRoom(state, Instant.EPOCH)).isTrue();
            keeper.deleted();
            await(() -> !streams.names(HangLimit.DURATION).contains("ROOM_" + id));
        }
    }

    @Test
    void leftoverStreamOfADeletedRoomIsDeleted() {
        room("a", MEBIBYTE);
        assertThat(store.deleteRoom(store.findRoom(new RoomId("a")).orElseThrow(), Instant.EPOCH))
                .isTrue();
        streams.create(new RoomId("a"), MEBIBYTE, 1, 3, HangLimit.DURATION);
        streams.create(new RoomId("unknown"), MEBIBYTE, 1, 3, HangLimit.DURATION);
        keeper.start();
        await(() -> streams.names(HangLimit.DURATION).equals(Set.of("ROOM_unknown")));
    }

    private Outcome<Room> create(HistoryBudget budget, String id, HistoryPolicy history) {
        return budget.createWithin(
                RoomPolicy.DEFAULT.withHistory(history), HangLimit.DURATION, () -> Outcome.done(room(id, history)));
    }

    @Test
    void historiesBeyondTheBudgetAreRefused() {
        HistoryBudget budget = new HistoryBudget(store, () -> 1, () -> 3L << 20);
        HistoryPolicy two = new HistoryPolicy(Duration.ofHours(1), 2L << 20);
        assertThat(create(budget, "a", two)).isInstanceOf(Outcome.Done.class);
        assertThat(create(budget, "b", two))
                .isEqualTo(Outcome.refused(new Rejection.HistoryFull(2L << 20, 2L << 20, 3L << 20)));
        assertThat(create(new HistoryBudget(store, () -> 3, () -> 31L << 20), "b", MEBIBYTE))
                .isEqualTo(Outcome.refused(new Rejection.HistoryFull(16L << 20, 16L << 20, 31L << 20)));
        assertThat(create(budget, "b", MEBIBYTE)).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void creationWaitsForTheOneThatMayUseUpTheBudget() {
        HistoryBudget budget = new HistoryBudget(store, () -> 1, () -> 1L << 20);
        Supplier<Outcome<Room>> second = () -> budget.createWithin(
                RoomPolicy.DEFAULT.withHistory(MEBIBYTE),
                Duration.ofMillis(1),
                () -> Outcome.done(room("b", MEBIBYTE)));

        Outcome<Room> first = budget.createWithin(RoomPolicy.DEFAULT.withHistory(MEBIBYTE), HangLimit.DURATION, () -> {
            assertThatThrownBy(CompletableFuture.supplyAsync(second)::join)
                    .hasCauseInstanceOf(StoreUnavailableException.class);
            return Outcome.done(room("a", MEBIBYTE));
        });

        assertThat(first).isInstanceOf(Outcome.Done.class);
        assertThat(second.get()).isInstanceOf(Outcome.Refused.class);
    }
}
