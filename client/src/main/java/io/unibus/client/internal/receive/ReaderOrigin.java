package io.unibus.client.internal.receive;

import io.unibus.client.UnreachableException;
import io.unibus.client.internal.http.HistoryPage;
import io.unibus.client.internal.state.MessagePosition;
import io.unibus.client.internal.state.PositionStore;
import io.unibus.client.internal.state.RoomMarks;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/** The place at which one reader of a history begins, and what it knows of the frames before it. Not thread-safe. */
final class ReaderOrigin {
    private final HistoryCursor.Context context;
    private final ReadStart start;
    private final Optional<PositionStore> saved;
    private final Instant calledAt;
    private final Optional<RoomMarks> marks;
    private final Optional<FrameAnchor> anchor;
    private final boolean wasSaved;
    private Optional<MessagePosition> after;
    private OptionalLong last = OptionalLong.empty();

    /** Reads the saved position, last, since a subscription may be moving it and what belongs to it. */
    ReaderOrigin(
            HistoryCursor.Context context, ReadStart start, Optional<PositionStore> saved, FrameInput.Parts parts) {
        this.context = context;
        this.start = start;
        this.saved = saved;
        this.calledAt = parts.runtime().instant();
        this.marks =
                saved.flatMap(reader -> reader.marks().or(() -> parts.memory().marks(parts.room())));
        this.anchor = saved.flatMap(PositionStore::anchor).flatMap(FrameAnchor::decode);
        this.after = saved.flatMap(PositionStore::read);
        this.wasSaved = after.isPresent();
    }

    /** Creates the origin of a reader that has paused after a position. */
    ReaderOrigin(
            HistoryCursor.Context context,
            MessagePosition reached,
            Optional<FrameAnchor> anchor,
            FrameInput.Parts parts) {
        this.context = context;
        this.start = new ReadStart(ReadStart.Kind.AFTER, reached, Duration.ZERO, Optional.empty(), Optional.empty());
        this.saved = Optional.empty();
        this.calledAt = parts.runtime().instant();
        this.marks = Optional.empty();
        this.anchor = anchor;
        this.after = Optional.of(reached);
        this.wasSaved = true;
    }

    /**
     * Asks for the end of the history, and finds the position, unless that was done.
     *
     * @throws UnreachableException when no node answers
     */
    void fix() {
        if (last.isEmpty()) {
            HistoryPage range = context.pages().range();
            after = after.or(() -> Optional.of(start.resolve(context.pages(), range, calledAt)));
            last = OptionalLong.of(range.last());
        }
    }

    /** Takes a position for "now" if no node has answered at the time of the call. */
    void nowIs(long position) {
        if (start.kind() == ReadStart.Kind.NOW) {
            after = after.or(() -> Optional.of(MessagePosition.endOf(position)));
        }
    }

    /** Stores the position of a saved reader that had none. */
    void saveIfFirst() {
        saved.filter(store -> !wasSaved).ifPresent(store -> {
            store.writeAnchor(new byte[0]); // that of a position which was removed
            store.write(after());
        });
    }

    /** Returns whether a gap lies before the oldest frame that a first start at the beginning finds, so that it is no loss. */
    boolean precedesBeginning(HistoryGap gap) {
        return !wasSaved && start.isBeginning() && gap.hasExpired() && gap.through() <= last();
    }

    boolean wasSaved() {
        return wasSaved;
    }

    /** Returns the position after which reading begins. Call {@link #fix} first. */
    MessagePosition after() {
        return after.orElseThrow();
    }

    /** Returns the end of the history at the time of {@link #fix}. */
    long last() {
        return last.orElseThrow();
    }

    HistoryCursor openCursor() {
        return HistoryCursor.after(context, after(), marks.filter(any -> wasSaved), anchor.filter(any -> wasSaved));
    }
}
