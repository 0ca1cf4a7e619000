package io.unibus.benchmarks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Measures a parent with many children, in turns with as many plain jobs and with a flow of BullMQ. */
final class JobFlowBenchmark {
    private static final int CHILDREN = 1_000;
    private static final int SLOTS = 16;
    private static final int TURNS = 3;

    private JobFlowBenchmark() {}

    private record Times(double flow, double plain) {}

    static void run(BenchmarkRun run) throws Exception {
        try (NodeUnderTest node = run.deployNode("node");
                RawBullMq redis = RawBullMq.start(run);
                JobSetup setup = new JobSetup(run, BusAdmin.of(run, node))) {
            JobCrew queue = setup.crew(setup.startJava(2));
            Optional<JobCrew> bullMq =
                    redis.startProbes(setup, 2).map(probes -> JobCrew.of("use bullmq flows", probes));
            Duration warmUp = Duration.ofSeconds(run.options().warmUp());
            warmUp(queue, warmUp.multipliedBy(2));
            if (bullMq.isPresent()) {
                warmUp(bullMq.get(), warmUp.dividedBy(3));
            }
            String what = "a parent with " + CHILDREN + " children";
            String plain = CHILDREN + " plain jobs";
            run.eachRound(what, round -> {
                Times own = measure(queue);
                run.report().compare(what, MeasureUnit.MILLIS, own.flow(), plain, own.plain());
                if (bullMq.isPresent()) {
                    Times theirs = measure(bullMq.get());
                    run.report().compare(what, MeasureUnit.MILLIS, own.flow(), "BullMQ", theirs.flow());
                    run.report().compare(plain, MeasureUnit.MILLIS, own.plain(), "BullMQ", theirs.plain());
                }
            });
            compareLists(run, queue);
        }
    }

    /** Measures lists in which jobs that are due and jobs that are delayed for long take turns, so that they cannot share frames. */
    private static void compareLists(BenchmarkRun run, JobCrew queue) throws Exception {
        for (int every : List.of(20, 2)) {
            String what = "a list of " + CHILDREN + " jobs, of which 1 in " + every + " is delayed";
            run.eachRound(
                    what,
                    round -> run.report()
                            .compare(
                                    what,
                                    MeasureUnit.MILLIS,
                                    timeList(queue, every),
                                    "none is delayed",
                                    timeList(queue, CHILDREN + 1)));
        }
    }

    private static double timeList(JobCrew crew, int delayedEvery) throws Exception {
        return Double.parseDouble(crew.submitter().ask("list " + CHILDREN + " " + delayedEvery));
    }

    private static void warmUp(JobCrew crew, Duration time) throws Exception {
        crew.workOnFlows(SLOTS);
        long begin = System.nanoTime();
        do {
            measure(crew);
        } while (System.nanoTime() - begin < time.toNanos());
    }

    private static Times measure(JobCrew crew) throws Exception {
        List<Double> flows = new ArrayList<>();
        List<Double> plain = new ArrayList<>();
        for (int turn = 0; turn < TURNS; turn++) {
            flows.add(Double.valueOf(crew.submitter().ask("flow " + CHILDREN)));
            plain.add(Double.valueOf(crew.submitter().ask("batch " + CHILDREN)));
        }
        return new Times(Stats.of(flows).median(), Stats.of(plain).median());
    }
}
