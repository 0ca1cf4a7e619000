package io.unibus.benchmarks;

import static io.unibus.benchmarks.ReleasePair.inTurns;

import java.io.IOException;
import java.util.Locale;

/** Measures what waits cost a worker in TypeScript with the bundle, in turns with the last release. Its probe is {@code waits.mjs}. */
final class WaitBenchmark {
    private static final int PARENTS_PER_ROUND = 3;

    private final BenchmarkRun run;
    private final BundleUnderTest own;
    private final BundleUnderTest old;

    /** The options of a worker. The last release ignores the one that it lacks. */
    private record Offer(String label, int slots, boolean parksAtOnce) {
        static final Offer USUAL = new Offer("", 16, false);
        static final Offer PARKING = new Offer(", with parkAtOnce", 16, true);
        static final Offer SINGLE = new Offer(", with one slot", 1, false);
    }

    /** A worker and a submitter in a new queue. */
    private record Crew(LineProcess worker, LineProcess submitter) {
        static Crew start(ProcessGroup group, BundleUnderTest bundle, Offer offer)
                throws IOException, InterruptedException {
            String queue = bundle.newRoom(JobSetup.QUEUE);
            group.onClose(() -> bundle.deleteRoom(queue));
            LineProcess worker = group.startReady(bundle.script(bundle.worker(), "waits.mjs", queue));
            worker.ask("work " + offer.slots() + (offer.parksAtOnce() ? " 1" : " 0"));
            return new Crew(worker, group.startReady(bundle.script(bundle.owner(), "waits.mjs", queue)));
        }

        double meanMillis(String command, int times) throws IOException, InterruptedException {
            double sum = 0;
            for (int i = 0; i < times; i++) {
                sum += submitter.askNumber(command);
            }
            return sum / times;
        }
    }

    private record QuestionCost(double askedMillis, double parkedMillis, double mebibytes, int threads) {}

    private WaitBenchmark(BenchmarkRun run, BundleUnderTest own, BundleUnderTest old) {
        this.run = run;
        this.own = own;
        this.old = old;
    }

    static void run(BenchmarkRun run) throws Exception {
        BundleUnderTest.besideRelease(run, (own, old) -> new WaitBenchmark(run, own, old).measure());
    }

    private void measure() throws Exception {
        boolean isQuick = run.options().isQuick();
        if (run.wants(BenchmarkRow.PLAIN)) {
            int jobs = run.options().cost().jobs();
            measureWarm(String.format(Locale.ROOT, "%,d plain jobs", jobs), "plain " + jobs, 1);
        }
        if (run.wants(BenchmarkRow.CHILDREN)) {
            int children = isQuick ? 20 : 1_000;
            measureWarm(
                    String.format(Locale.ROOT, "a parent with %,d children", children),
                    "children " + children,
                    PARENTS_PER_ROUND);
        }
        if (run.wants(BenchmarkRow.ASKED)) {
            measureQuestions(Offer.USUAL);
        }
        if (run.wants(BenchmarkRow.PARKING)) {
            measureQuestions(Offer.PARKING);
        }
        if (run.wants(BenchmarkRow.SINGLE)) {
            measureQuestions(Offer.SINGLE);
        }
    }

    /** Measures a command on workers that have first had the load of one round. */
    private void measureWarm(String what, String command, int times) throws Exception {
        try (ProcessGroup group = new ProcessGroup()) {
            run.say(what + ", warm-up");
            Crew crew = Crew.start(group, own, Offer.USUAL);
            Crew oldCrew = Crew.start(group, old, Offer.USUAL);
            var unused = crew.meanMillis(command, times) + oldCrew.meanMillis(command, times);
            run.eachRound(what, round -> {
                ReleasePair<Double> millis =
                        inTurns(round, () -> crew.meanMillis(command, times), () -> oldCrew.meanMillis(command, times));
                millis.report(run, what, MeasureUnit.MILLIS, Double::doubleValue);
            });
        }
    }

    private void measureQuestions(Offer offer) throws Exception {
        int jobs = Math.max(2, run.options().records() / 10);
        String what = String.format(Locale.ROOT, "%,d jobs that wait%s", jobs, offer.label());
        run.eachRound(what, round -> {
            ReleasePair<QuestionCost> costs = inTurns(round, () -> ask(own, offer, jobs), () -> ask(old, offer, jobs));
            costs.report(run, what + ": until all have asked", MeasureUnit.MILLIS, QuestionCost::askedMillis);
            costs.report(run, what + ": until all are parked", MeasureUnit.MILLIS, QuestionCost::parkedMillis);
            costs.report(run, what + ": peak memory of the gateway", MeasureUnit.MEBIBYTES, QuestionCost::mebibytes);
            costs.report(run, what + ": peak threads of the gateway", MeasureUnit.COUNT, QuestionCost::threads);
        });
    }

    private QuestionCost ask(BundleUnderTest bundle, Offer offer, int jobs) throws IOException, InterruptedException {
        QuestionCost cost;
        try (ProcessGroup group = new ProcessGroup()) {
            Crew crew = Crew.start(group, bundle, offer);
            long gateway = crew.worker().pidOfChild();
            try (ThreadPeak threads = ThreadPeak.start(gateway)) {
                double parked = crew.submitter().askNumber("order " + jobs);
                double peak = NodeMemory.peakOf(gateway)
                        .orElseThrow(() -> new IOException("the worker's gateway of " + bundle.tree() + " has died"));
                cost = new QuestionCost(crew.submitter().askNumber("asked"), parked, peak, threads.count());
            }
            if (!offer.parksAtOnce()) { // which cuts the branch with the mail short
                crew.submitter().ask("checkMails");
            }
        }
        return cost;
    }
}
