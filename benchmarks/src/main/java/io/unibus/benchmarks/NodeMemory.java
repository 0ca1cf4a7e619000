package io.unibus.benchmarks;

import io.unibus.protocol.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Measures the memory of the node that runs in a data directory. */
record NodeMemory(Path data) {
    private static final Pattern TOTAL = Pattern.compile("(?m)^Total\\s+\\d+\\s+(\\d+)");
    private static final Pattern PEAK = Pattern.compile("(?m)^VmHWM:\\s+(\\d+) kB");
    private static final Pattern RSS = Pattern.compile("(?m)^VmRSS:\\s+(\\d+) kB");

    /** Returns the resident memory of the Java process and of its child, by name, in MiB. */
    Map<String, Double> residentMemory() throws IOException {
        Map<String, Double> memory = new LinkedHashMap<>();
        memory.put("Java", mebibytes(pid("pid")));
        memory.put("nats-server", mebibytes(pid("child_pid")));
        return memory;
    }

    /** Returns the MiB of the node's heap that are in use after a garbage collection, which this causes. */
    double liveHeap() throws IOException, InterruptedException {
        return liveHeap(pid("pid"), data.resolveSibling("heap.out"));
    }

    /** Returns the live heap of any Java process, and leaves its histogram in a file. */
    static double liveHeap(long pid, Path output) throws IOException, InterruptedException {
        try (ChildProcess jcmd = ChildProcess.start(new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin/jcmd").toString(),
                        Long.toString(pid),
                        "GC.class_histogram")
                .redirectErrorStream(true)
                .redirectOutput(output.toFile()))) {
            jcmd.awaitSuccess();
        }
        Matcher total = TOTAL.matcher(Files.readString(output));
        if (!total.find()) {
            throw new IOException(output + " has no total");
        }
        return Double.parseDouble(total.group(1)) / (1 << 20);
    }

    /** Returns the resident memory of any process. */
    static double mebibytes(long pid) throws IOException {
        Matcher resident = RSS.matcher(Files.readString(Path.of("/proc", Long.toString(pid), "status")));
        if (!resident.find()) {
            throw new IOException("process " + pid + " has no resident memory");
        }
        return Double.parseDouble(resident.group(1)) / 1024;
    }

    /** Returns the highest resident memory that any process has had; empty if it has ended. */
    static Optional<Double> peakOf(long pid) {
        try {
            return PEAK.matcher(Files.readString(Path.of("/proc", Long.toString(pid), "status")))
                    .results()
                    .findFirst()
                    .map(peak -> Double.parseDouble(peak.group(1)) / 1024);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Returns the Java process and its child. */
    List<ProcessHandle> processes() throws IOException {
        return List.of(
                ProcessHandle.of(pid("pid")).orElseThrow(),
                ProcessHandle.of(pid("child_pid")).orElseThrow());
    }

    private long pid(String field) throws IOException {
        return JsonObject.parse(Files.readAllBytes(data.resolve("node.json"))).requiredLong(field);
    }
}
