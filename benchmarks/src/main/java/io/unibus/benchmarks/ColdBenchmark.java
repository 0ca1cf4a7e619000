package io.unibus.benchmarks;

import static io.unibus.benchmarks.ReleasePair.inTurns;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Measures the processor time of the gateways of a new Python worker and a new submitter, with their compilers. */
final class ColdBenchmark {
    private static final int COUNT = 200;
    private static final int LARGE_COUNT = 80;
    private static final int WARM_UP_JOBS = 5_000;

    private final LineProcess submitter;
    private final List<ProcessHandle> gateways;
    private final Map<String, Double> millis = new LinkedHashMap<>();

    private ColdBenchmark(LineProcess submitter, List<ProcessHandle> gateways) {
        this.submitter = submitter;
        this.gateways = gateways;
    }

    static void compare(BenchmarkRun run, BundleUnderTest own, BundleUnderTest old) throws Exception {
        run.eachRound("new gateways", round -> {
            ReleasePair<Map<String, Double>> costs = inTurns(round, () -> measure(own), () -> measure(old));
            report(run, "", costs);
            if (run.wants(BenchmarkRow.COLD_UNARCHIVED)) {
                own.newQueueOf(old, "cold" + round);
                report(run, ", without the archive", new ReleasePair<>(measure(own, "cold" + round), costs.old()));
            }
        });
    }

    private static void report(BenchmarkRun run, String how, ReleasePair<Map<String, Double>> costs) {
        for (String what : costs.own().keySet()) {
            costs.report(
                    run,
                    "processor time of both gateways, " + what + how,
                    MeasureUnit.MILLIS,
                    figures -> Objects.requireNonNull(figures.get(what)));
        }
    }

    private static Map<String, Double> measure(BundleUnderTest bundle) throws Exception {
        String queue = bundle.newRoom(JobSetup.QUEUE);
        Map<String, Double> millis = measure(bundle, queue);
        bundle.deleteRoom(queue);
        return millis;
    }

    private static Map<String, Double> measure(BundleUnderTest bundle, String queue) throws Exception {
        try (ProcessGroup group = new ProcessGroup()) {
            LineProcess submitter = group.start(bundle.probe(bundle.owner()));
            LineProcess worker = group.start(bundle.probe(bundle.worker()));
            submitter.ask("use jobs " + queue);
            worker.ask("use jobs " + queue);
            worker.ask("work 16");
            worker.ask("work-steps");
            List<ProcessHandle> gateways = List.of(
                    ProcessHandle.of(submitter.pidOfChild()).orElseThrow(),
                    ProcessHandle.of(worker.pidOfChild()).orElseThrow());
            return new ColdBenchmark(submitter, gateways).measureAll();
        }
    }

    private Map<String, Double> measureAll() throws Exception {
        measureEach("one of the first 200 jobs", "count 1", COUNT);
        measureEach("one of the first 200 steps", "steps", COUNT);
        submitter.ask("count 32 " + WARM_UP_JOBS);
        measureEach("a job after 5,000", "count 1", COUNT);
        measureEach("a step after 5,000 jobs", "steps", COUNT);
        measureEach("a job of 256 KiB", "large", LARGE_COUNT);
        return millis;
    }

    private void measureEach(String what, String command, int count) throws Exception {
        double before = processorSeconds();
        submitter.ask(command + " " + count);
        millis.put(what, 1e3 * (processorSeconds() - before) / count);
    }

    private double processorSeconds() {
        return gateways.stream().mapToDouble(ChildProcess::processorSecondsOf).sum();
    }
}
