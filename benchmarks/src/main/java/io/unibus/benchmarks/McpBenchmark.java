package io.unibus.benchmarks;

import io.unibus.benchmarks.CallBenchmark.Requests;
import io.unibus.benchmarks.CallBenchmark.Turn;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** Measures a tool call through {@code mcp connect}, a room and {@code mcp expose}, in turns with the same server's own pipes. */
final class McpBenchmark {
    private static final String WHAT = "an MCP tool call through a room";
    private static final String DIRECT = "direct stdio";
    private static final String TEXT = "x".repeat(1_024);

    private McpBenchmark() {}

    static void measure(BenchmarkRun run, String room, Path serverProfile, Path clientProfile) throws Exception {
        String unibus = run.root().resolve("bin/unibus").toString();
        String server =
                run.root().resolve("benchmarks/src/main/probes/mcp-server.mjs").toString();
        Duration turn = Duration.ofSeconds(run.options().seconds()).dividedBy(4);
        ChildProcess expose = ChildProcess.start(
                LineProcess.command(run, serverProfile, unibus, "mcp", "expose", room, "echo", "--", "node", server));
        try (expose;
                LineProcess direct = LineProcess.start(run, clientProfile, "node", server);
                LineProcess bridge = LineProcess.start(run, clientProfile, unibus, "mcp", "connect", room, "echo")) {
            Requests near = initialize(direct);
            Requests far = initialize(bridge);
            var unused =
                    CallBenchmark.take(far, 1, Duration.ofSeconds(run.options().warmUp()));
            unused = CallBenchmark.take(near, 1, turn);
            run.eachRound(WHAT, round -> {
                Turn own = CallBenchmark.take(far, 1, turn);
                Turn theirs = CallBenchmark.take(near, 1, turn);
                BenchmarkReport report = run.report();
                report.compare(WHAT + ", p50", MeasureUnit.MICROS, own.medianMicros(), DIRECT, theirs.medianMicros());
                report.compare(WHAT + ", p99", MeasureUnit.MICROS, own.p99Micros(), DIRECT, theirs.p99Micros());
            });
        }
    }

    /** Begins a session, and returns its tool calls, which are made one at a time. */
    private static Requests initialize(LineProcess server) throws IOException, InterruptedException {
        request(server, 0, "initialize", """
                {"protocolVersion":"2025-11-25","capabilities":{},"clientInfo":{"name":"bench","version":"1"}}""");
        server.write("{\"jsonrpc\":\"2.0\",\"method\":\"notifications/initialized\"}");
        AtomicLong ids = new AtomicLong();
        String call = "{\"name\":\"echo\",\"arguments\":{\"text\":\"" + TEXT + "\"}}";
        return Requests.oneAtATime(() -> request(server, ids.incrementAndGet(), "tools/call", call));
    }

    private static String request(LineProcess server, long id, String method, String params)
            throws IOException, InterruptedException {
        String answer = server.ask(
                "{\"jsonrpc\":\"2.0\",\"id\":" + id + ",\"method\":\"" + method + "\",\"params\":" + params + "}");
        if (!answer.contains("\"result\"")) {
            throw new IOException(method + " was answered with " + answer);
        }
        return answer;
    }
}
