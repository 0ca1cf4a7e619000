package io.unibus.benchmarks;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A process that answers lines, and finds the {@code unibus} and the Python library of the source tree. For one thread,
 * which reads the pipe itself so that no hand-over is measured. The creator closes it.
 */
final class LineProcess implements AutoCloseable {
    private static final long STOP_SECONDS = 15;
    /** Ends a read from a process that hangs, beyond the time of all rounds. */
    private static final long SPARE_SECONDS = 120;

    private final ChildProcess child;
    private final BufferedReader output;
    private final Writer input;

    private LineProcess(ChildProcess child) {
        this.child = child;
        this.output = child.process().inputReader(StandardCharsets.UTF_8);
        this.input = child.process().outputWriter(StandardCharsets.UTF_8);
    }

    /** Returns a command that acts as the owner of a profile, and logs beside that. */
    static ProcessBuilder command(BenchmarkRun run, Path profile, String... words) {
        ProcessBuilder builder = new ProcessBuilder(words)
                .redirectError(ProcessBuilder.Redirect.appendTo(
                        Path.of(profile + ".log").toFile()));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("PATH", run.root().resolve("bin") + ":" + System.getenv("PATH"));
        builder.environment()
                .put("PYTHONPATH", run.root().resolve("sdk/python/src").toString());
        builder.environment().put("UNIBUS_PROFILE", profile.toString());
        return builder;
    }

    static LineProcess start(BenchmarkRun run, Path profile, String... words) throws IOException {
        BenchmarkOptions options = run.options();
        long limit = SPARE_SECONDS + 2L * options.warmUp() + 4L * options.rounds() * options.seconds();
        return start(command(run, profile, words), Duration.ofSeconds(limit));
    }

    /** Starts a process that is killed after a time. */
    static LineProcess start(ProcessBuilder command, Duration limit) throws IOException {
        ChildProcess child = ChildProcess.start(command);
        CompletableFuture.delayedExecutor(limit.toSeconds(), TimeUnit.SECONDS)
                .execute(child.process()::destroyForcibly);
        return new LineProcess(child);
    }

    void write(String line) throws IOException {
        input.write(line + "\n");
        input.flush();
    }

    String read() throws IOException, InterruptedException {
        String line = output.readLine();
        if (Thread.interrupted()) {
            throw new InterruptedException(); // reading from a pipe does not notice
        }
        if (line == null) {
            throw child.failure("has ended");
        }
        return line;
    }

    String ask(String line) throws IOException, InterruptedException {
        write(line);
        return read();
    }

    double askNumber(String line) throws IOException, InterruptedException {
        return Double.parseDouble(ask(line));
    }

    ProcessHandle handle() {
        return child.process().toHandle();
    }

    /** Returns the MiB of resident memory of the process's one child. */
    double memoryOfChild() throws IOException {
        return NodeMemory.mebibytes(pidOfChild());
    }

    long pidOfChild() {
        return child.process().children().findFirst().orElseThrow().pid();
    }

    /** Ends its input first, so that it can wait for its own children. */
    @Override
    public void close() throws IOException {
        try (child) {
            UninterruptedStep.run(() -> {
                input.close();
                child.process().waitFor(STOP_SECONDS, TimeUnit.SECONDS);
            });
        }
    }
}
