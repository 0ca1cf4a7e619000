package io.unibus.client;

/**
 * A registered handler of a room's messages, called with one message after another until the subscription is closed.
 * Thread-safe.
 */
public final class RoomSubscription implements AutoCloseable {
    private final Runnable end;

    RoomSubscription(Runnable end) {
        this.end = end;
    }

    /**
     * Ends the subscription. A handler that is running finishes; its message may be delivered again to the next reader
     * of the same name.
     */
    @Override
    public void close() {
        end.run();
    }
}
