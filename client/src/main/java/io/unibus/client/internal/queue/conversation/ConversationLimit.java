package io.unibus.client.internal.queue.conversation;

import io.unibus.client.internal.queue.record.QueueShares;

/** The part of a queue that all conversations together may take after a write. It depends on what is written. */
enum ConversationLimit {
    /** A new turn of an agent that drops its oldest conversations, and so leaves space for agents that do not. */
    DROPPING_TURN(5),

    /** A new turn. */
    NEW_TURN(7),

    /** The growth of a turn that has begun. */
    BEGUN_TURN(8);

    private final int sixteenths;

    ConversationLimit(int sixteenths) {
        this.sixteenths = sixteenths;
    }

    /** Returns the limit as a fraction of the queue. */
    double fraction() {
        return (double) sixteenths / QueueShares.WHOLE;
    }
}
