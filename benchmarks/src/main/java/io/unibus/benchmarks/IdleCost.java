package io.unibus.benchmarks;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The resources that a host needs for an idle node and its server, as the mean of all hosts.
 *
 * @param percent the share of one core
 * @param mebibytes the resident memory
 */
record IdleCost(double percent, double mebibytes) {

    /** Waits for half of a time, in which background work ends, and then measures for that time. */
    static IdleCost measure(List<Path> dataDirectories, Duration time) throws IOException, InterruptedException {
        List<ProcessHandle> processes = new ArrayList<>();
        for (Path data : dataDirectories) {
            processes.addAll(new NodeMemory(data).processes());
        }
        Thread.sleep(time.toMillis() / 2);
        long before = cpuNanos(processes);
        long begin = System.nanoTime();
        Thread.sleep(time.toMillis());
        double percent = 100.0 * (cpuNanos(processes) - before) / (System.nanoTime() - begin);
        double mebibytes = 0;
        for (ProcessHandle process : processes) {
            mebibytes += NodeMemory.mebibytes(process.pid());
        }
        return new IdleCost(percent / dataDirectories.size(), mebibytes / dataDirectories.size());
    }

    private static long cpuNanos(List<ProcessHandle> processes) {
        return processes.stream()
                .mapToLong(process ->
                        process.info().totalCpuDuration().orElseThrow().toNanos())
                .sum();
    }
}
