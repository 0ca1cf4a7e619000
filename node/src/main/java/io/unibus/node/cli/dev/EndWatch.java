package io.unibus.node.cli.dev;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.terminal.ProcessSignals;
import io.unibus.store.thread.DaemonThreads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Waits for the first reason to end: a signal, the worker's exit, or the failure of a part. Thread-safe. */
final class EndWatch {
    /** A signal that follows the first so soon is a copy of it, as wrappers like npm send one. */
    private static final Duration SAME_SIGNAL = Duration.ofSeconds(1);

    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
    private final CompletableFuture<Long> firstSignalAt = new CompletableFuture<>();
    private volatile boolean isUrgent;

    private EndWatch() {}

    /** Returns a watch that handles the stop signals for the rest of this process. */
    static EndWatch ofSignals() {
        EndWatch watch = new EndWatch();
        List.of("INT", "TERM", "HUP").forEach(name -> ProcessSignals.handle(name, watch::onSignal));
        return watch;
    }

    private void onSignal() {
        long now = System.nanoTime();
        firstSignalAt.complete(now);
        if (now - firstSignalAt.join() > SAME_SIGNAL.toNanos()) {
            isUrgent = true;
        }
        exit(ExitCode.OK.code());
    }

    /** Watches a part on a thread that ends when the part is closed. */
    void watch(String thread, Runnable awaitEnd) {
        DaemonThreads.create(thread, () -> {
                    try {
                        awaitEnd.run();
                    } catch (RuntimeException e) {
                        isUrgent = true;
                        exitCode.completeExceptionally(e);
                    }
                })
                .start();
    }

    void exit(int code) {
        exitCode.complete(code);
    }

    /** Returns the exit code, or throws the failure of a part. */
    int await() {
        try {
            return exitCode.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }

    boolean isOver() {
        return exitCode.isDone();
    }

    boolean isSignalled() {
        return firstSignalAt.isDone();
    }

    /** Returns whether a second signal or a failure has ended the time for running jobs. */
    boolean isUrgent() {
        return isUrgent;
    }
}
