package io.unibus.benchmarks;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Subscription;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;

/**
 * Measures what the check of its disk costs a single node that is whole: at the start, and in the rate of stored messages while it reads in
 * the background. The baseline is the last release, on a copy of the same data.
 */
final class DiskBenchmark {
    /** The default number of records then makes 2 GiB. */
    private static final int RECORD_BYTES = 21 << 10;

    private static final int MESSAGE_BYTES = 1 << 10;
    private static final int FULL_ROOMS = 4;
    private static final String LOADED_ROOM = "loaded";
    private static final int STARTS = 3;
    private static final int IN_FLIGHT = 64;

    /** More than a node reads for anything else once it is ready. */
    private static final long FIRST_READ_BYTES = 8L << 20;

    private static final String BASELINE = "the last release";
    private static final Duration LIMIT = Duration.ofSeconds(90);

    private final BenchmarkRun run;
    private final Path release = BenchmarkRun.release();

    DiskBenchmark(BenchmarkRun run) {
        this.run = run;
    }

    void run() throws Exception {
        Path theirs = run.scratch().child("release");
        Path ours = run.scratch().child("node");
        fill(theirs);
        execute("cp", "-a", theirs.resolve("data").toString(), ours.toString());
        execute("sync", "--file-system", ours.toString());
        NodeUnderTest.start(run.root(), ours).close(); // the first start after an upgrade is another matter
        String start = "start with " + Math.round((double) run.options().records() * RECORD_BYTES / (1 << 20)) + " MiB";
        run.eachRound("starts and stored messages", round -> {
            for (int i = 0; i < STARTS; i++) {
                double baseline = millisUntilReady(NodeUnderTest.startRelease(release, theirs));
                double measured = millisUntilReady(NodeUnderTest.start(run.root(), ours));
                run.report().compare(start, MeasureUnit.MILLIS, measured, BASELINE, baseline);
            }
            compareRates(theirs, ours);
        });
    }

    private void fill(Path directory) throws Exception {
        run.say("storing " + run.options().records() + " messages");
        try (NodeUnderTest node = NodeUnderTest.startRelease(release, directory)) {
            HistoryBenchmark.createRoom(node.url(), LOADED_ROOM);
            for (int room = 0; room < FULL_ROOMS; room++) {
                HistoryBenchmark.createRoom(node.url(), "full" + room);
                store(node, "full" + room, RECORD_BYTES, run.options().records() / FULL_ROOMS, Duration.ofHours(1));
            }
        }
    }

    private static void execute(String... command) throws IOException, InterruptedException {
        try (ChildProcess process = ChildProcess.start(new ProcessBuilder(command).inheritIO())) {
            process.awaitSuccess();
        }
    }

    private static double millisUntilReady(NodeUnderTest node) {
        node.close();
        return node.millisUntilReady();
    }

    private void compareRates(Path theirs, Path ours) throws Exception {
        double baseline;
        try (NodeUnderTest node = NodeUnderTest.startRelease(release, theirs)) {
            baseline = rate(node);
        }
        try (NodeUnderTest node = NodeUnderTest.start(run.root(), ours)) {
            awaitCheck(node);
            long before = bytesRead(node);
            long begin = System.nanoTime();
            run.report().compare("stored during the check", MeasureUnit.PER_SECOND, rate(node), BASELINE, baseline);
            double mebibytes = (bytesRead(node) - before) / (double) (1 << 20);
            run.report().add("MiB checked meanwhile", MeasureUnit.PER_SECOND, mebibytes / secondsSince(begin));
        }
    }

    private static void awaitCheck(NodeUnderTest node) throws IOException, InterruptedException {
        long before = bytesRead(node);
        long begin = System.nanoTime();
        while (bytesRead(node) - before < FIRST_READ_BYTES) {
            if (secondsSince(begin) > LIMIT.toSeconds()) {
                throw new IOException("the node has not begun to check its disk within " + LIMIT.toSeconds() + " s");
            }
            Thread.sleep(50);
        }
    }

    /** Returns how much the Java process has read. The messages of a history with its own stream do not pass through it. */
    private static long bytesRead(NodeUnderTest node) throws IOException {
        String first =
                Files.readAllLines(Path.of("/proc/" + node.pid() + "/io")).get(0);
        return Long.parseLong(first.substring("rchar: ".length()));
    }

    private double rate(NodeUnderTest node) throws Exception {
        Duration load = Duration.ofSeconds(run.options().seconds());
        store(node, LOADED_ROOM, MESSAGE_BYTES, Integer.MAX_VALUE, load); // to warm up
        return store(node, LOADED_ROOM, MESSAGE_BYTES, Integer.MAX_VALUE, load.multipliedBy(2));
    }

    /** Stores messages until the count or the time is reached, and returns how many that were in a second. */
    private static double store(NodeUnderTest node, String room, int size, int count, Duration time) throws Exception {
        byte[] data = new byte[size];
        new Random(1).nextBytes(data);
        Connection bus = Nats.connect(node.bus().toString());
        try {
            Subscription receipts = bus.subscribe("_L." + room);
            long begin = System.nanoTime();
            int sent = 0;
            int stored = 0;
            do {
                while (sent - stored < IN_FLIGHT && sent < count && System.nanoTime() - begin < time.toNanos()) {
                    bus.publish("_W." + room, data);
                    sent++;
                }
                if (receipts.nextMessage(LIMIT) == null) {
                    throw new IOException("a message to " + room + " was not stored");
                }
                stored++;
            } while (stored < sent);
            return stored / secondsSince(begin);
        } finally {
            bus.close();
        }
    }

    private static double secondsSince(long begin) {
        return (System.nanoTime() - begin) / 1e9;
    }
}
