package io.unibus.benchmarks;

import io.unibus.benchmarks.CallBenchmark.Requests;
import io.unibus.benchmarks.CallBenchmark.Turn;
import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.Profile;
import io.unibus.client.call.CallRequest;
import io.unibus.client.call.ServiceOffer;
import io.unibus.protocol.frame.MessageType;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/**
 * Measures the libraries for Python and TypeScript in turns with the Java library, all calling one worker in Java.
 *
 * <p>A probe in {@code src/main/probes} says when it has loaded. At the next line it connects and publishes a message.
 * For each line {@code IN_FLIGHT MILLIS} after that it makes calls, and answers with the figures of a {@link Turn}.
 */
final class GatewayBenchmark {
    private static final String JAVA = "the Java library";
    private static final int BYTES = 1_024;
    private static final int IN_FLIGHT = 64;
    private static final int TURNS = 3;

    /** On two busy cores, Java compiles a gateway's code for half a minute. */
    private static final int WARM_UPS = 4;

    private final BenchmarkRun run;
    private final Duration turn;
    private final Duration warmUp;
    private final Semaphore arrived = new Semaphore(0);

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
        this.turn = Duration.ofSeconds(run.options().seconds()).dividedBy(4L * TURNS);
        this.warmUp = Duration.ofSeconds(run.options().warmUp());
    }

    void run() throws Exception {
        try (NodeUnderTest node = run.startNode("node");
                CallPeers peers = new CallPeers(node.url(), node.url())) {
            Path profile = invite("caller", node.url(), peers.caller);
            String room = peers.caller.id().value();
            peers.worker.subscribe(message -> arrived.release());
            peers.worker.serve(
                    ServiceOffer.named("echo").concurrency(IN_FLIGHT),
                    call -> call.reply(MessageType.BYTES, call.bytes()));
            measureStarts(profile, room);

            CallRequest echo = CallRequest.to("echo").bytes(MessageType.BYTES, MessagePath.randomBytes(BYTES));
            Requests java = new Requests(() -> peers.caller.request(echo), () -> peers.caller.requestAsync(echo));
            var unused = CallBenchmark.take(java, IN_FLIGHT, warmUp.multipliedBy(2));
            for (Library library : Library.values()) {
                measureCalls(library, profile, room, java);
            }
            McpBenchmark.measure(run, room, invite("server", node.url(), peers.caller), profile);
        }
    }

    /** Returns the profile of a new member. */
    private Path invite(String name, URI node, BusRoom room) {
        Identity identity = Identity.generate(new SecureRandom());
        room.invite(identity.endpoint());
        return Profile.create(run.scratch().path().resolve(name), identity, List.of(node), List.of())
                .file();
    }

    private void measureStarts(Path profile, String room) throws Exception {
        var unused = millisOfSend(profile, room); // the first start of a member writes its state
        run.eachRound("starts", round -> {
            double send = millisOfSend(profile, room);
            for (Library library : Library.values()) {
                try (LineProcess probe = load(library, profile, room)) {
                    String what = library.label + ", from connect() until its message has arrived";
                    run.report().compare(what, MeasureUnit.MILLIS, connect(probe), "unibus send", send);
                    run.report().add("the gateway, after its start", MeasureUnit.MEBIBYTES, probe.memoryOfChild());
                }
            }
        });
    }

    private double millisOfSend(Path profile, String room) throws Exception {
        String launcher = run.root().resolve("bin/unibus").toString();
        long begin = System.nanoTime();
        try (ChildProcess send = ChildProcess.start(LineProcess.command(run, profile, launcher, "send", room, "hi"))) {
            double millis = millisUntilArrival(begin);
            send.awaitSuccess();
            return millis;
        }
    }

    private LineProcess load(Library library, Path profile, String room) throws IOException {
        return LineProcess.start(run, profile, library.interpreter, run.probe(library.probe), room);
    }

    /** Lets a probe connect, and returns the milliseconds until its message has arrived. */
    private double connect(LineProcess probe) throws Exception {
        var unused = probe.read();
        long begin = System.nanoTime();
        probe.write("connect");
        return millisUntilArrival(begin);
    }

    private double millisUntilArrival(long begin) throws Exception {
        CallBenchmark.acquire(arrived, 1);
        return (System.nanoTime() - begin) / 1e6;
    }

    private void measureCalls(Library library, Path profile, String room, Requests java) throws Exception {
        try (LineProcess probe = load(library, profile, room)) {
            var unused = connect(probe);
            double cold = take(probe, 1, warmUp.dividedBy(2)).perSecond();
            run.report().add(library.label + ", the first calls, 1 in flight", MeasureUnit.PER_SECOND, cold);
            for (int i = 0; i < WARM_UPS; i++) {
                var unusedTurn = take(probe, IN_FLIGHT, warmUp);
            }
            for (int inFlight : List.of(IN_FLIGHT, 1)) {
                String what = library.label + ", calls of 1 KiB, " + inFlight + " in flight";
                run.eachRound(what, round -> {
                    List<Turn> own = new ArrayList<>();
                    List<Turn> theirs = new ArrayList<>();
                    for (int i = 0; i < TURNS; i++) {
                        own.add(take(probe, inFlight, turn));
                        theirs.add(CallBenchmark.take(java, inFlight, turn));
                    }
                    compare(what, MeasureUnit.PER_SECOND, own, theirs, Turn::perSecond);
                    if (inFlight == 1) {
                        compare(what + ", p50", MeasureUnit.MICROS, own, theirs, Turn::medianMicros);
                        compare(what + ", p99", MeasureUnit.MICROS, own, theirs, Turn::p99Micros);
                    }
                });
            }
            run.report().add("the gateway, after the calls", MeasureUnit.MEBIBYTES, probe.memoryOfChild());
        }
    }

    private static Turn take(LineProcess probe, int inFlight, Duration time) throws IOException, InterruptedException {
        String[] figures = probe.ask(inFlight + " " + time.toMillis()).split(" ", -1);
        return new Turn(Double.parseDouble(figures[0]), Double.parseDouble(figures[1]), Double.parseDouble(figures[2]));
    }

    private void compare(String what, MeasureUnit unit, List<Turn> own, List<Turn> java, Function<Turn, Double> of) {
        run.report().compare(what, unit, Turn.median(own, of), JAVA, Turn.median(java, of));
    }
}
