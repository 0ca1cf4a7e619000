package io.unibus.client.internal.http;

import io.unibus.client.ClientClosedException;
import io.unibus.client.ClientException;
import io.unibus.client.internal.runtime.ClientFailures;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.internal.runtime.RetryBackoff;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;

/** The wait of a starting program for its first node, which begins with this object. It comes before a client has threads or a clock. */
public final class NodeWait {
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(2);

    private final Duration limit;
    private final long start = System.nanoTime();

    public NodeWait(Duration limit) {
        this.limit = limit;
    }

    public Duration left() {
        Duration left = limit.minusNanos(System.nanoTime() - start);
        return left.isNegative() ? Duration.ZERO : left;
    }

    /** Repeats an attempt while its failure is transient and time is left, and then throws that failure. */
    public <T> T retry(Supplier<T> attempt) {
        RetryBackoff backoff = new RetryBackoff(LONGEST_PAUSE, Math::random);
        for (boolean isFirst = true; ; isFirst = false) {
            try {
                return attempt.get();
            } catch (ClientException e) {
                if (left().isZero() || !ClientFailures.isTransient(e)) {
                    throw e;
                }
                if (isFirst) {
                    ClientLog.warn("waiting for a node: {0}", e.getMessage());
                }
            }
            pause(Collections.min(List.of(backoff.next(), left())));
        }
    }

    private static void pause(Duration time) {
        try {
            Thread.sleep(time.toMillis() + 1);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClientClosedException("the wait for a node was interrupted");
        }
    }
}
