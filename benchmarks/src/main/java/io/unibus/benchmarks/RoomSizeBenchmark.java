package io.unibus.benchmarks;

import io.nats.client.Connection;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.InviteRequest;
import io.unibus.protocol.RekeyRequest;
import io.unibus.protocol.RemoveMemberRequest;
import io.unibus.protocol.RoomId;
import io.unibus.store.Store;
import io.unibus.store.jetstream.JetStreamStore;
import io.unibus.store.jetstream.JetStreamStoreOptions;
import io.unibus.store.kv.Servers;
import io.unibus.store.records.Bucket;
import io.unibus.store.sqlite.SqliteStore;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * Measures how the cost of operations depends on the size of a room, through {@link Store} in this process: in SQLite,
 * and in the replicated buckets on three servers that it starts. Links are signed before the measurement begins.
 */
final class RoomSizeBenchmark {
    private static final int REPLICAS = 3;
    private static final Duration OPERATION_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration MAX_STALENESS = Duration.ofSeconds(2);

    private static final List<Integer> SIZES = List.of(10, 100, 1_000, 5_000);
    /** The number of calls of each operation in a round. */
    private static final int CALLS = 20;
    /** The number of invitations that are made one after the other. */
    private static final int FILLED = 1_000;

    private final BenchmarkRun run;
    private int nextEndpoint;

    /** A measurement of a room of one size in one store; times in milliseconds. */
    private enum Figure {
        INVITATION("invitation", MeasureUnit.MILLIS),
        REMOVAL("removal", MeasureUnit.MILLIS),
        REKEY("rekey of all", MeasureUnit.MILLIS),
        READ("findRoom", MeasureUnit.MILLIS),
        ROOMS_OF("roomsOf", MeasureUnit.MILLIS),
        BYTES("record", MeasureUnit.BYTES);

        private final String text;
        private final MeasureUnit unit;

        Figure(String text, MeasureUnit unit) {
            this.text = text;
            this.unit = unit;
        }
    }

    /** A store with its specific functions. */
    private record Subject(String name, Store store, ProjectionWait projections, RecordSize recordSize) {}

    /** Waits until the store has finished its background work. */
    private interface ProjectionWait {
        void await() throws Exception;
    }

    /** Returns the number of bytes of a room's record; NaN where there is none. */
    private interface RecordSize {
        double of(RoomId room) throws Exception;
    }

    RoomSizeBenchmark(BenchmarkRun run) {
        this.run = run;
    }

    void run() throws Exception {
        try (SqliteStore store = SqliteStore.open(run.scratch().path().resolve("rooms.db"), OPERATION_TIMEOUT)) {
            measure(new Subject("SQLite", store, () -> {}, room -> Double.NaN));
        }
        Servers servers = Servers.cluster(run.scratch().child("servers"), REPLICAS);
        try {
            servers.createBuckets(REPLICAS);
            Connection connection = servers.connect(0);
            JetStreamStoreOptions options = JetStreamStoreOptions.of("n0", OPERATION_TIMEOUT, MAX_STALENESS);
            try (EntryCounter entries = new EntryCounter(connection);
                    JetStreamStore store = JetStreamStore.open(() -> connection, options)) {
                measure(new Subject("buckets", store, entries::awaitQuiet, room -> recordBytes(connection, room)));
            }
        } finally {
            UninterruptedStep.run(servers::close);
        }
    }

    private static double recordBytes(Connection connection, RoomId room) throws Exception {
        return Objects.requireNonNull(Objects.requireNonNull(
                                connection.keyValue(Bucket.ROOMS.bucketName()).get("room." + room))
                        .getValue())
                .length;
    }

    private void measure(Subject subject) throws Exception {
        warmUp(subject);
        run.eachRound(subject.name(), round -> {
            for (int size : SIZES) {
                if (size > run.options().memberships()) {
                    break;
                }
                measureRoom(subject, newRoom(), size, CALLS).forEach((figure, value) -> {
                    if (!value.isNaN()) {
                        run.report().add(subject.name() + ", " + size + ": " + figure.text, figure.unit, value);
                    }
                });
            }
            fillOneByOne(subject, newRoom());
        });
    }

    /** Runs all operations once, so that the first size is not measured on newly loaded code. */
    private void warmUp(Subject subject) throws Exception {
        measureRoom(subject, newRoom(), 100, 100);
    }

    /** Measures a room. Invites, removes and rekeys in turn, so that the room has its original size after each turn. */
    private Map<Figure, Double> measureRoom(Subject subject, SignedRoom signed, int size, int turns) throws Exception {
        RoomOperations operations = new RoomOperations(subject.store());
        RoomId room = signed.id();
        List<Endpoint> joining = newEndpoints(size - 1);
        Endpoint last = size == 1 ? signed.owner() : joining.get(size - 2);
        operations.fill(signed, joining);
        subject.projections().await();
        Map<Figure, Double> figures = new LinkedHashMap<>();
        OperationTimes invitations = new OperationTimes();
        OperationTimes removals = new OperationTimes();
        OperationTimes rekeys = new OperationTimes();
        OperationTimes reads = new OperationTimes();
        OperationTimes listings = new OperationTimes();
        for (int turn = 0; turn < turns; turn++) {
            Endpoint guest = newEndpoints(1).get(0);
            InviteRequest invitation = signed.invitation(guest);
            RemoveMemberRequest removal = signed.removal(guest);
            RekeyRequest rekey = signed.rekey();
            invitations.time(() -> operations.invite(room, invitation));
            removals.time(() -> operations.remove(room, guest, removal));
            rekeys.time(() -> operations.rekey(room, rekey));
            reads.time(() -> operations.read(room));
            listings.time(() -> operations.readRoomsOf(last));
        }
        figures.put(Figure.INVITATION, invitations.p50());
        figures.put(Figure.REMOVAL, removals.p50());
        figures.put(Figure.REKEY, rekeys.p50());
        figures.put(Figure.READ, reads.p50());
        figures.put(Figure.ROOMS_OF, listings.p50());
        figures.put(Figure.BYTES, subject.recordSize().of(room));
        subject.projections().await();
        return figures;
    }

    private void fillOneByOne(Subject subject, SignedRoom room) throws Exception {
        RoomOperations operations = new RoomOperations(subject.store());
        operations.create(room);
        List<InviteRequest> invitations =
                newEndpoints(FILLED).stream().map(room::invitation).toList();
        long begin = System.nanoTime();
        invitations.forEach(invitation -> operations.invite(room.id(), invitation));
        double seconds = (System.nanoTime() - begin) / 1e9;
        run.report().add(subject.name() + ", " + FILLED + " invitations into one room", MeasureUnit.SECONDS, seconds);
        subject.projections().await();
    }

    /** Returns a room with a new owner, which does not exist in the store yet. */
    private SignedRoom newRoom() {
        int owner = nextEndpoint++;
        return SignedRoom.of(SampleRooms.identity(owner), owner);
    }

    /** Returns endpoints that are not in any room yet. */
    private List<Endpoint> newEndpoints(int number) {
        int first = nextEndpoint;
        nextEndpoint += number;
        return IntStream.range(first, nextEndpoint)
                .mapToObj(SampleRooms::endpoint)
                .toList();
    }
}
