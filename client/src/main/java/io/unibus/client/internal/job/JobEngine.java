package io.unibus.client.internal.job;

import io.unibus.client.ClientException;
import io.unibus.client.internal.receive.LaneFollower;
import io.unibus.client.job.JobQueue;

/** The jobs of a room, as the room drives them. Thread-safe; closed by its room. */
public interface JobEngine extends JobQueue {
    /** Returns the reader, to which the room's lane must pass its events. */
    LaneFollower follower();

    /** Begins to read. */
    void start();

    /** Handles that the room may have new links. Never blocks. */
    default void chainFetched() {}

    /** Waits until the latest rights and limits hold for the records of all members. */
    default void applyLink() {}

    /** Takes no further job. Those that run go on. */
    void leave();

    /** Returns whether no handler runs, and everything is stored. */
    boolean isIdle();

    /** Interrupts the handlers and returns their jobs, where the room's rules allow that. */
    default void handBack() {}

    /** Returns whether {@link #handBack} has been stored, or cannot be now. */
    default boolean hasHandedBack() {
        return true;
    }

    /** Interrupts the handlers, stops reading, and fails all who wait. */
    void close(ClientException reason);
}
