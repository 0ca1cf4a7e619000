package io.unibus.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
        Map<String, Double> peaks = new TreeMap<>();
        try (NodeUnderTest node = run.deployNode("node-" + mebibytes)) {
            CommandUser user = CommandUser.of(run, run.root(), BusAdmin.of(run, node));
            peaks.put("file put", peakOf(user.command("file", "put", CommandUser.ROOM, source.toString())));
            peaks.put(
                    "file get",
                    peakOf(user.command(
                            "file",
                            "get",
                            CommandUser.ROOM,
                            "source",
                            "-o",
                            directory.resolve("copy").toString())));
            new NodeMemory(node.data()).peakMemory().forEach((name, peak) -> peaks.put("node, " + name, peak));
        }
        if (Files.mismatch(source, directory.resolve("copy")) >= 0) {
            throw new IOException("the copy differs from its source");
        }
        return peaks;
    }

    private static double peakOf(ProcessBuilder builder) throws Exception {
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
