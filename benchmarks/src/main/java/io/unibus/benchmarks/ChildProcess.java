package io.unibus.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** A process that a benchmark has started. The creator closes it, which stops it and waits for its end. */
final class ChildProcess implements AutoCloseable {
    private static final long STOP_SECONDS = 20;
    private static final long COMMAND_MINUTES = 5;

    private final Process process;
    private final ProcessBuilder builder;

    private ChildProcess(Process process, ProcessBuilder builder) {
        this.process = process;
        this.builder = builder;
    }

    static ChildProcess start(ProcessBuilder builder) throws IOException {
        return new ChildProcess(builder.start(), builder);
    }

    /** Runs a command to its successful end, and returns the time that it took. */
    static double secondsOf(ProcessBuilder builder) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        try (ChildProcess child = start(builder)) {
            if (!child.process.waitFor(COMMAND_MINUTES, TimeUnit.MINUTES)) {
                throw child.failure("has not ended");
            }
            child.awaitSuccess();
            return (System.nanoTime() - begin) / 1e9;
        }
    }

    /** Returns the processor time that any running process has used. */
    static double processorSecondsOf(ProcessHandle process) {
        return process.info().totalCpuDuration().orElseThrow().toMillis() / 1e3;
    }

    Process process() {
        return process;
    }

    /**
     * Waits until the process has ended.
     *
     * @throws IOException with its output, if it has failed
     */
    void awaitSuccess() throws IOException, InterruptedException {
        if (process.waitFor() != 0) {
            throw failure("failed with exit code " + process.exitValue());
        }
    }

    /** Returns an exception that says what happened to the process, with what it has written to a file. */
    IOException failure(String what) throws IOException {
        StringBuilder message = new StringBuilder(String.join(" ", builder.command()) + " " + what);
        for (ProcessBuilder.Redirect redirect :
                new ProcessBuilder.Redirect[] {builder.redirectOutput(), builder.redirectError()}) {
            if (redirect.file() != null && Files.exists(redirect.file().toPath())) {
                message.append('\n')
                        .append(Files.readString(Path.of(redirect.file().getPath())));
            }
        }
        return new IOException(message.toString());
    }

    @Override
    public void close() {
        UninterruptedStep.run(() -> {
            process.destroy();
            if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
            }
        });
    }
}
