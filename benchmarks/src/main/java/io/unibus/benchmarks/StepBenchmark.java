package io.unibus.benchmarks;

import static io.unibus.benchmarks.ReleasePair.RELEASE;
import static io.unibus.benchmarks.ReleasePair.inTurns;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Measures durable steps in TypeScript with the bundle, in turns with the last release, DBOS and Restate. */
final class StepBenchmark {
    private static final int WARM_UP_REPLAYS = 3;

    private final BenchmarkRun run;
    private final BundleUnderTest own;
    private final BundleUnderTest old;
    private final Load load;

    /**
     * The sizes of the measurements.
     *
     * @param waitMillis the length of a wait in a turn, which must outlast the write that begins it
     */
    private record Load(int steps, int turns, int waitMillis, int mebibytes, int firstMillis) {
        static final Load FULL = new Load(900, 100, 100, 400, 10_000);
        static final Load QUICK = new Load(20, 3, 1_000, 4, 500);
    }

    private interface Measurement {
        double of(StepCrew crew) throws Exception;
    }

    /** The crew of this tree, and the others by name. */
    private record Lineup(BenchmarkRun run, StepCrew own, Map<String, StepCrew> others) {
        List<StepCrew> all() {
            List<StepCrew> all = new ArrayList<>(List.of(own));
            all.addAll(others.values());
            return all;
        }

        /** Measures a row if it is wanted. Another system goes first in each round. */
        void compare(BenchmarkRow row, String what, MeasureUnit unit, Measurement measurement) throws Exception {
            if (!run.wants(row)) {
                return;
            }
            List<StepCrew> order = all();
            run.eachRound(what, round -> {
                Map<StepCrew, Double> figures = new HashMap<>();
                for (StepCrew crew : order) {
                    figures.put(crew, measurement.of(crew));
                }
                double figure = Objects.requireNonNull(figures.get(own));
                others.forEach((name, crew) ->
                        run.report().compare(what, unit, figure, name, Objects.requireNonNull(figures.get(crew))));
                Collections.rotate(order, -1);
            });
        }
    }

    private record FirstRates(double first, double later) {}

    private record MemoryCost(double gateway, double gatewayPeak, double node) {}

    private StepBenchmark(BenchmarkRun run, BundleUnderTest own, BundleUnderTest old) {
        this.run = run;
        this.own = own;
        this.old = old;
        this.load = run.options().isQuick() ? Load.QUICK : Load.FULL;
    }

    static void run(BenchmarkRun run) throws Exception {
        BundleUnderTest.besideRelease(run, (own, old) -> new StepBenchmark(run, own, old).measure());
    }

    private void measure() throws Exception {
        if (run.wants(BenchmarkRow.FIRST)) {
            measureNewCrews();
        }
        if (EnumSet.range(BenchmarkRow.RATE, BenchmarkRow.NEW).stream().anyMatch(run::wants)) {
            try (ProcessGroup group = new ProcessGroup()) {
                measureTimes(startLineup(group));
            }
        }
        for (BenchmarkRow row : List.of(BenchmarkRow.SLEEPS, BenchmarkRow.QUESTIONS)) {
            if (run.wants(row)) {
                countRequests(row.label());
            }
        }
        for (BenchmarkRow row : List.of(BenchmarkRow.PRIVATE, BenchmarkRow.SHARED)) {
            if (run.wants(row)) {
                measureMemory(row);
            }
        }
    }

    private void measureNewCrews() throws Exception {
        run.eachRound("steps of new programs", round -> {
            ReleasePair<FirstRates> rates = inTurns(
                    round,
                    () -> firstRates(own, own.newRoom(JobSetup.QUEUE)),
                    () -> firstRates(old, old.newRoom(JobSetup.QUEUE)));
            reportRates("", rates);
            if (run.wants(BenchmarkRow.FIRST_UNARCHIVED)) {
                own.newQueueOf(old, "steps" + round);
                reportRates(", without the archive", new ReleasePair<>(firstRates(own, "steps" + round), rates.old()));
            }
        });
    }

    private void reportRates(String how, ReleasePair<FirstRates> rates) {
        rates.report(run, "steps in the first 10 s" + how, MeasureUnit.PER_SECOND, FirstRates::first);
        rates.report(run, "steps after 20 s" + how, MeasureUnit.PER_SECOND, FirstRates::later);
    }

    private FirstRates firstRates(BundleUnderTest bundle, String queue) throws IOException, InterruptedException {
        try (ProcessGroup group = new ProcessGroup()) {
            StepCrew crew = StepCrew.startIn(queue, group, bundle, bundle.probe(bundle.worker()));
            double first = crew.stepsPerSecond(load.firstMillis());
            crew.stepsPerSecond(load.firstMillis());
            return new FirstRates(first, crew.stepsPerSecond(load.firstMillis() / 2));
        }
    }

    private Lineup startLineup(ProcessGroup group) throws IOException, InterruptedException {
        Map<String, StepCrew> others = new LinkedHashMap<>();
        others.put(RELEASE, StepCrew.startBundle(group, old));
        for (String name : List.of("DBOS", "Restate")) {
            StepCrew.startPeer(group, run, name).ifPresent(crew -> others.put(name, crew));
        }
        return new Lineup(run, StepCrew.startBundle(group, own), others);
    }

    private void measureTimes(Lineup lineup) throws Exception {
        run.say("warm-up");
        int warmUp = run.options().warmUp();
        for (StepCrew crew : lineup.all()) {
            crew.stepsPerSecond(1_500L * warmUp);
            crew.millisPerStep(100L * warmUp);
            crew.millisToWakeSoon(1);
        }
        long millis = 1_000L * run.options().seconds();
        int steps = load.steps();
        String wake = "signal to result, " + steps + " steps, ";
        lineup.compare(
                BenchmarkRow.RATE,
                "steps, 64 jobs in flight",
                MeasureUnit.PER_SECOND,
                crew -> crew.stepsPerSecond(millis));
        lineup.compare(
                BenchmarkRow.SEQUENCE,
                "one step in a sequence",
                MeasureUnit.MILLIS,
                crew -> crew.millisPerStep(millis / 2));
        lineup.compare(
                BenchmarkRow.SHORT,
                wake + "within a short wait",
                MeasureUnit.MILLIS,
                crew -> crew.millisToWakeSoon(steps));
        if (run.wants(BenchmarkRow.DELAYED)) {
            warmUpReplays(lineup);
        }
        lineup.compare(
                BenchmarkRow.DELAYED,
                wake + "delayed, warm worker",
                MeasureUnit.MILLIS,
                crew -> crew.millisToWakeParked(steps));
        lineup.compare(
                BenchmarkRow.NEW, wake + "new worker", MeasureUnit.MILLIS, crew -> crew.millisToWakeOnNewWorker(steps));
    }

    /** Lets both bundles replay some jobs. A short wait needs no replay, so the other rows leave that code cold. */
    private void warmUpReplays(Lineup lineup) throws Exception {
        for (int i = 0; i < WARM_UP_REPLAYS; i++) {
            lineup.own().millisToWakeParked(load.steps());
            Objects.requireNonNull(lineup.others().get(RELEASE)).millisToWakeParked(load.steps());
        }
    }

    /** Counts on both sides at once, since no time is measured. */
    private void countRequests(String waits) throws Exception {
        String what = "requests to the gateway, " + load.turns() + " steps and parked " + waits;
        try (ProcessGroup group = new ProcessGroup()) {
            List<StepCrew> crews = List.of(StepCrew.startBundle(group, own), StepCrew.startBundle(group, old));
            for (StepCrew crew : crews) {
                crew.worker().ask("offerTurns");
            }
            run.eachRound(what, round -> {
                for (StepCrew crew : crews) {
                    crew.client().write(waits + " " + load.turns() + " " + load.waitMillis());
                }
                run.report()
                        .compare(
                                what,
                                MeasureUnit.COUNT,
                                awaitRequests(crews.get(0)),
                                RELEASE,
                                awaitRequests(crews.get(1)));
            });
        }
    }

    private double awaitRequests(StepCrew crew) throws IOException, InterruptedException {
        crew.client().read();
        return crew.worker().askNumber("requests " + load.turns());
    }

    private void measureMemory(BenchmarkRow row) throws Exception {
        boolean isShared = row == BenchmarkRow.SHARED;
        String what = load.mebibytes() + " MiB of steps, " + row.label() + " gateway";
        run.eachRound(what, round -> {
            ReleasePair<MemoryCost> costs = inTurns(round, () -> fill(own, isShared), () -> fill(old, isShared));
            costs.report(run, what + ": memory afterwards", MeasureUnit.MEBIBYTES, MemoryCost::gateway);
            costs.report(run, what + ": peak memory", MeasureUnit.MEBIBYTES, MemoryCost::gatewayPeak);
            costs.report(run, what + ": the node's Java process", MeasureUnit.MEBIBYTES, MemoryCost::node);
        });
    }

    private MemoryCost fill(BundleUnderTest bundle, boolean isShared) throws IOException, InterruptedException {
        try (ProcessGroup group = new ProcessGroup()) {
            StepCrew crew = isShared
                    ? StepCrew.startBundle(group, bundle, group.shareGateway(bundle))
                    : StepCrew.startBundle(group, bundle);
            long gateway = isShared ? group.pidOfFirst() : crew.worker().pidOfChild();
            crew.client().ask("fill " + load.mebibytes());
            return new MemoryCost(
                    NodeMemory.mebibytes(gateway),
                    NodeMemory.peakOf(gateway).orElseThrow(),
                    NodeMemory.mebibytes(bundle.node().pid()));
        }
    }
}
