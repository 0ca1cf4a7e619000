package io.unibus.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/** A worker and a client of one system, which answer the commands of {@code steps.mjs}. Their group ends them. */
final class StepCrew {
    /** A signal within a short wait takes milliseconds, so one sample would say little. */
    private static final int SHORT_WAITS = 3;

    private final ProcessGroup group;
    private final ProcessBuilder workerCommand;
    private final LineProcess client;
    private LineProcess worker;

    private StepCrew(ProcessGroup group, ProcessBuilder workerCommand, LineProcess worker, LineProcess client) {
        this.group = group;
        this.workerCommand = workerCommand;
        this.worker = worker;
        this.client = client;
    }

    private static StepCrew start(ProcessGroup group, ProcessBuilder worker, ProcessBuilder client)
            throws IOException, InterruptedException {
        return new StepCrew(group, worker, group.startReady(worker), group.startReady(client));
    }

    /** Starts a crew of unibus in a new queue, with private gateways. */
    static StepCrew startBundle(ProcessGroup group, BundleUnderTest bundle) throws IOException, InterruptedException {
        return startBundle(group, bundle, bundle.probe(bundle.worker()));
    }

    /** Starts a crew of unibus in a new queue, whose worker finds its gateway as the given probe does. */
    static StepCrew startBundle(ProcessGroup group, BundleUnderTest bundle, ProcessBuilder probe)
            throws IOException, InterruptedException {
        String queue = bundle.newRoom(JobSetup.QUEUE);
        group.onClose(() -> bundle.deleteRoom(queue));
        return startIn(queue, group, bundle, probe);
    }

    static StepCrew startIn(String queue, ProcessGroup group, BundleUnderTest bundle, ProcessBuilder probe)
            throws IOException, InterruptedException {
        ProcessBuilder client = bundle.script(bundle.owner(), "steps-unibus.mjs", queue);
        List<String> worker = new ArrayList<>(client.command());
        worker.add("worker");
        client.command().add("client");
        return start(group, probe.command(worker), client);
    }

    /** Starts the server and a crew of DBOS or Restate. Returns empty if no variable names its packages. */
    static Optional<StepCrew> startPeer(ProcessGroup group, BenchmarkRun run, String name)
            throws IOException, InterruptedException {
        String variable = name.toUpperCase(Locale.ROOT) + "_PREFIX";
        String named = System.getenv(variable);
        if (named == null) {
            run.say(name + " is left out: it needs " + variable + "; see bin/bench --help");
            return Optional.empty();
        }
        Path prefix = Path.of(named).toAbsolutePath();
        if (!Files.isDirectory(prefix.resolve("node_modules"))) {
            throw new IOException(variable + " has no node_modules: see bin/bench --help");
        }
        String script = run.probe("steps-" + name.toLowerCase(Locale.ROOT) + ".mjs");
        Path directory = run.scratch().child(name);
        Function<String, ProcessBuilder> command = role -> new ProcessBuilder("node", script, prefix.toString(), role)
                .directory(directory.toFile())
                .redirectError(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("log").toFile()));
        group.startReady(command.apply("server"));
        return Optional.of(start(group, command.apply("worker"), command.apply("client")));
    }

    LineProcess worker() {
        return worker;
    }

    LineProcess client() {
        return client;
    }

    double stepsPerSecond(long millis) throws IOException, InterruptedException {
        return client.askNumber("rate " + millis);
    }

    double millisPerStep(long millis) throws IOException, InterruptedException {
        worker.ask("reset");
        client.ask("sequence " + millis);
        return worker.askNumber("gap");
    }

    double millisToWakeSoon(int steps) throws IOException, InterruptedException {
        begin("beginShort " + SHORT_WAITS + " " + steps, SHORT_WAITS * steps);
        return millisToResult();
    }

    double millisToWakeParked(int steps) throws IOException, InterruptedException {
        park(steps);
        return millisToResult();
    }

    /** Replaces the worker while a job waits. The time begins when the new one is ready. */
    double millisToWakeOnNewWorker(int steps) throws IOException, InterruptedException {
        park(steps);
        worker.close();
        worker = group.startReady(workerCommand);
        return millisToResult();
    }

    private void park(int steps) throws IOException, InterruptedException {
        begin("beginLong " + steps, steps);
        client.ask("parked");
    }

    private void begin(String command, int steps) throws IOException, InterruptedException {
        worker.ask("reset");
        client.ask(command);
        worker.ask("awaitSteps " + steps);
        worker.ask("reset");
    }

    private double millisToResult() throws IOException, InterruptedException {
        double millis = client.askNumber("signal");
        worker.ask("checkSteps 0");
        return millis;
    }
}
