package io.unibus.cluster.node;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The resources of the host that a process uses.
 *
 * @param files the number of its open descriptors
 * @param mebibytes the size of its memory that is not swapped out
 */
record Footprint(int files, int mebibytes) {
    static Footprint of(long pid) {
        Path process = Path.of("/proc", Long.toString(pid));
        try {
            int kibibytes = Files.readAllLines(process.resolve("status")).stream()
                    .filter(line -> line.startsWith("VmRSS:"))
                    .mapToInt(line -> Integer.parseInt(line.replaceAll("\\D", "")))
                    .findFirst()
                    .orElseThrow();
            File[] open = process.resolve("fd").toFile().listFiles();
            return new Footprint(Optional.ofNullable(open).orElseThrow().length, kibibytes / 1024);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return files + " descriptors, " + mebibytes + " MiB";
    }
}
