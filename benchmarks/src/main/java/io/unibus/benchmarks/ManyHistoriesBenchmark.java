package io.unibus.benchmarks;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Measures nodes with default flags and a room for each task: creation, appends, idle cost, recovery and cold reads. It fails if a
 * message is not at its position after a kill, or after a cluster's export and import.
 */
final class ManyHistoriesBenchmark {
    static final int LEAST_ROOMS = 400;

    /** The room whose appends are the baseline. As the first, it has a stream of its own. */
    private static final int OWN = 0;

    private static final int SHARED = 100;

    /** The first of the rooms that get {@link #READ} messages in a row, and of those that get them between all others. */
    private static final int COMPACT = 110;

    private static final int SPREAD = 120;
    private static final int ROOMS_READ = 3;
    private static final int READ = 100;

    /** The first of the rooms in which receipts are awaited after a kill. They are enough to reach all shared streams. */
    private static final int PROBED = 200;

    private static final int EARLY = 200;
    private static final int TIMED = 50;
    private static final int MESSAGES = 5;
    private static final int SMALLEST_MESSAGE = 1 << 10;
    private static final int LARGEST_MESSAGE = 8 << 10;

    /** The size of all messages, which fills three blocks of 8 MB in each of 16 shared streams. */
    private static final int VOLUME = 16 * 3 * 8_000_000;

    private final BenchmarkRun run;
    private final String setup;
    private final int count;
    private final HistoryRooms rooms;

    private ManyHistoriesBenchmark(BenchmarkRun run, String setup) {
        this.run = run;
        this.setup = setup;
        this.count = run.options().rooms();
        int size = Math.max(SMALLEST_MESSAGE, Math.min(LARGEST_MESSAGE, VOLUME / MESSAGES / count));
        this.rooms = new HistoryRooms(count, room -> room < EARLY ? SMALLEST_MESSAGE : size);
    }

    static void run(BenchmarkRun run) throws Exception {
        new ManyHistoriesBenchmark(run, "one node").measureNode();
        new ManyHistoriesBenchmark(run, "three nodes").measureCluster();
    }

    private void measureNode() throws Exception {
        try (ScratchDirectory directory = ScratchDirectory.create(run.scratch().path())) {
            try (NodeUnderTest node = NodeUnderTest.start(run.root(), directory.path())) {
                fill(node, List.of(node.data()));
                node.kill();
            }
            long begin = System.nanoTime();
            try (NodeUnderTest node = NodeUnderTest.start(run.root(), directory.path())) {
                awaitReceipts(node, "kill -9 and a start", begin);
                measureReads(node.url());
                verify(node.url(), "kill -9");
            }
        }
    }

    private void measureCluster() throws Exception {
        String snapshot = run.scratch().path().resolve("snapshot.unibus").toString();
        try (ScratchDirectory directory = ScratchDirectory.create(run.scratch().path())) {
            try (ClusterUnderTest cluster = ClusterUnderTest.start(run.root(), directory.path())) {
                fill(cluster, List.of(cluster.data(1), cluster.data(2), cluster.data(3)));
                long begin = System.nanoTime();
                cluster.kill(3);
                awaitReceipts(cluster, "kill -9 of a node", begin);
                verify(cluster.url(2), "kill -9 of a node");
                cluster.kill(1);
                cluster.kill(2);
            }
            long begin = System.nanoTime();
            try (ClusterUnderTest cluster = ClusterUnderTest.start(run.root(), directory.path())) {
                awaitReceipts(cluster, "a start of all", begin);
                measureReads(cluster.url());
                transfer(cluster, "export", snapshot);
            }
        }
        try (ClusterUnderTest cluster =
                ClusterUnderTest.start(run.root(), run.scratch().child("restored"))) {
            transfer(cluster, "import", snapshot);
            appendToProbed(cluster);
            verify(cluster.url(2), "export and import");
        }
    }

    private void fill(RunningBus nodes, List<Path> dataDirectories) throws Exception {
        Duration idleTime = Duration.ofSeconds(5L * run.options().seconds());

        rooms.create(nodes.url(), 0, 100 * run.options().warmUp(), room -> "{\"policy\":{\"encrypted\":false}}");
        Thread.sleep(
                2 * idleTime.toMillis()); // a young JVM still compiles, which would count as the cost of an empty host
        IdleCost before = IdleCost.measure(dataDirectories, idleTime);
        create(nodes.url());
        try (HistoryWriter writer = HistoryWriter.connect(rooms, nodes)) {
            write(writer);
            for (int round = 0; round < run.options().rounds(); round++) {
                measureAppends(writer);
            }
        }
        IdleCost after = IdleCost.measure(dataDirectories, idleTime);
        String what = count + " idle histories add to a host, ";
        add(what + "of a core", MeasureUnit.PERCENT, after.percent() - before.percent());
        add(what + "resident", MeasureUnit.MEBIBYTES, after.mebibytes() - before.mebibytes());
        add("the idle host in all, of a core", MeasureUnit.PERCENT, after.percent());
        add("the idle host in all, resident", MeasureUnit.MEBIBYTES, after.mebibytes());
        add("live heap", MeasureUnit.MEBIBYTES, new NodeMemory(nodes.data()).liveHeap());
    }

    private void create(URI node) throws Exception {
        double early = createInTurn(node, 0, EARLY);
        long begin = System.nanoTime();
        rooms.create(node, EARLY, count - 2 * TIMED, HistoryRooms::creation);
        add("rooms created at once", MeasureUnit.PER_SECOND, (count - 2 * TIMED - EARLY) / seconds(begin));
        Thread.sleep(1_000L * run.options().seconds()); // for the background work of those
        compare(
                "create room " + count,
                MeasureUnit.MILLIS,
                createInTurn(node, count - 2 * TIMED, count),
                "room " + EARLY,
                early);
    }

    /** Creates rooms one after the other, and returns the median time of the last ones. */
    private static double createInTurn(URI node, int from, int end) throws Exception {
        OperationTimes times = new OperationTimes();
        try (HttpCaller caller = new HttpCaller(node, HistoryRooms.OWNER)) {
            for (int room = from; room < end; room++) {
                if (room == end - TIMED) {
                    times.clear();
                }
                String creation = HistoryRooms.creation(room);
                times.time(() -> caller.post("/rooms", creation));
            }
        }
        return times.p50();
    }

    private void write(HistoryWriter writer) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        for (long slice = 0; slice < READ; slice++) {
            for (int message = 0; message < MESSAGES; message++) {
                writer.append(IntStream.range((int) (slice * count / READ), (int) ((slice + 1) * count / READ))
                        .filter(room -> !isAmong(room, COMPACT) && !isAmong(room, SPREAD)));
            }
            writer.append(IntStream.range(SPREAD, SPREAD + ROOMS_READ));
            for (int message = 0; slice == READ / 2 && message < READ; message++) {
                writer.append(IntStream.range(COMPACT, COMPACT + ROOMS_READ));
            }
        }
        add("write " + MESSAGES + " messages to each room", MeasureUnit.SECONDS, seconds(begin));
    }

    private static boolean isAmong(int room, int first) {
        return room >= first && room < first + ROOMS_READ;
    }

    private void measureAppends(HistoryWriter writer) throws Exception {
        compare(
                "shared appends, " + HistoryWriter.IN_FLIGHT + " in flight",
                MeasureUnit.PER_SECOND,
                rate(writer, SHARED),
                "own stream",
                rate(writer, OWN));
        OperationTimes shared = new OperationTimes();
        OperationTimes own = new OperationTimes();
        for (int i = 0; i < 2 * TIMED; i++) {
            shared.time(() -> writer.append(IntStream.of(SHARED)));
            own.time(() -> writer.append(IntStream.of(OWN)));
        }
        compare("shared appends, one at a time", MeasureUnit.MILLIS, shared.p50(), "own stream", own.p50());
    }

    private double rate(HistoryWriter writer, int room) throws IOException, InterruptedException {
        int messages = Math.min(count, 10_000) / run.options().rounds(); // all must fit into the history
        long begin = System.nanoTime();
        writer.append(IntStream.generate(() -> room).limit(messages));
        return messages / seconds(begin);
    }

    private void awaitReceipts(RunningBus nodes, String after, long begin) throws IOException, InterruptedException {
        appendToProbed(nodes);
        add("receipts again after " + after, MeasureUnit.SECONDS, seconds(begin));
    }

    private void appendToProbed(RunningBus nodes) throws IOException, InterruptedException {
        try (HistoryWriter writer = HistoryWriter.connect(rooms, nodes)) {
            writer.append(IntStream.range(PROBED, LEAST_ROOMS));
        }
    }

    /** Reads rooms that nobody has read since the start. */
    private void measureReads(URI node) throws IOException, InterruptedException {
        rooms.verify(node, SHARED); // warms up the node's code
        for (int i = 0; i < ROOMS_READ; i++) {
            measureRead(node, COMPACT + i, "a task's room");
        }
        for (int i = 0; i < ROOMS_READ; i++) {
            measureRead(node, SPREAD + i, "a room spread over its shard");
        }
    }

    private void measureRead(URI node, int room, String kind) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        rooms.verify(node, room);
        add("read " + READ + " messages of " + kind, MeasureUnit.MILLIS, 1e3 * seconds(begin));
    }

    private void transfer(ClusterUnderTest cluster, String direction, String snapshot)
            throws IOException, InterruptedException {
        long begin = System.nanoTime();
        cluster.snapshot(direction, snapshot);
        add("snapshot " + direction, MeasureUnit.SECONDS, seconds(begin));
    }

    private void verify(URI node, String after) throws IOException, InterruptedException {
        add("messages at their positions after " + after, MeasureUnit.COUNT, (double) rooms.verifyAll(node));
    }

    private void add(String what, MeasureUnit unit, double figure) {
        run.report().add(setup + ": " + what, unit, figure);
        run.say(setup + ": " + what + ": " + text(figure, unit));
    }

    private void compare(String what, MeasureUnit unit, double figure, String baseline, double other) {
        run.report().compare(setup + ": " + what, unit, figure, baseline, other);
        run.say(setup + ": " + what + ": " + text(figure, unit) + "; " + baseline + ": " + text(other, unit));
    }

    private static String text(double figure, MeasureUnit unit) {
        return (Stats.of(List.of(figure)) + " " + unit.symbol()).strip();
    }

    private static double seconds(long begin) {
        return (System.nanoTime() - begin) / 1e9;
    }
}
