package io.unibus.benchmarks;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** BullMQ on a {@code redis-server} with TLS that syncs each write, if both are installed. The creator closes it, after its probes. */
final class RawBullMq implements AutoCloseable {
    private static final String MAKE_CERTIFICATE =
            "openssl req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out cert.pem -subj /CN=redis -addext subjectAltName=IP:127.0.0.1";

    private final Optional<ChildProcess> redis;
    private final List<String> probe;

    private RawBullMq(Optional<ChildProcess> redis, List<String> probe) {
        this.redis = redis;
        this.probe = probe;
    }

    static RawBullMq start(BenchmarkRun run) throws IOException, InterruptedException {
        String prefix = System.getenv("BULLMQ_PREFIX");
        if (prefix == null || !Stream.of("redis-server", "node", "openssl").allMatch(BenchmarkRun::isInstalled)) {
            run.say("BullMQ is left out: it needs redis-server, node and BULLMQ_PREFIX; see bin/bench --help");
            return new RawBullMq(Optional.empty(), List.of());
        }
        if (!Files.isDirectory(Path.of(prefix, "node_modules/bullmq"))) {
            throw new IOException(
                    "BULLMQ_PREFIX has no BullMQ: run npm install --prefix " + prefix + " bullmq ioredis");
        }
        Path directory = run.scratch().child("redis");
        ChildProcess.secondsOf(new ProcessBuilder(MAKE_CERTIFICATE.split(" ", -1))
                .directory(directory.toFile())
                .redirectError(directory.resolve("log").toFile()));
        String port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) { // Redis cannot choose one
            port = String.valueOf(free.getLocalPort());
        }
        ChildProcess redis = ChildProcess.start(new ProcessBuilder(
                        "redis-server",
                        "--bind",
                        "127.0.0.1",
                        "--port",
                        "0",
                        "--tls-cert-file",
                        "cert.pem",
                        "--tls-key-file",
                        "key.pem",
                        "--tls-auth-clients",
                        "no",
                        "--tls-port",
                        port,
                        "--appendonly",
                        "yes",
                        "--appendfsync",
                        "always",
                        "--save",
                        "")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile()));
        return new RawBullMq(
                Optional.of(redis),
                List.of(
                        "node",
                        run.probe("bullmq.mjs"),
                        prefix,
                        port,
                        directory.resolve("cert.pem").toString()));
    }

    /** Starts that many probes, which connect as soon as the server listens. Returns empty if BullMQ is not installed. */
    Optional<List<LineProcess>> startProbes(JobSetup setup, int count) throws IOException {
        return redis.isEmpty() ? Optional.empty() : Optional.of(setup.start(count, probe.toArray(String[]::new)));
    }

    /** Returns the command of a probe; empty if BullMQ is not installed. */
    Optional<ProcessBuilder> command() {
        return redis.map(running -> new ProcessBuilder(probe).redirectError(ProcessBuilder.Redirect.INHERIT));
    }

    @Override
    public void close() {
        redis.ifPresent(ChildProcess::close);
    }
}
