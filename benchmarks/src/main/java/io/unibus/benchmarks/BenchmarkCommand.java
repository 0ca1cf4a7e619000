package io.unibus.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.logging.LogManager;

/**
 * Runs the benchmarks for {@code bin/bench}. Results go to standard output, and what is being done to standard error.
 * On SIGTERM and Ctrl-C it first stops what it has started and deletes its files.
 */
public final class BenchmarkCommand {
    private static final int EXIT_FAILURE = 1;
    private static final int EXIT_USAGE = 2;
    private static final long STOP_SECONDS = 90;

    private final Path root;
    private final BenchmarkOptions options;
    private final BenchmarkReport report = new BenchmarkReport();
    private final Thread thread = Thread.currentThread();
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean isInterrupted;

    private BenchmarkCommand(Path root, BenchmarkOptions options) {
        this.root = root;
        this.options = options;
    }

    /**
     * Runs the command, and ends the process.
     *
     * @param arguments the directory of the repository, and then those of the user
     */
    public static void main(String[] arguments) {
        LogManager.getLogManager().reset(); // the libraries log what nobody asked for
        BenchmarkOptions options;
        try {
            options = BenchmarkOptions.parse(List.of(arguments).subList(1, arguments.length));
        } catch (IllegalArgumentException e) {
            System.err.println("bench: " + e.getMessage() + "; see bin/bench --help");
            System.exit(EXIT_USAGE);
            return;
        }
        BenchmarkCommand command = new BenchmarkCommand(Path.of(arguments[0]), options);
        Runtime.getRuntime().addShutdownHook(new Thread(command::stop, "bench-stop"));
        boolean isComplete = false;
        try {
            isComplete = command.run();
        } catch (IOException | InterruptedException e) {
            command.tell("failed", e);
        } finally {
            command.ended.countDown();
        }
        System.exit(isComplete ? 0 : EXIT_FAILURE);
    }

    /** Interrupts the benchmarks if they still run, and waits until they have cleaned up. */
    private void stop() {
        if (ended.getCount() > 0) {
            System.err.println("bench: interrupted, stops what it has started");
            isInterrupted = true;
            thread.interrupt();
        }
        try {
            if (!ended.await(STOP_SECONDS, TimeUnit.SECONDS)) {
                System.err.println("bench: something did not stop within " + STOP_SECONDS + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    }

    /** Runs all parts, also after one has failed, and prints their measurements. Returns whether none has failed. */
    private boolean run() throws IOException, InterruptedException {
        MachineLoad before = measureLoad("before");
        boolean isComplete = true;
        for (BenchmarkPart part : options.parts()) {
            isComplete &= !isInterrupted && run(part);
        }
        if (isInterrupted) {
            return false;
        }
        MachineLoad after = measureLoad("after");
        if (options.isJson()) {
            System.out.println(report.json(before, after));
        } else {
            System.out.print(report.table());
            System.out.println("\nJava " + Runtime.version() + ", "
                    + Runtime.getRuntime().availableProcessors() + " processors. Before: " + before + ". After: "
                    + after + ".");
        }
        return isComplete;
    }

    private boolean run(BenchmarkPart part) {
        try (ScratchDirectory scratch = ScratchDirectory.create(scratchParent())) {
            report.begin(part.label());
            BenchmarkRun run = new BenchmarkRun(part, root, scratch, report, options);
            long begin = System.nanoTime();
            part.run(run);
            run.say("took " + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begin) + " s");
            return true;
        } catch (Exception | AssertionError e) {
            tell(part.label() + " failed", e);
            return false;
        }
    }

    private void tell(String what, Throwable failure) {
        if (!isInterrupted) {
            System.err.println("bench: " + what);
            failure.printStackTrace();
        }
    }

    private static MachineLoad measureLoad(String when) throws IOException, InterruptedException {
        MachineLoad load = MachineLoad.measure();
        System.err.println("bench: " + when + " the run: " + load
                + (load.isTooBusy() ? "; other processes work, so the figures say little" : ""));
        return load;
    }

    /** Returns a directory on the disk of the repository; the one for temporary files may be in memory. */
    private Path scratchParent() throws IOException {
        return Files.createDirectories(root.resolve("benchmarks/target"));
    }
}
