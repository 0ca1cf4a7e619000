package io.unibus.benchmarks;

import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.embeddednats.NatsAccount;
import io.unibus.embeddednats.NatsBinary;
import io.unibus.embeddednats.NatsServer;
import io.unibus.embeddednats.NatsUser;
import io.unibus.embeddednats.ProbeLogin;
import io.unibus.embeddednats.ServerConfig;
import io.unibus.protocol.CreateRoomRequest;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.RequestSignature;
import io.unibus.protocol.SignedRequest;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Measures the cost of bus-auth {@code enforce}: authorized reads compared with those in {@code off} and with plain
 * Undertow, logins by auth callout compared with those of nats-server's own NKey users, the time to start,
 * and that until a new room can be used.
 */
final class AccessBenchmark {
    private static final List<Integer> CLIENTS = List.of(1, 16);
    /** The number of reads; they are signed before the measurement begins, and signatures are valid for 30 s. */
    private static final int READS = 10_000;

    private static final int LOGINS = 2_000;
    private static final int TIMED_LOGINS = 200;
    private static final List<Integer> ROOM_COUNTS = List.of(1, 100, 1_000);
    /** The number of logins before the measurement: the first thousands are slow, while Java compiles. */
    private static final int FIRST_LOGINS = 10_000;
    /** About the size of a room in JSON. */
    private static final long ANSWER_BYTES = 400;

    private static final String ROOM = "/rooms/read";

    private final BenchmarkRun run;

    AccessBenchmark(BenchmarkRun run) {
        this.run = run;
    }

    void run() throws Exception {
        run.eachRound("requests and logins", round -> {
            try (ScratchDirectory scratch =
                    ScratchDirectory.create(run.scratch().path())) {
                Map<Integer, Baseline> raw = measureRaw(scratch);
                measure(scratch, "off", raw);
                measure(scratch, "enforce", raw);
            }
        });
    }

    /** Rates of what is underneath, per second. */
    private record Baseline(double reads, double logins) {}

    private void measure(ScratchDirectory scratch, String mode, Map<Integer, Baseline> raw) throws Exception {
        Path directory = scratch.child(mode);
        Identity reader = Identity.create(directory.resolve("reader.seed"));
        NodeUnderTest.start(run.root(), directory).close(); // the first start of a directory unpacks nats-server
        unibus(
                "user",
                "add",
                reader.endpoint().nkey(),
                "--handle",
                "reader",
                "--admin",
                "--data-dir",
                directory.resolve("data").toString());
        try (NodeUnderTest node = NodeUnderTest.start(run.root(), directory, "--bus-auth", mode)) {
            run.report().add(mode + ", start", MeasureUnit.MILLIS, node.millisByNode());
            ControlPlaneClient.of(node.url(), reader)
                    .createRoom(CreateRoomRequest.fromJson(
                            JsonObject.parse("{\"room_id\":\"read\",\"policy\":{\"encrypted\":false}}"
                                    .getBytes(StandardCharsets.UTF_8))));
            logIn(node.bus(), reader);
            for (int clients : CLIENTS) {
                Baseline baseline = Objects.requireNonNull(raw.get(clients));
                compare(
                        mode + ", GET /rooms/ID, " + clients + " at once",
                        reads(node.url(), ROOM, reader, clients),
                        "bare Undertow",
                        baseline.reads());
                compare(
                        mode + ", logins to the bus, " + clients + " at once",
                        logins(node.bus(), reader, clients, LOGINS),
                        "bare nats-server",
                        baseline.logins());
            }
            if (mode.equals("enforce")) {
                new NewRoomBenchmark(run, node, reader, directory).measure();
                measureLoginsByRooms(node, reader);
            }
        }
    }

    /** Measures logins of a member of more and more rooms, each of which the answer to the login names. */
    private void measureLoginsByRooms(NodeUnderTest node, Identity member) throws Exception {
        ControlPlaneClient control = ControlPlaneClient.of(node.url(), member);
        int rooms = 1;
        for (int wanted : ROOM_COUNTS) {
            for (; rooms < wanted; rooms++) {
                control.createRoom(CreateRoomRequest.unencrypted(Optional.empty(), Optional.empty()));
            }
            OperationTimes times = new OperationTimes();
            for (int i = 0; i < TIMED_LOGINS; i++) {
                times.time(() -> BusLogin.logInAndOut(node.bus(), member));
            }
            run.report().add("enforce, login, rooms: " + rooms, MeasureUnit.MILLIS, times.p50());
        }
    }

    private void compare(String what, double figure, String baseline, double baselineFigure) {
        run.report().compare(what, MeasureUnit.PER_SECOND, figure, baseline, baselineFigure);
    }

    /** Measures what is underneath, by the number of clients. */
    private static Map<Integer, Baseline> measureRaw(ScratchDirectory scratch) throws Exception {
        Path directory = scratch.child("raw");
        Identity reader = Identity.create(directory.resolve("reader.seed"));
        ServerConfig config = ServerConfig.builder("raw")
                .account(new NatsAccount(
                        "BUS", false, List.of(NatsUser.nkey(reader.endpoint().nkey()))))
                .build();
        Map<Integer, Baseline> baselines = new HashMap<>();
        try (RawHttp http = RawHttp.start(directory.resolve("undertow.log"));
                NatsServer server = NatsServer.builder(
                                NatsBinary.bundled().installInto(directory.resolve("bin")),
                                config,
                                directory.resolve("run"))
                        .probeLogin(ProbeLogin.nkey(reader.endpoint().nkey(), reader::sign))
                        .build()) {
            server.start(Duration.ofSeconds(30));
            URI bus = URI.create("nats://" + server.clientAddress());
            logIn(bus, reader);
            for (int clients : CLIENTS) {
                baselines.put(
                        clients,
                        new Baseline(
                                reads(
                                        http.url(ANSWER_BYTES),
                                        http.url(ANSWER_BYTES).getPath(),
                                        reader,
                                        clients),
                                logins(bus, reader, clients, LOGINS)));
            }
        }
        return baselines;
    }

    /** Returns reads per second. Requests are signed in every mode, so that all send the same bytes. */
    private static double reads(URI url, String path, Identity reader, int clients) throws Exception {
        ConcurrentLinkedQueue<String> signed = new ConcurrentLinkedQueue<>();
        for (int i = 0; i < READS; i++) {
            RequestSignature signature = RequestSignature.of(
                    reader.endpoint(), Instant.now(), UUID.randomUUID().toString(), false);
            byte[] base = signature.base(SignedRequest.of("GET", url.resolve(path), Optional.empty()));
            signed.add(RequestSignature.INPUT_FIELD + ": " + signature.inputField() + "\r\n"
                    + RequestSignature.SIGNATURE_FIELD + ": " + RequestSignature.signatureField(reader.sign(base))
                    + "\r\n");
        }
        return perSecond(READS, clients, () -> {
            try (HttpCaller caller = new HttpCaller(url, reader.endpoint().nkey())) {
                for (String fields = signed.poll(); fields != null; fields = signed.poll()) {
                    caller.get(path, fields);
                }
                return null;
            }
        });
    }

    private static void logIn(URI bus, Identity identity) throws Exception {
        logins(bus, identity, 16, FIRST_LOGINS);
    }

    private static double logins(URI bus, Identity identity, int clients, int count) throws Exception {
        return perSecond(count, clients, () -> {
            for (int i = 0; i < count / clients; i++) {
                BusLogin.logInAndOut(bus, identity);
            }
            return null;
        });
    }

    private static double perSecond(int count, int clients, Callable<Void> work) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(clients);
        try {
            long begin = System.nanoTime();
            List<Future<Void>> running = new ArrayList<>();
            for (int i = 0; i < clients; i++) {
                running.add(threads.submit(work));
            }
            for (Future<Void> each : running) {
                each.get();
            }
            return count / ((System.nanoTime() - begin) / 1e9);
        } finally {
            threads.shutdownNow();
        }
    }

    private void unibus(String... arguments) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of(run.root().resolve("bin/unibus").toString()));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        if (!process.waitFor(30, TimeUnit.SECONDS) || process.exitValue() != 0) {
            throw new IOException(String.join(" ", command) + " failed");
        }
    }
}
