package io.unibus.testsupport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The file that {@code -Dunibus.results} names. Each test class that ends adds one line with five words: its name, its
 * verdict, its number of tests, its milliseconds, and its milliseconds of processor time. Several JVMs may add lines
 * at once.
 */
record ResultFile(Path path) {
    /** The worst outcome among the tests of a class. Later constants are worse. */
    enum Verdict {
        PASSED,
        SKIPPED,
        FAILED
    }

    static Optional<ResultFile> ofThisRun() {
        return Optional.ofNullable(System.getProperty("unibus.results")).map(name -> new ResultFile(Path.of(name)));
    }

    void add(String className, Verdict verdict, int tests, Duration time, Duration processorTime) {
        String line = className + " " + verdict + " " + tests + " " + time.toMillis() + " " + processorTime.toMillis();
        try {
            Files.writeString(path, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Set<String> passedClasses() {
        if (Files.notExists(path)) {
            return Set.of();
        }
        try {
            return Files.readAllLines(path).stream()
                    .filter(line -> line.contains(" " + Verdict.PASSED + " "))
                    .map(line -> line.substring(0, line.indexOf(' ')))
                    .collect(Collectors.toSet());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
