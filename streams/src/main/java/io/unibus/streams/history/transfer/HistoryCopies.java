package io.unibus.streams.history.transfer;

import io.unibus.protocol.RoomId;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.snapshot.HistorySource;
import io.unibus.store.snapshot.SnapshotHistory;
import io.unibus.streams.history.stream.HistoryRange;
import io.unibus.streams.jetstream.StreamStatus;
import java.util.List;
import java.util.Optional;

/**
 * The histories of one kind as an import uses them. Every method throws {@link StoreUnavailableException} when the servers do not answer
 * or refuse.
 */
interface HistoryCopies {
    /**
     * The state of a stream, as its leader reports it.
     *
     * @param createdAt the position that its first message had, or will have
     * @param behind the replicas that are online and lack messages
     */
    record State(HistoryRange range, long createdAt, List<StreamStatus.Lag> behind) {
        boolean isEmpty() {
            return range.first() > range.last();
        }

        boolean wasNeverWritten() {
            return range.last() < createdAt;
        }
    }

    /** Returns the state of a history; empty if the bus has none. */
    Optional<State> state(RoomId room);

    /** Returns the messages of a room up to a position. They end early if the room is deleted meanwhile. */
    HistorySource.Messages messages(RoomId room, long last);

    void delete(RoomId room);

    /** Writes a history, and returns false if the room has one already. The position of an oversized message stays empty. */
    boolean restore(SnapshotHistory history, HistorySource.Messages messages, int replicas);

    /** Waits until the replicas that are online have all messages of a room, for as long as they make progress. */
    void awaitReplicas(SnapshotHistory history);
}
