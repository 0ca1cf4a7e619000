package io.unibus.benchmarks;

import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Compares the peak memory of {@code unibus file} and of a new node for two sizes of a file, with the launcher's heaps. */
final class FileMemoryBenchmark {
    private final BenchmarkRun run;

    FileMemoryBenchmark(BenchmarkRun run) {
        this.run = run;
    }

    void run() throws Exception {
        Map<String, Double> small = peaksFor(200);
        peaksFor(2048)
                .forEach((what, peak) -> run.report()
                        .compare(
                                what + ", 2 GiB",
                                MeasureUnit.MEBIBYTES,
                                peak,
                                "200 MiB",
                                Objects.requireNonNull(small.get(what))));
    }

    private Map<String, Double> peaksFor(int mebibytes) throws Exception {
        run.say(mebibytes + " MiB");
        Path directory = run.scratch().child("peer-" + mebibytes);
        Path source = FileBenchmark.write(directory.resolve("source"), mebibytes);
        Identity identity = Identity.create(directory.resolve("seed"));
        Map<String, Double> peaks = new TreeMap<>();
        try (NodeUnderTest node = run.startNode("node-" + mebibytes);
                UnibusClient client = UnibusClient.builder(node.url())
                        .identity(identity)
                        .stateless()
                        .connect()) {
            String room = client.createRoom().id().value();
            peaks.put("file put", peakOf(node, directory, "put", room, "source"));
            peaks.put("file get", peakOf(node, directory, "get", room, "source", "-o", "copy"));
            new NodeMemory(node.data()).peakMemory().forEach((name, peak) -> peaks.put("node, " + name, peak));
        }
        if (Files.mismatch(source, directory.resolve("copy")) >= 0) {
            throw new IOException("the copy differs from its source");
        }
        return peaks;
    }

    private double peakOf(NodeUnderTest node, Path directory, String... words) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(
                        run.root().resolve("bin/unibus").toString(), "file")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile());
        builder.command().addAll(List.of(words));
        builder.environment()
                .putAll(Map.of(
                        "JAVA_HOME",
                        System.getProperty("java.home"),
                        "UNIBUS_URL",
                        node.url().toString(),
                        "UNIBUS_IDENTITY",
                        "seed",
                        "XDG_STATE_HOME",
                        directory.toString()));
        double peak = 0;
        try (ChildProcess command = ChildProcess.start(builder)) {
            while (!command.process().waitFor(20, TimeUnit.MILLISECONDS)) {
                peak = NodeMemory.peakOf(command.process().pid()).orElse(peak);
            }
            command.awaitSuccess();
        }
        return peak;
    }
}
