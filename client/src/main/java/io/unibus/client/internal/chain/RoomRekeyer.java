package io.unibus.client.internal.chain;

import io.unibus.protocol.RoomId;

/** Replaces the keys of rooms that this identity owns. Thread-safe. */
public interface RoomRekeyer {
    /**
     * Rekeys a room, unless another owner was faster, if somebody has its key who must not: a member who has left, a revoked
     * one that is no owner, or one whose removal was lost in a rollback. Removes them in the same step.
     */
    void rekeyIfDue(RoomId room);
}
