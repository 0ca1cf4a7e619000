package io.unibus.benchmarks;

import java.nio.file.Path;

/** Times whole commands beside their node: a message with TLS and without, and a file with this build and with the last release. */
final class CommandBenchmark {
    private static final String RELEASE = "the last release";

    private CommandBenchmark() {}

    static void run(BenchmarkRun run) throws Exception {
        Path file = FileBenchmark.write(run.scratch().path().resolve("file"), CommandUser.FILE_MEBIBYTES);
        Path release = BenchmarkRun.release();
        try (NodeUnderTest node = run.deployNode("node");
                NodeUnderTest plainNode = run.startNode("plain", "--bus-auth", "enforce");
                NodeUnderTest oldNode = NodeUnderTest.startRelease(
                        release, run.scratch().child("release"), NodeUnderTest.asDeployed())) {
            CommandUser own = CommandUser.of(run, run.root(), BusAdmin.of(run, node));
            CommandUser plain = CommandUser.of(run, run.root(), BusAdmin.of(run, plainNode));
            CommandUser old = CommandUser.of(run, release, BusAdmin.of(run, oldNode));
            BenchmarkReport report = run.report();
            String[] send = {"send", CommandUser.ROOM, "hello"};
            run.eachRound(
                    "send",
                    round -> report.compare(
                            "send", MeasureUnit.MILLIS, own.millisOf(send), "without TLS", plain.millisOf(send)));
            run.eachRound("a file", round -> {
                report.compare(
                        "file put, 256 MiB",
                        MeasureUnit.SECONDS,
                        own.secondsToPut(file),
                        RELEASE,
                        old.secondsToPut(file));
                report.compare(
                        "file get, 256 MiB",
                        MeasureUnit.SECONDS,
                        own.secondsToGet(file),
                        RELEASE,
                        old.secondsToGet(file));
            });
        }
    }
}
