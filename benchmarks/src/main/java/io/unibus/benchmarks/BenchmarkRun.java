package io.unibus.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * One benchmark of a run, with what it needs.
 *
 * @param part names its measurements
 * @param root the directory of the repository, whose node is measured
 * @param scratch a directory of its own, which is deleted afterwards
 * @param report takes the measurements
 * @param options say how much is measured
 */
record BenchmarkRun(
        BenchmarkPart part, Path root, ScratchDirectory scratch, BenchmarkReport report, BenchmarkOptions options) {
    /** Tells on standard error what is done now. */
    void say(String what) {
        System.err.println("bench: " + part.label() + ": " + what);
    }

    boolean wants(BenchmarkRow row) {
        return options.rows().contains(row);
    }

    /** Returns whether a program is on the {@code PATH}. */
    static boolean isInstalled(String program) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
    }

    /** Returns the path of a script in {@code src/main/probes}. */
    String probe(String name) {
        return root.resolve("benchmarks/src/main/probes").resolve(name).toString();
    }

    /** Starts a node on an empty store, and returns when it is ready. */
    NodeUnderTest startNode(String name, String... arguments) throws IOException {
        return NodeUnderTest.start(root, scratch.child(name), arguments);
    }

    /** Starts such a node with {@code enforce} and TLS. */
    NodeUnderTest deployNode(String name, String... arguments) throws IOException {
        return startNode(name, NodeUnderTest.asDeployed(arguments));
    }

    /** Returns the built source tree of the last release, for the parts that compare with it. */
    static Path release() {
        return Path.of(System.getProperty("unibus.bench.release", ""));
    }

    /** Measures in all rounds, and tells which round of what begins. */
    void eachRound(String what, Round round) throws Exception {
        eachOf(options.rounds(), what, round);
    }

    /** Measures what takes minutes a third as often, and at least once. */
    void eachLongRound(String what, Round round) throws Exception {
        eachOf(Math.max(1, options.rounds() / 3), what, round);
    }

    private void eachOf(int rounds, String what, Round round) throws Exception {
        for (int number = 1; number <= rounds; number++) {
            say(what + ", round " + number + " of " + rounds);
            round.measure(number);
        }
    }

    /** The measurements of one round. */
    interface Round {
        void measure(int number) throws Exception;
    }
}
