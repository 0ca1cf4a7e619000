package io.unibus.client.internal.invitation;

import io.unibus.client.ClientClosedException;
import io.unibus.client.ClientException;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.internal.runtime.ClientFailures;
import io.unibus.client.internal.runtime.ClientLog;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Repeats requests on the caller's thread, for those who have no connection to the bus and so get no hints. */
final class NodePolling {
    private static final long FIRST_PAUSE_MILLIS = 100;
    private static final long LONGEST_PAUSE_MILLIS = 1_000;
    private static final int MAX_UNANSWERED = 3;

    private NodePolling() {}

    /** Asks at least once, until the answer is true or the limit has passed. A transient failure counts as false. */
    static boolean until(Duration limit, BooleanSupplier question) {
        long began = System.nanoTime();
        for (long pause = FIRST_PAUSE_MILLIS; ; pause = Math.min(pause * 3 / 2, LONGEST_PAUSE_MILLIS)) {
            try {
                if (question.getAsBoolean()) {
                    return true;
                }
            } catch (ClientException e) {
                if (!ClientFailures.isTransient(e) && !(e instanceof OutcomeUnknownException)) {
                    throw e;
                }
                ClientLog.debug("asking again: {0}", e.getMessage());
            }
            if (Duration.ofNanos(System.nanoTime() - began).compareTo(limit) >= 0) {
                return false;
            }
            try {
                Thread.sleep(pause);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new ClientClosedException("the wait for an invitation was interrupted");
            }
        }
    }

    /** Sends a request that is harmless to repeat, a few times if its answer is lost. */
    static <T> T answered(Supplier<T> request) {
        for (int attempts = 1; ; attempts++) {
            try {
                return request.get();
            } catch (OutcomeUnknownException e) {
                if (attempts == MAX_UNANSWERED || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
        }
    }
}
