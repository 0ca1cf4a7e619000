package io.unibus.client.internal.receive;

import io.unibus.client.UnreachableException;
import io.unibus.client.internal.codec.DecodedMessage;
import io.unibus.client.internal.http.HistoryPage;
import io.unibus.client.internal.http.HistoryPages;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads parts of a history on the calling thread, by the rules for past frames. Thread-safe. */
public final class HistoryRangeReader {
    private final HistoryCursor.Context context;

    public HistoryRangeReader(FrameInput.Parts parts, HistoryPages pages) {
        this.context = new HistoryCursor.Context(pages, parts.codec(), parts.reports(), parts.runtime()::nanoTime);
    }

    /** Asks a node where the history begins and ends. */
    public HistoryPage range() {
        return context.pages().range();
    }

    /**
     * Passes the messages of each frame after a position and up to another to a visitor. It leaves out the frames that are gone, refused
     * or not for this member.
     */
    public void read(long after, long until, Consumer<List<DecodedMessage>> visitor) {
        try (var cursor = new HistoryCursor(context, context.codec().checking(), after, after, Optional.empty())) {
            for (var frame = cursor.next(until); frame.isPresent(); frame = cursor.next(until)) {
                frame.filter(messages -> !messages.isEmpty()).ifPresent(visitor);
            }
            if (cursor.position() < until) {
                throw new UnreachableException("the node does not know the end of the history yet: try again");
            }
        }
    }
}
