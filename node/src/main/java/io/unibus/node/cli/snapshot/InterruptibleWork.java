package io.unibus.node.cli.snapshot;

import io.unibus.cli.terminal.ExitHook;
import io.unibus.cli.terminal.ExitWaits;
import io.unibus.store.snapshot.ProgressListener;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;

/** Runs the long task of a command, with its progress and a shutdown hook that interrupts it. */
public final class InterruptibleWork {
    /** Longest time that interrupted work may take to remove unfinished files. */
    private static final Duration END_LIMIT = Duration.ofSeconds(2);

    private InterruptibleWork() {}

    /** A long-running task. It must end when the progress listener throws, or when its thread is interrupted. */
    public interface Work {
        /** Returns the exit code. */
        int run(ProgressListener progress);
    }

    /**
     * Runs a long task. If a signal ends the process first, interrupts the task and prints that, and what to do next.
     *
     * @param err where messages go, and the progress if standard error is a terminal
     * @param ifInterrupted the message for an interrupted task: what is its state, and what to do next
     */
    public static int run(PrintWriter err, String ifInterrupted, Work work) {
        return run(err, ifInterrupted, END_LIMIT, work);
    }

    /**
     * Runs a long task as above, with a time limit of its own for its end.
     *
     * @param endLimit longest time between a signal and the end of the task
     */
    public static int run(PrintWriter err, String ifInterrupted, Duration endLimit, Work work) {
        Thread worker = Thread.currentThread();
        ProgressListener shown = ProgressLine.onTerminal(err);
        CountDownLatch ended = new CountDownLatch(1);
        ProgressListener progress = (step, done, total) -> {
            if (worker.isInterrupted()) {
                throw new CancellationException("asked to end");
            }
            shown.at(step, done, total);
        };
        return ExitHook.during(
                () -> {
                    try {
                        return work.run(progress);
                    } finally {
                        ended.countDown();
                    }
                },
                () -> {
                    worker.interrupt();
                    ExitWaits.await(ended, endLimit);
                    ExitWaits.print(() -> {
                        err.println();
                        err.println("unibus: interrupted. " + ifInterrupted);
                        err.flush();
                    });
                });
    }
}
