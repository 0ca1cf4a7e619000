package io.unibus.benchmarks;

import static io.unibus.benchmarks.ReleasePair.RELEASE;
import static io.unibus.benchmarks.ReleasePair.inTurns;

import io.unibus.benchmarks.BundleUnderTest.CommandCost;
import io.unibus.benchmarks.PortBenchmark.Speed;
import io.unibus.protocol.RoomPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** Measures what programs in Python and commands cost with the bundle, in turns with the bundle of the last release and with BullMQ. */
final class CostBenchmark {
    private static final int SLOTS = 16;
    private static final int CALLS_IN_FLIGHT = 64;
    private static final int STARTS_PER_ROUND = 3;

    private final BenchmarkRun run;
    private final CostOptions options;
    private final BundleUnderTest own;
    private final BundleUnderTest old;

    private record WorkCost(double perSecond, double mebibytes, double processorMicros) {}

    private CostBenchmark(BenchmarkRun run, BundleUnderTest own, BundleUnderTest old) {
        this.run = run;
        this.options = run.options().cost();
        this.own = own;
        this.old = old;
    }

    static void run(BenchmarkRun run) throws Exception {
        BundleUnderTest.besideRelease(run, (own, old) -> new CostBenchmark(run, own, old).measure());
    }

    private void measure() throws Exception {
        if (run.wants(BenchmarkRow.FILES)) {
            measureFiles();
        }
        if (run.wants(BenchmarkRow.START)) {
            measureStarts();
        }
        if (run.wants(BenchmarkRow.COLD)) {
            ColdBenchmark.compare(run, own, old);
        }
        if (run.wants(BenchmarkRow.ONE) || run.wants(BenchmarkRow.FOUR)) {
            measureJobs();
        }
        if (run.wants(BenchmarkRow.CALLS)) {
            measureCalls();
        }
        if (run.wants(BenchmarkRow.SUBMISSIONS)) {
            measureSubmissions();
        }
        if (run.wants(BenchmarkRow.PORTS)) {
            measurePorts();
        }
    }

    private void measureFiles() throws Exception {
        String file = FileBenchmark.write(run.scratch().path().resolve("file"), options.mebibytes())
                .toString();
        run.eachRound("a file", round -> {
            String room = own.newRoom(JobSetup.HISTORY);
            String oldRoom = old.newRoom(JobSetup.HISTORY);
            compareTransfers(
                    "put",
                    inTurns(
                            round,
                            () -> own.costOf("file", "put", room, file),
                            () -> old.costOf("file", "put", oldRoom, file)));
            compareTransfers(
                    "get",
                    inTurns(
                            round,
                            () -> own.costOf("file", "get", room, "file", "-o", file),
                            () -> old.costOf("file", "get", oldRoom, "file", "-o", file)));
            own.deleteRoom(room);
            old.deleteRoom(oldRoom);
        });
    }

    private void compareTransfers(String verb, ReleasePair<CommandCost> costs) {
        String what = "file " + verb + " of " + options.mebibytes() + " MiB, processor time of ";
        costs.report(run, what + "command and node", MeasureUnit.SECONDS, CommandCost::seconds);
        costs.report(run, what + "the command", MeasureUnit.SECONDS, CommandCost::commandSeconds);
    }

    private void measureStarts() throws Exception {
        try (ProcessGroup group = new ProcessGroup()) {
            String room = startEcho(group, own);
            String oldRoom = startEcho(group, old);
            ProcessBuilder sharing = group.shareGateway(own);
            ProcessBuilder oldSharing = group.shareGateway(old);
            Callable<Double> start = () -> millisToFirstReply(own.probe(own.worker()), room);
            Callable<Double> oldStart = () -> millisToFirstReply(old.probe(old.worker()), oldRoom);
            inTurns(1, start, oldStart); // the first call is slow for those who answer it too
            String what = "connect() to the first reply, ";
            run.eachRound("the first reply", round -> {
                List<ReleasePair<Double>> starts = new ArrayList<>();
                for (int i = 0; i < STARTS_PER_ROUND; i++) {
                    starts.add(inTurns(round + i, start, oldStart));
                }
                double alone =
                        Stats.of(starts.stream().map(ReleasePair::own).toList()).median();
                double release =
                        Stats.of(starts.stream().map(ReleasePair::old).toList()).median();
                ReleasePair<Double> shared = inTurns(
                        round, () -> millisToFirstReply(sharing, room), () -> millisToFirstReply(oldSharing, oldRoom));
                shared.report(run, what + "shared", MeasureUnit.MILLIS, Double::doubleValue);
                run.report().compare(what + "private", MeasureUnit.MILLIS, alone, RELEASE, release);
            });
        }
    }

    private static double millisToFirstReply(ProcessBuilder probe, String room) throws Exception {
        try (ProcessGroup group = new ProcessGroup()) {
            return Double.parseDouble(group.start(probe).ask("first " + room));
        }
    }

    /** Returns a new room in which a probe answers calls. */
    private static String startEcho(ProcessGroup group, BundleUnderTest bundle) throws Exception {
        String room = bundle.newRoom(RoomPolicy.DEFAULT);
        startIn(room, group, bundle.probe(bundle.owner())).ask("serve");
        return room;
    }

    private static LineProcess startIn(String room, ProcessGroup group, ProcessBuilder probe) throws Exception {
        LineProcess process = group.start(probe);
        process.ask("use jobs " + room);
        return process;
    }

    /** Measures new workers in a new queue in each round. The submitters stay. */
    private void measureJobs() throws Exception {
        try (RawBullMq bullMq = RawBullMq.start(run);
                ProcessGroup group = new ProcessGroup()) {
            LineProcess submitter = group.start(own.probe(own.owner()));
            LineProcess oldSubmitter = group.start(old.probe(old.owner()));
            Optional<ProcessBuilder> bullProbe = bullMq.command();
            Optional<LineProcess> bullSubmitter =
                    bullProbe.isPresent() ? Optional.of(group.start(bullProbe.get())) : Optional.empty();
            for (BenchmarkRow row : Stream.of(BenchmarkRow.ONE, BenchmarkRow.FOUR)
                    .filter(run::wants)
                    .toList()) {
                boolean isShared = row == BenchmarkRow.FOUR;
                int workers = isShared ? 4 : 1;
                String what = isShared ? "four workers, shared" : "one worker, private";
                run.eachRound(what, round -> {
                    ReleasePair<WorkCost> costs = inTurns(
                            round,
                            () -> workInQueue(own, submitter, workers, isShared),
                            () -> workInQueue(old, oldSubmitter, workers, isShared));
                    compareWork(what, costs.own(), RELEASE, costs.old());
                    if (bullSubmitter.isPresent()) {
                        try (ProcessGroup crew = new ProcessGroup()) {
                            WorkCost bull = work(
                                    row.label() + round, bullSubmitter.get(), crew, bullProbe.orElseThrow(), workers);
                            compareWork(what, costs.own(), "BullMQ", bull);
                        }
                    }
                });
            }
        }
    }

    private WorkCost workInQueue(BundleUnderTest bundle, LineProcess submitter, int workers, boolean isShared)
            throws Exception {
        String queue = bundle.newRoom(JobSetup.QUEUE);
        WorkCost cost;
        try (ProcessGroup crew = new ProcessGroup()) {
            ProcessBuilder probe = isShared ? crew.shareGateway(bundle) : bundle.probe(bundle.worker());
            cost = work(queue, submitter, crew, probe, workers);
        }
        bundle.deleteRoom(queue);
        return cost;
    }

    private WorkCost work(String queue, LineProcess submitter, ProcessGroup crew, ProcessBuilder probe, int workers)
            throws Exception {
        submitter.ask("use jobs " + queue);
        for (int i = 0; i < workers; i++) {
            startIn(queue, crew, probe).ask("work " + SLOTS);
        }
        String submit = "count " + (2 * SLOTS * workers) + " ";
        if (options.after() > 0) {
            submitter.ask(submit + options.after());
        }
        double before = crew.processorSeconds();
        double perSecond = Double.parseDouble(submitter.ask(submit + options.jobs()));
        return new WorkCost(perSecond, crew.mebibytes(), 1e6 * (crew.processorSeconds() - before) / options.jobs());
    }

    private void compareWork(String workers, WorkCost cost, String baseline, WorkCost other) {
        String what = workers + (options.after() > 0 ? ", after " + options.after() + " jobs: " : ": ");
        BenchmarkReport report = run.report();
        report.compare(what + "jobs", MeasureUnit.PER_SECOND, cost.perSecond(), baseline, other.perSecond());
        report.compare(what + "memory", MeasureUnit.MEBIBYTES, cost.mebibytes(), baseline, other.mebibytes());
        report.compare(
                what + "processor time for a job",
                MeasureUnit.MICROS,
                cost.processorMicros(),
                baseline,
                other.processorMicros());
    }

    private void measureCalls() throws Exception {
        try (ProcessGroup group = new ProcessGroup()) {
            LineProcess caller = startIn(startEcho(group, own), group, own.probe(own.worker()));
            LineProcess oldCaller = startIn(startEcho(group, old), group, old.probe(old.worker()));
            run.say("calls, warm-up");
            for (LineProcess each : List.of(caller, oldCaller)) {
                each.ask("call " + CALLS_IN_FLIGHT + " "
                        + (2_000L * run.options().warmUp()));
            }
            run.eachRound("calls", round -> {
                for (int inFlight : List.of(1, CALLS_IN_FLIGHT)) {
                    String turn =
                            "call " + inFlight + " " + (1_000L * run.options().seconds());
                    ReleasePair<String> rates = inTurns(round, () -> caller.ask(turn), () -> oldCaller.ask(turn));
                    rates.report(run, "calls, " + inFlight + " in flight", MeasureUnit.PER_SECOND, Double::parseDouble);
                }
            });
        }
    }

    private void measureSubmissions() throws Exception {
        try (ProcessGroup group = new ProcessGroup()) {
            LineProcess submitter = group.start(own.probe(own.owner()));
            LineProcess oldSubmitter = group.start(old.probe(old.owner()));
            run.say("submissions, warm-up");
            var unused = submit(own, submitter, "chat") + submit(old, oldSubmitter, "chat");
            run.eachRound("submissions", round -> {
                for (String name : List.of("", "chat")) {
                    ReleasePair<Double> rates =
                            inTurns(round, () -> submit(own, submitter, name), () -> submit(old, oldSubmitter, name));
                    rates.report(
                            run,
                            name.isEmpty() ? "submissions" : "submissions to one group",
                            MeasureUnit.PER_SECOND,
                            Double::doubleValue);
                }
            });
        }
    }

    private double submit(BundleUnderTest bundle, LineProcess submitter, String group) throws Exception {
        String queue = bundle.newRoom(JobSetup.QUEUE);
        submitter.ask("use jobs " + queue);
        double perSecond = submitter.askNumber("submit " + CALLS_IN_FLIGHT + " " + options.jobs() + " " + group);
        bundle.deleteRoom(queue);
        return perSecond;
    }

    private void measurePorts() throws Exception {
        try (PortServer server = PortServer.start();
                PortTunnel tunnel = new PortTunnel(run.scratch().child("port"));
                PortTunnel oldTunnel = new PortTunnel(run.scratch().child("old-port"))) {
            int port = tunnel.throughBundle(own, server.port());
            int oldPort = oldTunnel.throughBundle(old, server.port());
            run.say("a port, warm-up");
            Duration warmUp = Duration.ofSeconds(run.options().warmUp()).dividedBy(3); // for each of three figures
            var unused = List.of(PortBenchmark.measurePort(port, warmUp), PortBenchmark.measurePort(oldPort, warmUp));
            Duration turn = Duration.ofSeconds(run.options().seconds()).dividedBy(2);
            run.eachRound("a port", round -> {
                ReleasePair<Speed> speeds = inTurns(
                        round,
                        () -> PortBenchmark.measurePort(port, turn),
                        () -> PortBenchmark.measurePort(oldPort, turn));
                speeds.report(run, "a port, MiB through one connection", MeasureUnit.PER_SECOND, Speed::mebibytes);
                speeds.report(run, "a port, a round trip, p50", MeasureUnit.MICROS, Speed::roundTripMicros);
                speeds.report(run, "a port, new connections", MeasureUnit.PER_SECOND, Speed::openings);
            });
        }
    }
}
