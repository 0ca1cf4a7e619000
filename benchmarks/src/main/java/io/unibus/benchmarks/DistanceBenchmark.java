package io.unibus.benchmarks;

import io.unibus.client.UnibusClient;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Measures peers whose packets to the node are delayed, in turns with OpenSSH on the same line. */
final class DistanceBenchmark {
    private static final String NEAR = "192.0.2.1";
    private static final String FAR = "192.0.2.2";
    private static final String PORT = ":8420";
    private static final int BULK_MILLIS = 50;
    private static final int COUNTING_MILLIS = 200;
    private static final int STALLED_READERS = 500;

    private final BenchmarkRun run;
    private final LineProcess line;

    private DistanceBenchmark(BenchmarkRun run, LineProcess line) {
        this.run = run;
        this.line = line;
    }

    static void run(BenchmarkRun run) throws Exception {
        if (!Boolean.getBoolean("unibus.bench.own-network")) {
            throw new IOException("this part needs a network namespace: run it as root, with unshare and ip installed");
        }
        ProcessBuilder probe = new ProcessBuilder("python3", run.probe("delay_line.py"), NEAR, FAR)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        try (LineProcess line =
                LineProcess.start(probe, Duration.ofMinutes(10L * run.options().rounds()))) {
            new DistanceBenchmark(run, line).measure();
        }
    }

    private void setRoundTrip(int millis) throws IOException, InterruptedException {
        line.ask(String.valueOf(millis));
    }

    private void measure() throws Exception {
        setRoundTrip(0);
        try (NodeUnderTest node = run.deployNode("node", "--http", NEAR + PORT, "--http-names", FAR + PORT);
                PortServer server = PortServer.start();
                PortTunnel room = new PortTunnel(run.scratch().child("room"));
                PortTunnel ssh = new PortTunnel(run.scratch().child("ssh"))) {
            int sshPort = ssh.throughSsh(server.port(), NEAR, FAR);
            BusAdmin admin = BusAdmin.of(run, node, URI.create("https://" + FAR + PORT));
            CommandUser user = CommandUser.of(run, run.root(), admin);
            countRoundTrips("send", user, "send", CommandUser.ROOM, "hello");
            countRoundTrips("job submit", user, "job", "submit", CommandUser.QUEUE, "later", "hello");
            setRoundTrip(BULK_MILLIS);
            measureFiles(user, ssh);
            try (UnibusClient owner = admin.newClient().connect()) {
                int port = room.throughRoom(run, admin, owner.createRoom(), server.port());
                measurePort(port, sshPort);
                measureStalledReaders(room, port);
            }
        }
    }

    private void countRoundTrips(String name, CommandUser user, String... words) throws Exception {
        run.eachRound(name, round -> {
            setRoundTrip(0);
            double nearby = user.millisOf(words);
            setRoundTrip(COUNTING_MILLIS);
            run.report()
                    .add(
                            "round trips of " + name,
                            MeasureUnit.COUNT,
                            (user.millisOf(words) - nearby) / COUNTING_MILLIS);
        });
    }

    private void measureFiles(CommandUser user, PortTunnel ssh) throws Exception {
        Path file = FileBenchmark.write(run.scratch().path().resolve("file"), CommandUser.FILE_MEBIBYTES);
        String copy = "'" + file.toString().replace("'", "'\\''") + ".copy'";
        ProcessBuilder put =
                ssh.ssh("dd bs=1M conv=fsync status=none of=" + copy).redirectInput(file.toFile());
        ProcessBuilder get = ssh.ssh("cat " + copy);
        BenchmarkReport report = run.report();
        run.eachRound("a file", round -> {
            report.compare(
                    "file put, 256 MiB at 50 ms",
                    MeasureUnit.SECONDS,
                    user.secondsToPut(file),
                    "ssh",
                    ChildProcess.secondsOf(put));
            report.compare(
                    "file get, 256 MiB at 50 ms",
                    MeasureUnit.SECONDS,
                    user.secondsToGet(file),
                    "ssh",
                    ChildProcess.secondsOf(get));
        });
    }

    private void measurePort(int port, int sshPort) throws Exception {
        Duration turn = Duration.ofSeconds(2L * run.options().seconds());
        var unused = PortServer.upload(port, turn) + PortServer.upload(sshPort, turn);
        run.eachRound(
                "a port",
                round -> run.report()
                        .compare(
                                "MiB through a port at 50 ms",
                                MeasureUnit.PER_SECOND,
                                PortServer.upload(port, turn),
                                "ssh",
                                PortServer.upload(sshPort, turn)));
    }

    private void measureStalledReaders(PortTunnel tunnel, int port) throws Exception {
        String what = STALLED_READERS + " stalled readers";
        run.say(what);
        List<Socket> sockets = new ArrayList<>();
        try (Socket echo = PortServer.openEcho(port)) {
            while (sockets.size() < STALLED_READERS) {
                sockets.add(PortServer.openFlood(port));
            }
            Thread.sleep(Duration.ofSeconds(20L * run.options().seconds()).toMillis());
            long begin = System.nanoTime();
            PortServer.echo(echo, new byte[1]);
            run.report().add(what + ", an echo beside them", MeasureUnit.MILLIS, (System.nanoTime() - begin) / 1e6);
            for (Map.Entry<String, ChildProcess> each : tunnel.processes().entrySet()) {
                run.report()
                        .add(
                                what + ", peak of " + each.getKey(),
                                MeasureUnit.MEBIBYTES,
                                NodeMemory.peakOf(each.getValue().process().pid())
                                        .orElseThrow());
            }
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }
}
