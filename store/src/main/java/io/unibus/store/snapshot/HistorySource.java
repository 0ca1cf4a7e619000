package io.unibus.store.snapshot;

import java.util.List;
import java.util.Optional;

/**
 * The histories of rooms, each up to a fixed position. A later read returns the same messages, except those that have
 * expired meanwhile. Not thread-safe.
 */
public interface HistorySource {
    HistorySource NONE = new HistorySource() {
        @Override
        public List<SnapshotHistory> histories() {
            return List.of();
        }

        @Override
        public long count() {
            return 0;
        }

        @Override
        public Reader open() {
            return history -> Optional::empty;
        }
    };

    /** Returns the histories, ordered by the ids of their rooms. */
    List<SnapshotHistory> histories();

    /** Returns the number of messages in all histories when their ends were fixed. */
    long count();

    /**
     * Returns the histories that are missing from {@link #histories}, or whose messages end early, ordered by the ids of
     * their rooms. A pass may add to them.
     */
    default List<HistoryFailure> failures() {
        return List.of();
    }

    /** Returns the stored files that go with the histories. */
    default FileSource files() {
        return FileSource.NONE;
    }

    /** Begins a pass over the histories. The caller closes the result. */
    Reader open();

    /** Reads histories in the order of {@link #histories}, and may leave some out. */
    interface Reader extends AutoCloseable {
        /** Returns the messages of a history. Those of the previous one cannot be read any more. */
        Messages messagesOf(SnapshotHistory history);

        @Override
        default void close() {}
    }

    /** Reads the messages of one history in the order of their positions, in bounded memory. */
    interface Messages {
        /** Returns the next message, or empty at the end. */
        Optional<SnapshotMessage> next();

        /** Returns the next entry of a queue, or empty at their end. They come before the messages, and {@link #next} skips them. */
        default Optional<QueueEntry> nextEntry() {
            return Optional.empty();
        }
    }
}
