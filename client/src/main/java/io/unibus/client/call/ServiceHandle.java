package io.unibus.client.call;

import java.time.Duration;

/** A service that this client offers. Thread-safe. */
public interface ServiceHandle extends AutoCloseable {
    /** Waits until none of its handlers runs, and returns false if the limit has passed first. */
    boolean awaitIdle(Duration limit);

    /** Withdraws the offer. Handlers that run go on; {@link #awaitIdle} waits for them. */
    @Override
    void close();
}
