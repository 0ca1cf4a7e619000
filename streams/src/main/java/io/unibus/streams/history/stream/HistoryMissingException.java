package io.unibus.streams.history.stream;

import io.unibus.protocol.RoomId;
import io.unibus.streams.jetstream.StreamUnavailableException;

/**
 * Thrown when a room has no stream. Such a history is not empty: its positions are unknown until a node has created the stream. A
 * sender that took it for empty would afterwards conclude that its message may have expired.
 */
public final class HistoryMissingException extends StreamUnavailableException {
    private static final long serialVersionUID = 1L;

    public HistoryMissingException(RoomId room) {
        super("the history of room " + room + " has not been created yet");
    }
}
