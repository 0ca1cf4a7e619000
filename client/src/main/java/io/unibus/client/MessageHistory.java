package io.unibus.client;

import io.unibus.client.internal.receive.HistoryScan;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;

/**
 * The messages of a room's history, up to the last one at the time of the request. Frames are fetched while iterating,
 * and accepted by the same rules as live ones; refused ones are reported and skipped. Not thread-safe; can be iterated
 * once.
 */
public final class MessageHistory implements Iterable<RoomMessage>, AutoCloseable {
    private final HistoryScan scan;

    MessageHistory(HistoryScan scan) {
        this.scan = scan;
    }

    /** Returns the position after which, or within which, it begins. From the beginning, earlier ones have left the history. */
    public long startPosition() {
        return scan.start();
    }

    /** Returns the last position of the history at the time of the request; 0 if nothing was ever stored. */
    public long endPosition() {
        return scan.last();
    }

    @Override
    public Iterator<RoomMessage> iterator() {
        return new Iterator<>() {
            private Optional<RoomMessage> next = Optional.empty();

            @Override
            public boolean hasNext() {
                next = next.or(() -> scan.next().map(RoomMessage::new));
                if (next.isEmpty()) {
                    close();
                }
                return next.isPresent();
            }

            @Override
            public RoomMessage next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                RoomMessage message = next.orElseThrow();
                next = Optional.empty();
                return message;
            }
        };
    }

    /** Wipes the keys that reading uses. Reading to the end does the same. */
    @Override
    public void close() {
        scan.close();
    }
}
