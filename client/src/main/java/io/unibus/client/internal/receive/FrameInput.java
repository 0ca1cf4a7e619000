package io.unibus.client.internal.receive;

import io.unibus.client.MessageLoss;
import io.unibus.client.ProblemException;
import io.unibus.client.UnreachableException;
import io.unibus.client.internal.bus.BusMessage;
import io.unibus.client.internal.codec.DecodedMessage;
import io.unibus.client.internal.codec.RoomCodec;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.state.RoomMemory;
import io.unibus.client.reading.ManualSubscription;
import io.unibus.protocol.RoomId;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The receiving side of a lane, with or without history. Thread-safe: its work happens in the tasks of its inbox. */
public interface FrameInput {
    /** The parts that either kind works with. */
    record Parts(
            RoomId room,
            RoomCodec codec,
            LaneInbox inbox,
            MessageDispatcher dispatcher,
            LaneReports reports,
            RoomMemory memory,
            ClientRuntime runtime) {
        MessageSubscriber.Parts ofSubscriber() {
            return new MessageSubscriber.Parts(room, inbox, runtime);
        }
    }

    /** Handles a frame that the bus has delivered. Never blocks. */
    void arrived(BusMessage message);

    /** Handles the loss of the link, before any frame of the next one arrives. */
    default void disconnected() {}

    /** Handles that the bus has granted the lane on a link, on which frames may have arrived already. Never blocks. */
    default void granted() {}

    /** Looks for frames that the bus has not delivered. Never blocks. */
    default void checkEnd() {}

    /**
     * Calls a handler with messages, beginning at a position. Returns the action that ends this.
     *
     * @param onLoss called in the place of what a history has lost; without it, a loss ends the client of a saved reader
     * @throws ProblemException {@code room-without-history}
     */
    Runnable subscribe(ReadStart start, Consumer<DecodedMessage> handler, Optional<Consumer<MessageLoss>> onLoss);

    /**
     * Calls a handler with messages, beginning at a position, and pauses whenever it returns false.
     *
     * @throws ProblemException {@code room-without-history}
     */
    ManualSubscription subscribeManually(
            ReadStart start, Predicate<DecodedMessage> handler, Optional<Predicate<MessageLoss>> onLoss);

    /**
     * Returns the messages between a position and now.
     *
     * @throws ProblemException {@code room-without-history}
     * @throws UnreachableException when no node answers
     */
    HistoryScan read(ReadStart start);

    /** Stores what is not stored yet, and frees the saved positions. Call it from a task, or when no task runs any more. */
    void finish();
}
