package io.unibus.gateway.operation;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** Waits for a program to start the handlers of one service, and notices when it is stuck. Thread-safe. */
final class StartWatch {
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final int POLLS = 30;
    private static final int POLLS_WITH_DOWNLOAD = 20 * POLLS;

    private final long pollNanos;
    private final AtomicLong signsOfLife = new AtomicLong();

    /** The signs of life at which the program was found stuck. Until there is another, further jobs hardly wait. */
    private volatile long stuckAt = -1;

    StartWatch(Duration timeout) {
        this.pollNanos = timeout.toNanos() / POLLS;
    }

    /** Notes that the program has started or ended a handler. */
    void noteLife() {
        signsOfLife.incrementAndGet();
    }

    /** Returns false if the program has given no sign of life for too long, and true at the event or soon after the start. */
    boolean await(CompletableFuture<?> event, BooleanSupplier hasStarted, boolean needsDownload)
            throws InterruptedException, ExecutionException {
        long seen = signsOfLife.get();
        int quietPolls = 0;
        do {
            try {
                event.get(pollNanos, TimeUnit.NANOSECONDS);
                return true;
            } catch (TimeoutException e) {
                if (hasStarted.getAsBoolean()) {
                    return true;
                }
                long now = signsOfLife.get();
                quietPolls = now == seen ? quietPolls + 1 : 0;
                seen = now;
            }
        } while (seen != stuckAt && quietPolls < (needsDownload ? POLLS_WITH_DOWNLOAD : POLLS));
        stuckAt = seen;
        return false;
    }
}
