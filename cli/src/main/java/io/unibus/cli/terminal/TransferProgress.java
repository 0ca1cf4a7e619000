package io.unibus.cli.terminal;

import io.unibus.client.file.FileProgress;
import io.unibus.gateway.thread.DaemonThreads;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Shows the bytes of a call or a file in one line of a terminal, once it has moved a megabyte. Only its own thread prints, so a stopped
 * terminal does not delay the call. Thread-safe.
 */
public final class TransferProgress implements FileProgress, AutoCloseable {
    private static final Duration INTERVAL = Duration.ofMillis(500);
    private static final double MEGABYTE = 1e6;

    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong received = new AtomicLong();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final CountDownLatch cleared = new CountDownLatch(1);
    private volatile boolean isStarted;
    private volatile boolean isHashing;

    /** @param total the length of the body; 0 if unknown */
    public void showOn(PrintWriter terminal, long total) {
        start(terminal, took -> line(sent.get(), total, received.get(), took));
    }

    public void showFileOn(PrintWriter terminal, long size) {
        start(
                terminal,
                took -> String.format(
                        Locale.ROOT,
                        "%s%.1f of %.1f MB, %d %%",
                        isHashing ? "checking " : "",
                        sent.get() / MEGABYTE,
                        size / MEGABYTE,
                        100 * sent.get() / size));
    }

    @Override
    public void moved(long done, long total) {
        isHashing = false;
        sent.set(done);
    }

    @Override
    public void hashed(long done, long total) {
        isHashing = true;
        sent.set(done);
    }

    private void start(PrintWriter terminal, Function<Duration, String> text) {
        isStarted = true;
        DaemonThreads.start("progress", () -> show(terminal, text));
    }

    public void sent(int bytes) {
        sent.addAndGet(bytes);
    }

    public void received(int bytes) {
        received.addAndGet(bytes);
    }

    private void show(PrintWriter terminal, Function<Duration, String> text) {
        long start = System.nanoTime();
        int width = 0;
        for (ExitWaits.await(stopped, INTERVAL); stopped.getCount() > 0; ExitWaits.await(stopped, INTERVAL)) {
            if (width > 0 || sent.get() + received.get() >= MEGABYTE) {
                String line = text.apply(Duration.ofNanos(System.nanoTime() - start));
                width = Math.max(width, line.length());
                terminal.print("\r" + line + " ".repeat(width - line.length()));
                terminal.flush();
            }
        }
        if (width > 0) {
            terminal.print("\r" + " ".repeat(width) + "\r");
            terminal.flush();
        }
        cleared.countDown();
    }

    static String line(long sent, long total, long received, Duration took) {
        return String.format(
                Locale.ROOT,
                "sent %.1f%s MB, received %.1f MB, %.1f MB/s",
                sent / MEGABYTE,
                total > 0 && total >= sent ? String.format(Locale.ROOT, " of %.1f", total / MEGABYTE) : "",
                received / MEGABYTE,
                (sent + received) / MEGABYTE / (took.toNanos() / 1e9));
    }

    /** Removes the line for good. */
    @Override
    public void close() {
        stopped.countDown();
        if (isStarted) {
            isStarted = false;
            ExitWaits.await(cleared, INTERVAL);
        }
    }
}
