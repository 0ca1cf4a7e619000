package io.unibus.client;

import io.unibus.protocol.RoomId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Thrown by {@link UnibusClient#run} when a reader with a saved position has ended the client, because it would otherwise pass over
 * a message. Either its handler has thrown the cause of this exception, or messages are lost.
 */
public final class SavedReaderException extends ClientException {
    private static final long serialVersionUID = 1L;

    private final transient @Nullable MessageLoss loss;

    /** Creates the failure of a reader whose handler has thrown. */
    public SavedReaderException(RoomId room, String name, Throwable cause) {
        super(
                "the handler of the saved reader " + name + " in room " + room + " has thrown "
                        + cause.getClass().getName()
                        + ": the next start gets that message again. To skip a message, catch its error in the handler",
                cause);
        this.loss = null;
    }

    /** Creates the failure of a reader that has come to a loss. */
    public SavedReaderException(String name, MessageLoss loss) {
        super("the saved reader " + name + " has lost messages: " + loss.detail()
                + ". Make up for them, and start it again to read what is left");
        this.loss = loss;
    }

    /** Returns what was lost; empty if the handler has thrown. */
    public Optional<MessageLoss> loss() {
        return Optional.ofNullable(loss);
    }
}
