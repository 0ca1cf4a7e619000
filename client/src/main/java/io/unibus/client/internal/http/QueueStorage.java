package io.unibus.client.internal.http;

import io.unibus.client.ProblemException;
import io.unibus.protocol.internal.queue.CheckpointManifest;
import io.unibus.protocol.internal.queue.StoredCheckpoint;
import java.util.List;
import java.util.Optional;

/**
 * The checkpoints and the pinned frames of one queue at the nodes. Each call waits for its answer, and throws {@link
 * UnreachableException} or {@link ProblemException} without one. Thread-safe.
 */
public interface QueueStorage {
    /** The most positions in one call of {@link #frames}. */
    int MAX_FRAMES = 128;

    /** The code that says that a queue has lost a record for good. */
    String DAMAGED = "queue-damaged";

    /**
     * Returns the checkpoints after which the log has every frame, by ascending position. Once the log was trimmed, the first of
     * them is at the position before its oldest frame.
     *
     * @throws ProblemException {@link #DAMAGED} when the node knows that the log continues none of them
     */
    List<StoredCheckpoint> checkpoints();

    /** Returns the checkpoints that a damaged queue still has, by ascending position. They may be incomplete. */
    List<StoredCheckpoint> remainingCheckpoints();

    /**
     * Returns the sealed state of a checkpoint; empty when it was dropped meanwhile.
     *
     * @throws ProblemException {@link #DAMAGED} when it has lost a part
     */
    Optional<byte[]> read(StoredCheckpoint checkpoint);

    /**
     * Stores a checkpoint. It may be repeated.
     *
     * @throws ProblemException {@code checkpoint-stale} when the log does not have the manifest's frame at its position
     */
    void store(CheckpointManifest manifest, byte[] sealedState);

    /**
     * Returns frames from the log or from those that were kept. A position is left out only if its frame is certainly gone. A
     * kept frame has no message id, and the time at which it was copied.
     *
     * @param positions ascending; their frames must have at most 2 MiB together
     */
    List<StoredFrame> frames(List<Long> positions);

    /** Returns whether no replica has the frame at a position, which a page of the log has left out. */
    default boolean isGone(long position) {
        return frames(List.of(position)).isEmpty();
    }
}
