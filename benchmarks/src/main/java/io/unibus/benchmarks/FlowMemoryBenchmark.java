package io.unibus.benchmarks;

import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.stream.Stream;

/** Shows whether the live heap and the threads of a Python worker's gateway level off, while flows pass through a small queue. */
final class FlowMemoryBenchmark {
    private static final RoomPolicy QUEUE =
            RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(Duration.ofDays(1), 8 << 20));
    private static final int SAMPLES = 10;

    /** A parent and its children in {@code flow_load.py}. */
    private static final int JOBS_OF_A_FLOW = 10;

    private FlowMemoryBenchmark() {}

    static void run(BenchmarkRun run) throws Exception {
        int flows = Math.max(1, run.options().records() / SAMPLES / JOBS_OF_A_FLOW);
        try (NodeUnderTest node = run.deployNode("node");
                JobSetup setup = new JobSetup(run, BusAdmin.of(run, node))) {
            Path profile = setup.newProfile();
            ProcessBuilder command =
                    LineProcess.command(run, profile, "python3", run.probe("flow_load.py"), setup.newRoom(QUEUE));
            try (LineProcess worker = LineProcess.start(command, Duration.ofSeconds(120 + 2L * flows))) {
                for (int sample = 1; sample <= SAMPLES; sample++) {
                    worker.ask(Integer.toString(flows));
                    long gateway =
                            worker.handle().children().findFirst().orElseThrow().pid();
                    measure(run, gateway, sample * flows * JOBS_OF_A_FLOW);
                }
            }
        }
    }

    private static void measure(BenchmarkRun run, long gateway, int jobs) throws IOException, InterruptedException {
        long threads;
        try (Stream<Path> tasks = Files.list(Path.of("/proc", Long.toString(gateway), "task"))) {
            threads = tasks.count();
        }
        double heap = NodeMemory.liveHeap(gateway, run.scratch().path().resolve("heap.out"));
        run.say(String.format(Locale.ROOT, "%d jobs: %.1f MiB of live heap, %d threads", jobs, heap, threads));
        run.report().add("live heap after " + jobs + " jobs", MeasureUnit.MEBIBYTES, heap);
        run.report().add("threads after " + jobs + " jobs", MeasureUnit.COUNT, (double) threads);
    }
}
