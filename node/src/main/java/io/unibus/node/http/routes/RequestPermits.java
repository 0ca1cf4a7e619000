package io.unibus.node.http.routes;

import io.unibus.node.http.exchange.HttpAnswer;
import io.unibus.node.http.exchange.Problem;
import io.unibus.store.Outcome;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Limits how many requests of one kind run at a time. A further one waits its turn, or is refused. Thread-safe. */
final class RequestPermits {
    private final Semaphore permits;
    private final Duration waitLimit;
    private final Problem busy;

    RequestPermits(int count, Duration waitLimit, String refusal) {
        this.permits = new Semaphore(count, true);
        this.waitLimit = waitLimit;
        this.busy = Problem.of(503, "busy", refusal);
    }

    Outcome<HttpAnswer> run(Supplier<Outcome<HttpAnswer>> work) {
        try {
            if (permits.tryAcquire(waitLimit.toNanos(), TimeUnit.NANOSECONDS)) {
                try {
                    return work.get();
                } finally {
                    permits.release();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return Outcome.done(busy.answer());
    }
}
