package io.unibus.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * One version of the packages and their gateway, and the member as which its probes act.
 *
 * @param tree the source tree with the packages
 * @param installation the directory with {@code bin/unibus}
 */
record GatewayBuild(BenchmarkRun run, Path tree, Path installation, Path profile) {
    static GatewayBuild current(BenchmarkRun run, Path profile) throws IOException {
        return new GatewayBuild(
                run, run.root(), directory("GATEWAY_BUNDLE", "bin/unibus").orElse(run.root()), profile);
    }

    static Optional<GatewayBuild> release(BenchmarkRun run, Path profile) throws IOException {
        return directory("GATEWAY_RELEASE", "sdk/typescript/dist/index.js")
                .map(tree -> new GatewayBuild(run, tree, tree, profile));
    }

    private static Optional<Path> directory(String variable, String neededFile) throws IOException {
        Optional<Path> named =
                Optional.ofNullable(System.getenv(variable)).map(Path::of).map(Path::toAbsolutePath);
        if (named.isPresent() && !Files.exists(named.get().resolve(neededFile))) {
            throw new IOException(variable + " has no " + neededFile + ": see bin/bench --help");
        }
        return named;
    }

    /** Starts a probe, which its creator closes. */
    LineProcess start(String... words) throws IOException {
        ProcessBuilder command = LineProcess.command(run, profile, words);
        command.environment().put("PATH", installation.resolve("bin") + ":" + System.getenv("PATH"));
        command.environment().put("PYTHONPATH", tree.resolve("sdk/python/src").toString());
        if (!installation.equals(run.root())) {
            command.environment().remove("UNIBUS_JAR");
        }
        BenchmarkOptions options = run.options();
        return LineProcess.start(
                command,
                Duration.ofMinutes(3).plusSeconds(6L * options.warmUp() + 4L * options.rounds() * options.seconds()));
    }
}
