package io.unibus.embeddednats.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads what Linux counts for a process, as proc(5) describes it. Each number is 0 on other systems, and after the process has ended. */
public final class ProcessCounters {
    private ProcessCounters() {}

    public static long residentKib(long pid) {
        return read(pid, "status", "VmRSS:");
    }

    /** Returns the bytes that it has read from files and sockets. */
    public static long readBytes(long pid) {
        return read(pid, "io", "rchar:");
    }

    /** Returns the bytes that disks have read for it. */
    public static long diskBytes(long pid) {
        return read(pid, "io", "read_bytes:");
    }

    private static long read(long pid, String file, String name) {
        try {
            return Files.readAllLines(Path.of("/proc/" + pid, file)).stream()
                    .filter(line -> line.startsWith(name))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                    .sum();
        } catch (IOException unknown) {
            return 0;
        }
    }
}
