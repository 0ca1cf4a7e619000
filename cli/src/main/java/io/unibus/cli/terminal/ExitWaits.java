package io.unibus.cli.terminal;

import io.unibus.gateway.thread.DaemonThreads;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Bounded waits for a process that is ending, which nothing may keep from its exit. */
public final class ExitWaits {
    /** Longest time that printing a message may take: a stopped terminal accepts none. */
    public static final Duration MESSAGE_LIMIT = Duration.ofSeconds(5);

    private ExitWaits() {}

    public static void await(CountDownLatch ended, Duration limit) {
        try {
            ended.await(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Prints on a thread of its own, for a limited time: a stopped terminal blocks writes, and must not block the exit. */
    public static void print(Runnable lines) {
        CountDownLatch printed = new CountDownLatch(1);
        DaemonThreads.start("message", () -> {
            lines.run();
            printed.countDown();
        });
        await(printed, MESSAGE_LIMIT);
    }
}
