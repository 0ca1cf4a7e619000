package io.unibus.streams.history.queue;

import io.unibus.protocol.RoomId;

/** Thrown when a queue has lost a record for good. The message is for its members. */
public final class QueueDamagedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param finding completes the sentence that the queue is damaged */
    QueueDamagedException(RoomId room, String finding) {
        super("Queue " + room + " is damaged: " + finding + ". Create a new queue, and save the remaining jobs with"
                + " `unibus job salvage " + room + " NEW`.");
    }
}
