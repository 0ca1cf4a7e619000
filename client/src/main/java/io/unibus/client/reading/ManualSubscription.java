package io.unibus.client.reading;

/** A subscription whose program says when to go on, and what it has handled. Thread-safe. Not for implementation outside this library. */
public interface ManualSubscription extends AutoCloseable {
    /** Continues after the message at which the handler has paused; does nothing if it has not. Never blocks. */
    void resume();

    /**
     * Confirms the first messages that the handler was called with, and moves a saved position behind them. Does nothing once
     * the subscription is closed.
     *
     * @param count of all messages since the subscription began
     */
    void confirm(long count);

    /** Ends the subscription. The next reader of its saved position gets the messages that were not confirmed. */
    @Override
    void close();
}
