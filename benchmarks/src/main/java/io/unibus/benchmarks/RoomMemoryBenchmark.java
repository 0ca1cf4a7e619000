package io.unibus.benchmarks;

import io.nats.client.Connection;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import io.unibus.store.jetstream.JetStreamStore;
import io.unibus.store.jetstream.JetStreamStoreOptions;
import io.unibus.store.kv.DamagedReplicas;
import io.unibus.store.kv.Servers;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * Measures the memory that the replicated store uses for its view of rooms: the heap in use after garbage collection
 * with the rooms, minus that without any. A separate store fills the buckets first and is closed.
 */
final class RoomMemoryBenchmark {
    private static final int REPLICAS = 3;
    private static final Duration OPERATION_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration MAX_STALENESS = Duration.ofSeconds(2);
    private static final Duration REPAIR_INTERVAL = Duration.ofSeconds(2);
    private static final Duration REPAIR_GRACE = Duration.ofMinutes(10);
    /**
     * The time without a new minimum after which the heap counts as steady. The first reconciliation is over by then.
     */
    private static final int STEADY_SECONDS = 15;
    /** The maximum number of pending projections of memberships, below the number that a store remembers. */
    private static final int MAX_PENDING = 40_000;

    private final BenchmarkRun run;

    /** Rooms of one size, each with its own members or all with the same. */
    private record Population(int rooms, int members, boolean shared) {
        String name() {
            return String.format(
                    Locale.ROOT,
                    "%,d rooms of %,d, each endpoint in %s",
                    rooms,
                    members,
                    shared ? "all rooms" : "one room");
        }

        List<Endpoint> membersOf(int room) {
            int first = shared ? 0 : room * members;
            return IntStream.range(first, first + members)
                    .mapToObj(SampleRooms::endpoint)
                    .toList();
        }
    }

    RoomMemoryBenchmark(BenchmarkRun run) {
        this.run = run;
    }

    void run() throws Exception {
        int memberships = run.options().memberships();
        int largeRooms = Math.max(1, memberships / 5_000);
        for (Population population : List.of(
                new Population(largeRooms, 5_000, false),
                new Population(largeRooms, 5_000, true),
                new Population(memberships / 50, 10, false))) {
            run.say(population.name());
            double bytes = bytes(population);
            run.report().add(population.name() + ": heap", MeasureUnit.MEBIBYTES, bytes / (1 << 20));
            run.report()
                    .add(
                            population.name() + ": a member",
                            MeasureUnit.BYTES,
                            bytes / population.rooms() / population.members());
        }
    }

    private double bytes(Population population) throws Exception {
        try (ScratchDirectory scratch = ScratchDirectory.create(run.scratch().path())) {
            Servers servers = Servers.cluster(scratch.path(), REPLICAS);
            try {
                servers.createBuckets(REPLICAS);
                Connection connection = servers.connect(0);
                double without = heapWithStore(connection, 0);
                fill(connection, population);
                return heapWithStore(connection, population.rooms()) - without;
            } finally {
                UninterruptedStep.run(servers::close);
            }
        }
    }

    private static void fill(Connection connection, Population population) throws Exception {
        try (EntryCounter entries = new EntryCounter(connection);
                JetStreamStore store = JetStreamStore.open(
                        () -> connection, JetStreamStoreOptions.of("n0", OPERATION_TIMEOUT, MAX_STALENESS))) {
            RoomOperations operations = new RoomOperations(store);
            int pending = 0;
            for (int room = 0; room < population.rooms(); room++) {
                pending += population.members();
                if (pending > MAX_PENDING) {
                    var unused = entries.awaitQuiet();
                    pending = population.members();
                }
                operations.fill(id(room), population.membersOf(room));
            }
            var unused = entries.awaitQuiet();
        }
    }

    /** Returns the bytes of heap in use while a store with these rooms is open, once the number is steady. */
    private static double heapWithStore(Connection connection, int rooms) throws InterruptedException {
        JetStreamStoreOptions options = new JetStreamStoreOptions(
                "n1",
                OPERATION_TIMEOUT,
                MAX_STALENESS,
                REPAIR_INTERVAL,
                REPAIR_GRACE,
                System::nanoTime,
                new SecureRandom(),
                DamagedReplicas.NONE);
        try (JetStreamStore store = JetStreamStore.open(() -> connection, options)) {
            for (int room = 0; room < rooms; room++) {
                var unused = store.findRoom(id(room)).orElseThrow();
            }
            long least = Long.MAX_VALUE;
            for (int seconds = 0; seconds < STEADY_SECONDS; seconds++) {
                Thread.sleep(1_000);
                long used = usedHeap();
                if (used < least - least / 100) {
                    seconds = 0;
                }
                least = Math.min(least, used);
            }
            return least;
        }
    }

    private static long usedHeap() {
        Runtime runtime = Runtime.getRuntime();
        System.gc();
        return runtime.totalMemory() - runtime.freeMemory();
    }

    private static RoomId id(int room) {
        return new RoomId("room-" + room);
    }
}
