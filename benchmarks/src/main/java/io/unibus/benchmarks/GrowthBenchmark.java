package io.unibus.benchmarks;

import io.nats.client.Connection;
import io.unibus.store.snapshot.ProgressListener;
import io.unibus.store.snapshot.SnapshotSource;
import io.unibus.store.sqlite.SqliteSnapshotTarget;
import io.unibus.store.transfer.KvSnapshotTarget;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Measures how start, memory and latency of a node depend on the number of memberships in its store, which grows
 * by factors of ten. The baseline is the smallest store.
 */
final class GrowthBenchmark {
    private static final int SMALLEST = 1_000;
    private static final int FACTOR = 10;
    private static final int READS = 2_000;
    private static final int WRITES = 50;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    /** Is a member of the first rooms, as many as a room has members. */
    private static final String CALLER =
            SyntheticControlPlane.endpoint(SyntheticControlPlane.MEMBERS - 1).nkey();

    private final BenchmarkRun run;
    private final Deployment store;

    private enum Deployment {
        SQLITE("SQLite"),
        KV("KV, one node"),
        CLUSTER("three nodes");

        private final String text;

        Deployment(String text) {
            this.text = text;
        }
    }

    private GrowthBenchmark(BenchmarkRun run, Deployment store) {
        this.run = run;
        this.store = store;
    }

    static void run(BenchmarkRun run) throws Exception {
        for (Deployment store : Deployment.values()) {
            new GrowthBenchmark(run, store).measure();
        }
    }

    private void measure() throws Exception {
        Map<Integer, Path> directories = new LinkedHashMap<>();
        for (int size = SMALLEST; size <= run.options().memberships(); size *= FACTOR) {
            run.say(String.format(Locale.ROOT, "%s: writes %,d memberships", store.text, size));
            Path directory = run.scratch().child(store + "-" + size);
            fill(directory, SyntheticControlPlane.ofMemberships(size));
            directories.put(size, directory);
        }
        run.eachLongRound(store.text, round -> {
            Map<Figure, Double> smallest = new LinkedHashMap<>();
            for (Map.Entry<Integer, Path> each : directories.entrySet()) {
                Map<Figure, Double> figures = measure(each.getValue());
                figures.forEach((figure, value) -> add(each.getKey(), figure, value, smallest));
                smallest.putAll(smallest.isEmpty() ? figures : Map.of());
            }
        });
    }

    private enum Figure {
        START("start", MeasureUnit.MILLIS),
        FIRST_ANSWER("first read after the start", MeasureUnit.MILLIS),
        READ("read", MeasureUnit.MILLIS),
        WRITE("POST /rooms", MeasureUnit.MILLIS),
        HEAP("live heap", MeasureUnit.MEBIBYTES),
        JAVA("resident memory, Java", MeasureUnit.MEBIBYTES),
        NATS("resident memory, nats-server", MeasureUnit.MEBIBYTES);

        private final String text;
        private final MeasureUnit unit;

        Figure(String text, MeasureUnit unit) {
            this.text = text;
            this.unit = unit;
        }
    }

    private void add(int size, Figure figure, double value, Map<Figure, Double> smallest) {
        String what = String.format(Locale.ROOT, "%s, %,d: %s", store.text, size, figure.text);
        Double baseline = smallest.get(figure);
        if (baseline == null) {
            run.report().add(what, figure.unit, value);
        } else {
            run.report().compare(what, figure.unit, value, String.format(Locale.ROOT, "%,d", SMALLEST), baseline);
        }
    }

    private RunningBus start(Path directory) throws Exception {
        return switch (store) {
            case SQLITE -> NodeUnderTest.start(run.root(), directory);
            case KV -> NodeUnderTest.start(run.root(), directory, "--store", "kv");
            case CLUSTER -> ClusterUnderTest.start(run.root(), directory);
        };
    }

    private void fill(Path directory, SyntheticControlPlane source) throws Exception {
        boolean isKv = store != Deployment.SQLITE;
        if (!isKv) {
            start(directory).close(); // creates the data directory
        }
        Path database = isKv ? directory.resolve("source.db") : directory.resolve("data/unibus.db");
        try (SqliteSnapshotTarget target = SqliteSnapshotTarget.open(database, TIMEOUT)) {
            target.importFrom(source, ProgressListener.NONE);
            if (isKv) {
                fillBuckets(directory, target);
            }
        }
    }

    private void fillBuckets(Path directory, SqliteSnapshotTarget source) throws Exception {
        try (RunningBus node = start(directory)) {
            Connection connection = node.connectToBuckets();
            try (KvSnapshotTarget target = KvSnapshotTarget.open(() -> connection, TIMEOUT);
                    SnapshotSource snapshot = source.snapshot()) {
                target.importFrom(snapshot, ProgressListener.NONE);
            } finally {
                UninterruptedStep.run(connection::close);
            }
        }
    }

    private Map<Figure, Double> measure(Path directory) throws Exception {
        Map<Figure, Double> figures = new LinkedHashMap<>();
        try (RunningBus node = start(directory);
                HttpCaller caller = new HttpCaller(node.url(), CALLER)) {
            figures.put(Figure.START, node.millisUntilReady());
            OperationTimes times = new OperationTimes();
            times.time(() -> caller.get(room(0)));
            figures.put(Figure.FIRST_ANSWER, times.p50());
            times.clear();
            for (int i = 0; i < READS; i++) {
                String room = room(i);
                times.time(() -> caller.get(room));
            }
            figures.put(Figure.READ, times.p50());
            times.clear();
            for (int i = 0; i < WRITES; i++) {
                times.time(() -> caller.post("/rooms", "{\"policy\":{\"encrypted\":false}}"));
            }
            figures.put(Figure.WRITE, times.p50());
            NodeMemory memory = new NodeMemory(node.data());
            Map<String, Double> resident = memory.residentMemory();
            figures.put(Figure.HEAP, memory.liveHeap());
            figures.put(Figure.JAVA, resident.getOrDefault("Java", Double.NaN));
            figures.put(Figure.NATS, resident.getOrDefault("nats-server", Double.NaN));
        }
        return figures;
    }

    private static String room(int number) {
        return "/rooms/" + SyntheticControlPlane.id(number % SyntheticControlPlane.MEMBERS);
    }
}
