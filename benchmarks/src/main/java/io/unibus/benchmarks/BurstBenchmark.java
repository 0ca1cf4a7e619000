package io.unibus.benchmarks;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures how well waiting calls fill the slots of workers. All are Python programs with new gateways.
 *
 * <p>The probe takes a room, and {@code call COUNT} or {@code serve SLOTS}, and says when it is ready. At the next line a caller
 * makes all its calls at once, and prints the number of right replies. A worker prints how often, and how many seconds, handlers ran.
 */
final class BurstBenchmark implements AutoCloseable {
    private static final int CALLERS = 3;
    private static final int WORKERS = 2;
    private static final int SLOTS = 4;
    private static final int MAX_CALLS = 1_000;

    private final List<LineProcess> probes = new ArrayList<>();

    private BurstBenchmark() {}

    static void measure(BenchmarkRun run, GatewayBuild build, String room) throws Exception {
        run.say("a burst of waiting calls");
        int calls = Math.min(MAX_CALLS, run.options().records());
        try (BurstBenchmark burst = new BurstBenchmark()) {
            List<LineProcess> workers = burst.start(build, WORKERS, room, "serve", SLOTS);
            compare(run, burst.start(build, CALLERS, room, "call", calls), workers, CALLERS * calls);
        }
    }

    private List<LineProcess> start(GatewayBuild build, int count, String room, String role, int number)
            throws Exception {
        for (int i = 0; i < count; i++) {
            probes.add(build.start("python3", build.run().probe("burst.py"), room, role, String.valueOf(number)));
        }
        List<LineProcess> started = List.copyOf(probes.subList(probes.size() - count, probes.size()));
        for (LineProcess probe : started) {
            probe.read();
        }
        return started;
    }

    private static void compare(BenchmarkRun run, List<LineProcess> callers, List<LineProcess> workers, int calls)
            throws Exception {
        long begin = System.nanoTime();
        for (LineProcess caller : callers) {
            caller.write("call");
        }
        int answered = 0;
        for (LineProcess caller : callers) {
            answered += Integer.parseInt(caller.read());
        }
        double seconds = (System.nanoTime() - begin) / 1e9;
        int handled = 0;
        double busySeconds = 0;
        for (LineProcess worker : workers) {
            String[] figures = worker.ask("report").split(" ", -1);
            handled += Integer.parseInt(figures[0]);
            busySeconds += Double.parseDouble(figures[1]);
        }
        if (answered != calls || handled != calls) {
            throw new IOException(
                    calls + " waiting calls got " + answered + " right replies from " + handled + " runs of handlers");
        }
        run.report().add("waiting calls that were answered, each once", MeasureUnit.COUNT, answered);
        run.report()
                .add("waiting calls, busy slots", MeasureUnit.PERCENT, 100 * busySeconds / (seconds * WORKERS * SLOTS));
    }

    @Override
    public void close() throws IOException {
        for (LineProcess probe : probes) {
            probe.close();
        }
    }
}
