package io.unibus.client;

import java.util.Optional;
import java.util.function.Consumer;

/**
 * Sends and receives the frames of a room, with or without history. Received frames are passed to it on the room's
 * worker.
 */
interface RoomFlow {
    /** Prepares for the first frame. */
    void begin();

    /**
     * Handles at once what concerns this client's sending in a frame that the bus has just delivered, and that may wait
     * long for the handlers. Called by the bus; never blocks.
     *
     * @param sequence the value of the header {@code Nats-Sequence}; 0 without it
     */
    default void arrived(byte[] bytes, String messageId, long sequence) {}

    /**
     * Handles a frame that the bus has delivered.
     *
     * @param sequence the value of the header {@code Nats-Sequence}; 0 without it
     * @param arrivedAt when the frame came, of {@link System#nanoTime}
     */
    void received(byte[] bytes, String messageId, long sequence, long arrivedAt);

    /** Handles the loss of a number of received frames, for which the queue had no space. */
    void missed(long frames);

    /** Handles a new connection, before which frames may have been missed. */
    void reconnected();

    /** Returns the next frame to send, if there is one; called by the sender. */
    Optional<OutgoingFrame> nextFrame();

    /** Returns whether a message gets its receipt as soon as the bus has accepted it. */
    boolean isConfirmedByServer();

    /** Does periodic work; never blocks. */
    void tick();

    /** Returns the marks to store; empty when there is nothing to store. Called on the room's worker. */
    Optional<RoomMarks> marks();

    /** Stores these marks for each saved position too. Called on the room's worker after {@link #marks}. */
    default void saveMarks(RoomMarks marks) {}

    /** Calls a handler with messages, beginning at a position. */
    RoomSubscription subscribe(From from, Consumer<RoomMessage> handler);

    /** Fails the receipts of frames that were sent but not confirmed. */
    void close(ClientException reason);
}
