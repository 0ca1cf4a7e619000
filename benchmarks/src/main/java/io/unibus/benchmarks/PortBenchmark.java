package io.unibus.benchmarks;

import io.unibus.benchmarks.CallBenchmark.Requests;
import io.unibus.benchmarks.CallBenchmark.Turn;
import io.unibus.client.BusRoom;
import io.unibus.client.call.CallRequest;
import io.unibus.client.call.OutgoingCall;
import io.unibus.protocol.frame.MessageType;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** Measures a TCP port in turns with plain calls, and with {@code ssh -R} joined to {@code ssh -L}. */
final class PortBenchmark {
    private static final int IDLE_CONNECTIONS = 500;
    private static final byte[] SMALL = MessagePath.randomBytes(64);

    private final BenchmarkRun run;
    private final Duration turn;

    record Speed(double mebibytes, double roundTripMicros, double openings) {}

    PortBenchmark(BenchmarkRun run) {
        this.run = run;
        this.turn = Duration.ofSeconds(run.options().seconds()).dividedBy(2);
    }

    void run() throws Exception {
        try (NodeUnderTest node = run.deployNode("node");
                CallPeers peers = new CallPeers(BusAdmin.of(run, node), node.url());
                PortServer server = PortServer.start();
                PortTunnel room = new PortTunnel(run.scratch().child("room"));
                PortTunnel ssh = new PortTunnel(run.scratch().child("ssh"))) {
            peers.worker.serve("echo", call -> call.reply(MessageType.BYTES, call.bytes()));
            peers.worker.serve("count", call -> call.reply(MessageType.BYTES, PortServer.count(call.input())));
            int port = room.throughRoom(run, peers.admin, peers.caller, server.port());
            OptionalInt sshPort = startSsh(ssh, server.port());
            run.say("warming up");
            Duration warmUp = Duration.ofSeconds(run.options().warmUp());
            var unused = List.of(measurePort(port, warmUp), measureCalls(peers.caller, warmUp));
            run.eachRound("a TCP port", round -> {
                Speed own = measurePort(port, turn);
                compare(own, "a call", measureCalls(peers.caller, turn));
                if (sshPort.isPresent()) {
                    compare(own, "ssh", measurePort(sshPort.getAsInt(), turn));
                }
            });
            measureIdle(room, port);
        }
    }

    private OptionalInt startSsh(PortTunnel tunnel, int target) throws InterruptedException {
        try {
            return OptionalInt.of(tunnel.throughSsh(target, "127.0.0.1", "127.0.0.1"));
        } catch (IOException e) {
            run.say("ssh is left out (Debian: apt-get install openssh-server): " + e.getMessage());
            return OptionalInt.empty();
        }
    }

    static Speed measurePort(int port, Duration time) throws Exception {
        try (Socket echo = PortServer.openEcho(port)) {
            return new Speed(
                    PortServer.upload(port, time),
                    repeat(() -> PortServer.echo(echo, SMALL), time).medianMicros(),
                    repeat(
                                    () -> {
                                        PortServer.openEcho(port).close();
                                        return port;
                                    },
                                    time)
                            .perSecond());
        }
    }

    private static Speed measureCalls(BusRoom room, Duration time) throws Exception {
        CallRequest echo = CallRequest.to("echo").bytes(MessageType.BYTES, SMALL);
        Turn requests = repeat(() -> room.request(echo), time);
        try (OutgoingCall call = room.call("count")) {
            return new Speed(
                    PortServer.upload(call.output(), call::finish, call.input(), time),
                    requests.medianMicros(),
                    requests.perSecond());
        }
    }

    private static Turn repeat(Callable<?> action, Duration time) throws Exception {
        return CallBenchmark.take(Requests.oneAtATime(action), 1, time);
    }

    private void compare(Speed own, String baseline, Speed other) {
        String beside = ", beside " + baseline;
        BenchmarkReport report = run.report();
        report.compare(
                "MiB through one connection" + beside,
                MeasureUnit.PER_SECOND,
                own.mebibytes,
                baseline,
                other.mebibytes);
        report.compare(
                "a round trip of 64 bytes, p50" + beside,
                MeasureUnit.MICROS,
                own.roundTripMicros,
                baseline,
                other.roundTripMicros);
        report.compare(
                "new connections, one at a time" + beside,
                MeasureUnit.PER_SECOND,
                own.openings,
                baseline,
                other.openings);
    }

    private void measureIdle(PortTunnel tunnel, int port) throws Exception {
        String what = IDLE_CONNECTIONS + " idle connections";
        run.say(what);
        List<Socket> sockets = new ArrayList<>();
        try {
            while (sockets.size() < IDLE_CONNECTIONS) {
                sockets.add(PortServer.openEcho(port));
            }
            Thread.sleep(10 * turn.toMillis()); // the compiler comes to rest
            for (Map.Entry<String, ChildProcess> each : tunnel.processes().entrySet()) {
                measureProcess(what + ", " + each.getKey(), each.getValue().process());
            }
            for (Socket socket : sockets) {
                PortServer.echo(socket, SMALL);
            }
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    private void measureProcess(String what, Process process) throws IOException, InterruptedException {
        long millis = 10 * turn.toMillis(); // a multiple of the 5 s between the acknowledgements of an idle call
        Duration before = process.info().totalCpuDuration().orElseThrow();
        Thread.sleep(millis);
        Duration used = process.info().totalCpuDuration().orElseThrow().minus(before);
        run.report().add(what + ": CPU", MeasureUnit.PERCENT, 100.0 * used.toMillis() / millis);
        run.report().add(what + ": resident memory", MeasureUnit.MEBIBYTES, NodeMemory.mebibytes(process.pid()));
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
            run.report().add(what + ": threads", MeasureUnit.COUNT, (double) threads.count());
        }
    }
}
