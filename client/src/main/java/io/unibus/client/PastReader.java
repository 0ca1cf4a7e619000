package io.unibus.client;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;

/**
 * Reads a room's history in order, frame by frame. Waits while no node answers. Not thread-safe; the creator closes it.
 */
final class PastReader implements AutoCloseable {
    private static final Duration RETRY = Duration.ofMillis(200);
    /** The number of pages to wait for from a node that does not know the last frames yet, as after an election. */
    private static final int MAX_LATE_PAGES = 10;

    private final RoomHistory history;
    private final RoomDispatcher dispatcher;
    private final RoomCodec.PastDecoder decoder;
    private final ArrayDeque<StoredFrame> page = new ArrayDeque<>();
    private long read;

    /** @param after the position after which reading begins */
    PastReader(RoomHistory history, RoomDispatcher dispatcher, RoomCodec.PastDecoder decoder, long after) {
        this.history = history;
        this.dispatcher = dispatcher;
        this.decoder = decoder;
        this.read = after;
    }

    /**
     * Returns the messages of the next frame; an empty list when the frame is refused.
     *
     * @param until the last position to read
     * @return empty when there is no further frame up to that position
     */
    Optional<List<RoomMessage>> next(long until) {
        boolean more = true;
        int latePages = 0;
        while (page.isEmpty() && read < until && more) {
            HistoryPage fetched = fetch();
            page.addAll(fetched.frames());
            more = fetched.hasMore();
            if (page.isEmpty()) {
                read = Math.max(read, fetched.through());
                if (!more && read < until && latePages++ < MAX_LATE_PAGES) {
                    ClientThreads.pause(RETRY);
                    more = true;
                }
            }
        }
        StoredFrame next = page.peek();
        if (next == null || next.position() > until) {
            return Optional.empty();
        }
        page.remove();
        read = next.position();
        return Optional.of(dispatcher.decode(decoder, next));
    }

    private HistoryPage fetch() {
        while (true) {
            try {
                return history.after(read);
            } catch (UnreachableException e) {
                ClientLog.debug("cannot read the history yet: {0}", e.getMessage());
            }
            dispatcher.requireOpen();
            ClientThreads.pause(RETRY);
        }
    }

    /** Passes on to the receiver of live frames which frames were read. */
    void reachedPresent() {
        decoder.reachedPresent();
    }

    @Override
    public void close() {
        decoder.close();
    }
}
