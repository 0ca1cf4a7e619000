package io.unibus.benchmarks;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Measures how fast jobs that do nothing are done, in turns with BullMQ and the {@link JobFloor}. */
final class JobSpeedBenchmark {
    private static final String FLOOR = "the floor";
    private static final int WORKERS = 4;
    private static final int SLOTS = 16;
    private static final int MANY_SLOTS = 64;

    private final BenchmarkRun run;
    private final Duration turn;
    private final Duration warmUp;

    JobSpeedBenchmark(BenchmarkRun run) {
        this.run = run;
        this.turn = Duration.ofSeconds(run.options().seconds()).dividedBy(2);
        this.warmUp = Duration.ofSeconds(run.options().warmUp());
    }

    void measureRates() throws Exception {
        try (NodeUnderTest node = run.deployNode("node");
                RawBullMq bullMq = RawBullMq.start(run);
                JobSetup setup = new JobSetup(run, BusAdmin.of(run, node))) {
            List<LineProcess> java = setup.startJava(1 + WORKERS);
            Optional<List<LineProcess>> others = bullMq.startProbes(setup, 1 + WORKERS);
            for (int workers : List.of(WORKERS, 1)) {
                List<LineProcess> some = java.subList(0, 1 + workers);
                compareRates(
                        "queue",
                        setup.crew(some),
                        setup.floor(some),
                        others.map(all -> JobCrew.of("use bullmq of" + workers, all.subList(0, 1 + workers))));
            }
            compareLatency(setup.crew(java));
            comparePython(setup, java.subList(0, 2));
        }
    }

    void measureCluster() throws Exception {
        try (ClusterUnderTest cluster =
                        ClusterUnderTest.deploy(run.root(), run.scratch().child("cluster"));
                JobSetup setup = new JobSetup(run, BusAdmin.of(run, cluster))) {
            List<LineProcess> java = setup.startJava(2);
            compareRates("three nodes, queue", setup.crew(java), setup.floor(java), Optional.empty());
        }
    }

    private void compareRates(String kind, JobCrew queue, JobCrew floor, Optional<JobCrew> bullMq) throws Exception {
        floor.rate(SLOTS, warmUp.dividedBy(2));
        queue.rate(SLOTS, warmUp.multipliedBy(3).dividedBy(2));
        if (bullMq.isPresent()) {
            bullMq.get().rate(SLOTS, warmUp.dividedBy(3));
        }
        for (int slots : List.of(SLOTS, MANY_SLOTS)) {
            String what = kind + ", " + shape(queue, slots);
            run.eachRound(what, round -> {
                double rate = queue.rate(slots, turn);
                run.report().compare(what, MeasureUnit.PER_SECOND, rate, FLOOR, floor.rate(slots, turn));
                if (bullMq.isPresent()) {
                    run.report()
                            .compare(
                                    what,
                                    MeasureUnit.PER_SECOND,
                                    rate,
                                    "BullMQ",
                                    bullMq.get().rate(slots, turn));
                }
            });
        }
    }

    private void compareLatency(JobCrew crew) throws Exception {
        String what = "queue, one job while 3 of 4 workers are busy";
        Duration time = turn.dividedBy(2);
        crew.latency(0, turn);
        run.eachRound(
                what,
                round -> run.report()
                        .compare(
                                what,
                                MeasureUnit.MILLIS,
                                crew.latency(WORKERS - 1, time),
                                "none is busy",
                                crew.latency(0, time)));
    }

    private void comparePython(JobSetup setup, List<LineProcess> java) throws Exception {
        if (!BenchmarkRun.isInstalled("python3")) {
            run.say("the worker in Python is left out: there is no python3");
            return;
        }
        LineProcess worker = setup.start(1, "python3", run.probe("job_worker.py"), LibraryJobs.SERVICE)
                .get(0);
        JobCrew python = setup.crew(List.of(java.get(0), worker));
        JobCrew baseline = setup.crew(java);
        baseline.rate(SLOTS, turn);
        python.rate(SLOTS, warmUp);
        String what = "queue, Python, " + shape(python, SLOTS);
        run.eachRound(
                what,
                round -> run.report()
                        .compare(
                                what,
                                MeasureUnit.PER_SECOND,
                                python.rate(SLOTS, turn),
                                "a worker in Java",
                                baseline.rate(SLOTS, turn)));
    }

    void measureBacklogs() throws Exception {
        try (NodeUnderTest node = run.deployNode("node");
                JobSetup setup = new JobSetup(run, BusAdmin.of(run, node))) {
            List<LineProcess> java = setup.startJava(1 + WORKERS);
            setup.floor(java).rate(SLOTS, warmUp.dividedBy(2));
            setup.crew(java).rate(SLOTS, warmUp);
            for (int workers : List.of(WORKERS, 1)) {
                List<LineProcess> some = java.subList(0, 1 + workers);
                JobCrew floor = setup.floor(some);
                JobCrew queue = setup.crew(some);
                run.eachRound("queue, " + shape(queue, SLOTS), round -> compareBacklog(queue, floor));
            }
        }
    }

    private void compareBacklog(JobCrew crew, JobCrew floor) throws Exception {
        int count = Math.max(1, run.options().records() / 10);
        crew.fill(count, JobProbe.BYTES);
        double rate = crew.drain(count, SLOTS);
        floor.fill(count, JobProbe.BYTES);
        String what = "queue, backlog of " + count + ", " + shape(crew, SLOTS);
        run.report().compare(what, MeasureUnit.PER_SECOND, rate, FLOOR, floor.drain(count, SLOTS));
    }

    private static String shape(JobCrew crew, int slots) {
        return crew.workers().size() + " x " + slots + " slots";
    }
}
