package io.unibus.benchmarks;

import io.unibus.benchmarks.CallBenchmark.Requests;
import io.unibus.benchmarks.CallBenchmark.Turn;
import io.unibus.client.Profile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Measures the libraries for Python and TypeScript in turns with a release and the Java library, all calling one worker in Java.
 *
 * <p>A probe in {@code src/main/probes} says when it has loaded. At the next line it connects, makes a call, and says so.
 * For each line {@code IN_FLIGHT MILLIS} after that it makes calls, and answers with the figures of a {@link Turn}.
 */
final class GatewayBenchmark {
    private static final String JAVA = "the Java library";
    private static final String RELEASE = "the release";
    private static final int IN_FLIGHT = 64;
    private static final int TURNS = 3;

    private final BenchmarkRun run;
    private final Duration turn;
    private final Duration warmUp;

    private enum Library {
        PYTHON("Python", "python3", "probe.py"),
        TYPESCRIPT("TypeScript", "node", "probe.mjs");

        final String label;
        final String interpreter;
        final String probe;

        Library(String label, String interpreter, String probe) {
            this.label = label;
            this.interpreter = interpreter;
            this.probe = probe;
        }
    }

    GatewayBenchmark(BenchmarkRun run) {
        this.run = run;
        this.turn = Duration.ofSeconds(run.options().seconds()).dividedBy(3L * TURNS);
        this.warmUp = Duration.ofSeconds(run.options().warmUp());
    }

    void run() throws Exception {
        try (NodeUnderTest node = run.deployNode("node");
                CallPeers peers = new CallPeers(BusAdmin.of(run, node), node.url())) {
            Path profile = invite("caller", peers);
            String room = peers.caller.id().value();
            GatewayBuild own = GatewayBuild.current(run, profile);
            Optional<GatewayBuild> release = GatewayBuild.release(run, invite("release", peers));
            Requests java = Requests.ofEcho(peers.caller, peers.worker);
            var unused = CallBenchmark.take(java, IN_FLIGHT, warmUp);
            for (Library library : Library.values()) {
                measureStarts(library, own, release, room);
                try (LineProcess probe = load(library, own, room);
                        LineProcess released = release.isPresent() ? load(library, release.get(), room) : null;
                        LineProcess nats = library == Library.TYPESCRIPT ? loadNats(own, peers) : null) {
                    measureCalls(library, probe, warmUp(library, probe, released, nats), java);
                }
            }
            BurstBenchmark.measure(run, own, room);
            McpBenchmark.measure(run, room, invite("server", peers), profile);
        }
    }

    /** Returns the profile of a new member. */
    private Path invite(String name, CallPeers peers) {
        Profile profile = peers.admin.newProfile(run.scratch().path().resolve(name));
        peers.caller.invite(profile.identity().endpoint());
        return profile.file();
    }

    private LineProcess load(Library library, GatewayBuild build, String room) throws IOException {
        return build.start(
                library.interpreter,
                run.probe(library.probe),
                room,
                build.tree().toString());
    }

    private @Nullable LineProcess loadNats(GatewayBuild build, CallPeers peers) throws Exception {
        String prefix = System.getenv("NATS_JS_PREFIX");
        if (prefix == null) {
            run.say("nats.js is left out: it needs NATS_JS_PREFIX; see bin/bench --help");
            return null;
        }
        peers.bareWorker
                .createDispatcher(request -> peers.bareWorker.publish(request.getReplyTo(), request.getData()))
                .subscribe(peers.admin.bareSubject("echo"));
        peers.bareWorker.flush(MessagePath.LIMIT);
        return build.start(
                "node",
                run.probe("nats.mjs"),
                prefix,
                String.valueOf(peers.bareWorker.getConnectedUrl()),
                String.valueOf(peers.admin.profile().file().getParent()),
                peers.admin.bareSubject("echo"));
    }

    private void measureStarts(Library library, GatewayBuild own, Optional<GatewayBuild> release, String room)
            throws Exception {
        var unused = start(library, own, room, turn); // a first start writes the state and the launcher's cache
        if (release.isPresent()) {
            unused = start(library, release.get(), room, turn);
        }
        Duration time = warmUp.dividedBy(2);
        run.eachRound(library.label + ", a new gateway", round -> {
            List<Start> before = release.isPresent() ? List.of(start(library, release.get(), room, time)) : List.of();
            Start now = start(library, own, room, time);
            run.report()
                    .compare(
                            library.label + ", from connect() to the first reply",
                            MeasureUnit.MILLIS,
                            now.millis(),
                            RELEASE,
                            before.stream().mapToDouble(Start::millis).findFirst());
            run.report()
                    .compare(
                            library.label + ", the first calls, 1 in flight",
                            MeasureUnit.PER_SECOND,
                            now.rate(),
                            RELEASE,
                            before.stream().mapToDouble(Start::rate).findFirst());
        });
    }

    /** The time to a new gateway's first reply, and its calls a second after that. */
    private record Start(double millis, double rate) {}

    private Start start(Library library, GatewayBuild build, String room, Duration time) throws Exception {
        try (LineProcess probe = load(library, build, room)) {
            return new Start(connect(probe), take(probe, 1, time).perSecond());
        }
    }

    /** Lets a probe connect, and returns the milliseconds until it has its first reply. */
    private static double connect(LineProcess probe) throws Exception {
        var unused = probe.read();
        long begin = System.nanoTime();
        unused = probe.ask("connect");
        return (System.nanoTime() - begin) / 1e6;
    }

    /** Warms the probes up, and returns those that are baselines, by name. */
    private Map<String, LineProcess> warmUp(
            Library library, LineProcess own, @Nullable LineProcess released, @Nullable LineProcess nats)
            throws Exception {
        run.say(library.label + ", the warm-up");
        Map<String, LineProcess> baselines = new LinkedHashMap<>();
        warmUp(own, warmUp.multipliedBy(2));
        if (released != null) {
            warmUp(released, warmUp.multipliedBy(2));
            baselines.put(RELEASE, released);
        }
        if (nats != null) {
            warmUp(nats, warmUp.dividedBy(2));
            baselines.put("nats.js, unencrypted", nats);
        }
        return baselines;
    }

    private static void warmUp(LineProcess probe, Duration time) throws Exception {
        var unusedMillis = connect(probe);
        var unused = take(probe, 1, time.dividedBy(10));
        unused = take(probe, IN_FLIGHT, time);
    }

    private void measureCalls(Library library, LineProcess probe, Map<String, LineProcess> baselines, Requests java)
            throws Exception {
        for (int inFlight : List.of(IN_FLIGHT, 1)) {
            String what = library.label + ", calls of 1 KiB, " + inFlight + " in flight";
            run.eachRound(what, round -> {
                List<Turn> own = new ArrayList<>();
                Map<String, List<Turn>> others = new LinkedHashMap<>();
                for (int i = 0; i < TURNS; i++) {
                    own.add(take(probe, inFlight, turn));
                    for (Map.Entry<String, LineProcess> other : baselines.entrySet()) {
                        others.computeIfAbsent(other.getKey(), first -> new ArrayList<>())
                                .add(take(other.getValue(), inFlight, turn));
                    }
                    others.computeIfAbsent(JAVA, first -> new ArrayList<>())
                            .add(CallBenchmark.take(java, inFlight, turn));
                }
                compare(what, MeasureUnit.PER_SECOND, own, others, Turn::perSecond);
                if (inFlight == 1) {
                    compare(what + ", p50", MeasureUnit.MICROS, own, others, Turn::medianMicros);
                    compare(what + ", p99", MeasureUnit.MICROS, own, others, Turn::p99Micros);
                }
            });
        }
        run.report().add("the gateway, after the calls", MeasureUnit.MEBIBYTES, probe.memoryOfChild());
    }

    private static Turn take(LineProcess probe, int inFlight, Duration time) throws IOException, InterruptedException {
        String[] figures = probe.ask(inFlight + " " + time.toMillis()).split(" ", -1);
        return new Turn(Double.parseDouble(figures[0]), Double.parseDouble(figures[1]), Double.parseDouble(figures[2]));
    }

    private void compare(
            String what, MeasureUnit unit, List<Turn> own, Map<String, List<Turn>> others, Function<Turn, Double> of) {
        others.forEach(
                (name, turns) -> run.report().compare(what, unit, Turn.median(own, of), name, Turn.median(turns, of)));
    }
}
