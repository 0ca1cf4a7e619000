package io.unibus.node.cli.snapshot;

import io.unibus.cli.terminal.TerminalProbe;
import io.unibus.store.snapshot.ProgressListener;
import io.unibus.store.thread.DaemonThreads;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Shows progress in one line of a terminal, which it overwrites: records, rate and time left. A terminal that accepts
 * no output, such as after Ctrl-S, does not delay the work. Not thread-safe.
 */
final class ProgressLine implements ProgressListener {
    private static final long NANOS_PER_LINE = Duration.ofMillis(200).toNanos();
    /** Shorter measurements give no useful rate. */
    private static final Duration SHORTEST_FOR_RATE = Duration.ofMillis(500);

    private static final int WIDTH = 78;
    private static final int BAR_WIDTH = 30;
    /** The time to wait until a finished line is removed, so that other output does not follow it. */
    private static final Duration REMOVAL_LIMIT = Duration.ofMillis(200);

    /** Prints the latest line, and leaves out earlier ones that the terminal has not accepted yet. */
    private final ThreadPoolExecutor printer = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.MILLISECONDS,
            new ArrayBlockingQueue<>(1),
            DaemonThreads.named("progress"),
            new ThreadPoolExecutor.DiscardOldestPolicy());

    private final PrintWriter terminal;
    private final LongSupplier nanoTime;
    private @Nullable Step step;
    private long begun;
    private long shown;

    ProgressLine(PrintWriter terminal, LongSupplier nanoTime) {
        this.terminal = terminal;
        this.nanoTime = nanoTime;
    }

    /** Returns a listener that prints to standard error if that is a terminal, and one that does nothing otherwise. */
    static ProgressListener onTerminal(PrintWriter err) {
        return TerminalProbe.isTerminal(TerminalProbe.ERROR)
                ? new ProgressLine(err, System::nanoTime)
                : ProgressListener.NONE;
    }

    @Override
    public void at(Step current, long done, long total) {
        long now = nanoTime.getAsLong();
        if (current != step) {
            step = current;
            begun = now;
        } else if (now - shown < NANOS_PER_LINE && done != total) {
            return;
        }
        shown = now;
        String line = current == Step.CHECK_DISK
                ? bar(current, done, total)
                : line(current, done, total, Duration.ofNanos(now - begun));
        boolean finished = done == total && total > 0;
        Future<?> printed = printer.submit(() -> {
            terminal.print("\r" + line + " ".repeat(Math.max(0, WIDTH - line.length())));
            if (finished) {
                terminal.print("\r" + " ".repeat(WIDTH) + "\r");
            }
            terminal.flush();
        });
        if (finished) {
            await(printed);
        }
    }

    private static void await(Future<?> printed) {
        try {
            printed.get(REMOVAL_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // The terminal is gone or accepts nothing: the work goes on.
        }
    }

    private static String bar(Step step, long done, long total) {
        int filled = (int) (BAR_WIDTH * done / Math.max(1, total));
        return String.format(
                Locale.ROOT,
                "%s [%s%s] %,d of %,d MiB",
                step,
                "#".repeat(filled),
                ".".repeat(BAR_WIDTH - filled),
                done >> 20,
                total >> 20);
    }

    private static String line(Step step, long done, long total, Duration took) {
        StringBuilder line = new StringBuilder(step.toString());
        if (done > 0) {
            line.append(String.format(Locale.ROOT, ": %,d", done));
            if (total > 0) {
                line.append(String.format(Locale.ROOT, " of %,d", total));
            }
            line.append(" records");
        }
        if (done > 0 && took.compareTo(SHORTEST_FOR_RATE) >= 0) {
            double rate = done / (took.toNanos() / 1e9);
            line.append(String.format(Locale.ROOT, ", %,.0f/s", rate));
            if (total > done) {
                long left = Math.round((total - done) / rate);
                line.append(String.format(Locale.ROOT, ", %d:%02d left", left / 60, left % 60));
            }
        }
        return line.toString();
    }
}
