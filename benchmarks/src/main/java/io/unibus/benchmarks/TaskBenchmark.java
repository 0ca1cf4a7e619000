package io.unibus.benchmarks;

import static io.unibus.benchmarks.ReleasePair.inTurns;

import java.io.IOException;
import java.util.List;

/** Measures tasks in turns with the same handlers under {@code work}. One program submits the jobs, runs them and reads their results. */
final class TaskBenchmark {
    private final BenchmarkRun run;
    private final BundleUnderTest bundle;

    private record Cost(double perSecond, double micros) {}

    private TaskBenchmark(BenchmarkRun run, BundleUnderTest bundle) {
        this.run = run;
        this.bundle = bundle;
    }

    static void run(BenchmarkRun run) throws Exception {
        BundleUnderTest.alone(run, bundle -> new TaskBenchmark(run, bundle).measure());
    }

    private void measure() throws Exception {
        String queue = bundle.newRoom(JobSetup.QUEUE);
        compare("Python, async", bundle.command(bundle.worker(), "python3", run.probe("task_peer.py"), queue, "async"));
        compare("Python, plain", bundle.command(bundle.worker(), "python3", run.probe("task_peer.py"), queue, "plain"));
        compare("TypeScript", bundle.script(bundle.worker(), "tasks.mjs", queue));
    }

    private void compare(String language, ProcessBuilder command) throws Exception {
        int jobs = run.options().cost().jobs() / 8;
        try (ProcessGroup group = new ProcessGroup()) {
            LineProcess probe = group.startReady(command);
            for (String way : List.of("task", "work", "app")) {
                probe.ask(way + " " + 2 * jobs);
            }
            run.eachRound(language, round -> {
                ReleasePair<Cost> costs =
                        inTurns(round, () -> costOf(probe, "task", jobs), () -> costOf(probe, "work", jobs));
                report(language, costs.own(), costs.old());
                report(language + ", submitted by the app", costOf(probe, "app", jobs), costs.old());
            });
        }
    }

    private void report(String what, Cost task, Cost work) {
        BenchmarkReport report = run.report();
        report.compare(what + ": jobs", MeasureUnit.PER_SECOND, task.perSecond(), "work", work.perSecond());
        report.compare(what + ": the program's time", MeasureUnit.MICROS, task.micros(), "work", work.micros());
    }

    private static Cost costOf(LineProcess probe, String way, int jobs) throws IOException, InterruptedException {
        double before = ChildProcess.processorSecondsOf(probe.handle());
        double perSecond = probe.askNumber(way + " " + jobs);
        return new Cost(perSecond, 1e6 * (ChildProcess.processorSecondsOf(probe.handle()) - before) / jobs);
    }
}
