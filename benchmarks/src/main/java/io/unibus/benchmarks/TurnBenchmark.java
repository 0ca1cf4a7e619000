package io.unibus.benchmarks;

import java.util.Locale;

/** Measures how soon a turn with a long history reaches its model, beside few and many stored conversations. Its probe is {@code turns.py}. */
final class TurnBenchmark {
    private static final int FEW = 10;

    private TurnBenchmark() {}

    static void run(BenchmarkRun run) throws Exception {
        int many = run.options().isQuick() ? 2 * FEW : 2_000;
        try (NodeUnderTest node = NodeUnderTest.startRelease(
                        run.root(), run.scratch().child("turns"), NodeUnderTest.asDeployed());
                ProcessGroup group = new ProcessGroup()) {
            ProcessBuilder command =
                    LineProcess.command(run, BusAdmin.of(run, node).profile().file(), "python3", run.probe("turns.py"));
            LineProcess agent = group.startReady(command);
            run.say("storing conversations");
            agent.ask("fill " + many);
            agent.ask("fill " + FEW);
            String what = String.format(
                    Locale.ROOT, "until a turn with 200 KB of history calls its model, with %,d conversations", many);
            run.eachRound(what, round -> {
                ReleasePair<Double> millis = ReleasePair.inTurns(
                        round, () -> agent.askNumber("turn " + many), () -> agent.askNumber("turn " + FEW));
                run.report().compare(what, MeasureUnit.MILLIS, millis.own(), "with ten", millis.old());
            });
        }
    }
}
