package io.unibus.benchmarks;

import static io.unibus.benchmarks.ReleasePair.inTurns;

/** Measures tasks in turns with the same handlers under {@code work}. One program submits the jobs, runs them and reads their results. */
final class TaskBenchmark {
    private final BenchmarkRun run;
    private final BundleUnderTest bundle;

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
            probe.ask("task " + 2 * jobs);
            probe.ask("work " + 2 * jobs);
            run.eachRound(language, round -> {
                ReleasePair<Double> rates =
                        inTurns(round, () -> probe.askNumber("task " + jobs), () -> probe.askNumber("work " + jobs));
                run.report().compare("tasks, " + language, MeasureUnit.PER_SECOND, rates.own(), "work", rates.old());
            });
        }
    }
}
