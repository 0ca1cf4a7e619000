package io.unibus.client.internal.http;

import io.unibus.client.ProblemException;
import io.unibus.client.UnreachableException;
import io.unibus.client.internal.runtime.ClientFailures;
import io.unibus.protocol.RoomId;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** Reads the history of one room over HTTP, page by page, from any node. Thread-safe; each call waits for the answer. */
public final class HistoryPages {
    /** The number of times in a row that a node may not know the last frames yet, as after an election. */
    public static final int MAX_LATE_ANSWERS = 10;

    private static final int MAX_PAGE = 1_000;

    /** Divides the size of pages after one that did not arrive in time. */
    private static final int SHRINKING = 32;

    private final PageSource source;
    private final RoomId room;

    /** The number of frames to ask for. Smaller on a network that is too slow for a full page within the time-out. */
    private final AtomicInteger pageSize = new AtomicInteger(MAX_PAGE);

    private final AtomicInteger openReads = new AtomicInteger();
    private volatile boolean hasFailed;

    /** Reads a page of at most this number of frames after a position, as {@link ControlPlane#history} does. */
    public interface PageSource {
        HistoryPage read(RoomId room, long after, int count);
    }

    public HistoryPages(PageSource source, RoomId room) {
        this.source = source;
        this.room = room;
    }

    /** Returns whether a page is on its way, and the one before it has arrived. A page that stalls fails by itself. */
    public boolean isReading() {
        return openReads.get() > 0 && !hasFailed;
    }

    public RoomId room() {
        return room;
    }

    /**
     * Returns the page after a position.
     *
     * @throws UnreachableException also when the node says that there is more but shows none of it, since the caller
     *     would ask forever
     */
    public HistoryPage after(long position) {
        return between(position, Long.MAX_VALUE);
    }

    /** Returns a page like {@link #after}, with no more frames than lie up to a later position. */
    public HistoryPage between(long position, long last) {
        int size = pageSize.get();
        HistoryPage page;
        try {
            page = read(position, (int) Math.min(size, last - position));
        } catch (UnreachableException e) {
            boolean isRefusal = e.getCause() instanceof ProblemException; // smaller pages would only mean more requests
            pageSize.set(isRefusal ? size : Math.max(1, size / SHRINKING));
            throw e;
        }
        pageSize.set(Math.min(MAX_PAGE, size * 2));
        if (page.hasMore() && page.through() <= position) {
            throw new UnreachableException("the node says that the history of room " + room
                    + " continues after position " + position + ", but sends no messages");
        }
        return page;
    }

    /** Returns a page that begins with the frame at a position, if the history has it. */
    public HistoryPage at(long position) {
        return position == 0 ? range() : read(position - 1, 1);
    }

    /** Returns a page without frames, which has the first and the last position. */
    public HistoryPage range() {
        return read(Long.MAX_VALUE - 1, 1);
    }

    /** Returns the position before the first message that was stored at or after a time. */
    public long before(Instant time) {
        HistoryPage range = range();
        long low = range.beginning();
        long high = range.last();
        while (low < high) {
            long middle = low + (high - low) / 2;
            Optional<StoredFrame> next = read(middle, 1).frames().stream().findFirst();
            if (next.isPresent() && next.get().storedAt().isBefore(time)) {
                low = next.get().position();
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** @throws UnreachableException also when the node cannot answer now but may later */
    private HistoryPage read(long after, int count) {
        boolean hasArrived = false;
        openReads.incrementAndGet();
        try {
            HistoryPage page = source.read(room, after, count);
            hasArrived = true;
            return page;
        } catch (ProblemException e) {
            if (ClientFailures.isTransient(e)) {
                throw new UnreachableException("the node cannot show the history now: " + e.getMessage(), e);
            }
            throw e;
        } finally {
            hasFailed = !hasArrived;
            openReads.decrementAndGet();
        }
    }
}
