package io.unibus.client.internal.queue.log;

import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.queue.ledger.QueueLedger;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.protocol.internal.queue.StoredCheckpoint;
import java.util.List;
import java.util.Optional;

/** A part of the client that follows the ledger. It is called with the monitor of the {@link LiveLedger}, and must not block. */
public interface LedgerObserver {
    /**
     * Handles that the ledger has begun anew. It may have skipped frames, or gone back.
     *
     * @param origin empty at the beginning of the log
     * @param unreadable the checkpoints that were tried in vain
     */
    default void replaced(Optional<StoredCheckpoint> origin, List<StoredCheckpoint> unreadable) {}

    /** Handles that the ledger has reached the end of the log for the first time since it was replaced. */
    default void caughtUp() {}

    /** Handles the next frame, with its batch if that counts. */
    default void applied(StoredFrame frame, Optional<QueueBatch> counted, QueueLedger.FrameEffect effect) {}

    /** Does what the ledger or the clock demands now. It is called after each change, and when the clock's alarm rings. */
    default void review() {}
}
