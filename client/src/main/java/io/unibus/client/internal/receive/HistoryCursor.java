package io.unibus.client.internal.receive;

import io.unibus.client.ClientException;
import io.unibus.client.MessageLoss;
import io.unibus.client.UnreachableException;
import io.unibus.client.internal.codec.DecodedMessage;
import io.unibus.client.internal.codec.FramePlace;
import io.unibus.client.internal.codec.HistoryDecoder;
import io.unibus.client.internal.codec.RoomCodec;
import io.unibus.client.internal.http.HistoryPage;
import io.unibus.client.internal.http.HistoryPages;
import io.unibus.client.internal.http.LostPositions;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.state.MessagePosition;
import io.unibus.client.internal.state.RoomMarks;
import io.unibus.protocol.frame.FrameRefusedException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * A position in a history, and the verdicts on the frames after it. Every reader of a history is one, whether it follows the
 * end or reads the past, so all get the same messages. It moves only over a frame whose verdict is final, and over frames
 * that are gone, which it reports. A method that throws may be called again. Not thread-safe; the creator closes it.
 */
final class HistoryCursor implements AutoCloseable {
    private static final int LARGE_FRAME_BYTES = 32 << 10;

    /** Less than it takes to stop a node, replace its data, and start it again. */
    private static final Duration NO_TIME_FOR_RESTORE = Duration.ofMillis(200);

    /** Stands for what was handled in a cursor that only looks back for another, and reports nothing. */
    private static final long EVERYTHING = Long.MAX_VALUE;

    /** The parts that all cursors of a lane share. */
    record Context(HistoryPages pages, RoomCodec codec, LaneReports reports, LongSupplier nanoTime) {}

    /**
     * The result of {@link #verify}.
     *
     * @param last the last position of the history
     * @param rollback present if the history went back
     */
    record Verification(long last, Optional<MessageLoss> rollback) {}

    private final Context context;
    private final HistoryDecoder decoder;
    private final long begunAfter;
    private final ArrayDeque<StoredFrame> page = new ArrayDeque<>();
    private final List<HistoryGap> gaps = new ArrayList<>();
    private long position;

    /** The position up to which a reader has handled everything before. Nothing is reported of those frames again. */
    private long handled;

    /** The anchor of the furthest position that the reader has passed. One that was saved by an earlier release can lie before it. */
    private Optional<FrameAnchor> anchor;

    private boolean isAnchorLarge;
    private long pageThrough;
    private LostPositions pageLost = LostPositions.NONE;
    private long pageFetchedAt;
    private Instant pageReadAt = Instant.EPOCH;

    /** The time at which an answer last showed that the history continues what this reader has passed. */
    private OptionalLong confirmedAt = OptionalLong.empty();

    private boolean needsVerification;
    private int lateAnswers;
    private long beginning;

    /** True if the decoder knows all frames before the position. */
    private boolean isComplete;

    /** Reads those frames, once a verdict depends on them. */
    private Optional<HistoryCursor> earlier = Optional.empty();

    /** @param handled at least the position */
    HistoryCursor(Context context, HistoryDecoder decoder, long position, long handled, Optional<FrameAnchor> anchor) {
        this.context = context;
        this.decoder = decoder;
        this.begunAfter = position;
        this.position = position;
        this.handled = handled;
        this.anchor = anchor;
        this.isComplete = position == 0;
    }

    /**
     * Opens a cursor for the messages after a position. Marks may be older than it. The cursor then begins at the marks, so
     * that it refuses replays of the frames between the two; the caller skips their messages.
     */
    static HistoryCursor after(
            Context context, MessagePosition after, Optional<RoomMarks> marks, Optional<FrameAnchor> anchor) {
        long handled = after.isEnd() ? after.position() : Math.max(0, after.position() - 1);
        Optional<RoomMarks> before = marks.filter(stored -> stored.position() <= handled);
        return new HistoryCursor(
                context,
                context.codec().reading(before.map(RoomMarks::replays)),
                before.map(RoomMarks::position).orElse(handled),
                handled,
                anchor);
    }

    long position() {
        return position;
    }

    /** Returns the position up to which the history had expired when a node was last asked. */
    long beginning() {
        return beginning;
    }

    Optional<FrameAnchor> anchor() {
        return anchor;
    }

    /**
     * Returns the gaps since the last call, which come before the messages that {@link #next} has just returned. A gap is returned
     * again until the cursor is behind it, since a subscriber may join within it.
     */
    List<HistoryGap> takeGaps() {
        if (gaps.isEmpty()) {
            return List.of();
        }
        List<HistoryGap> taken = List.copyOf(gaps);
        gaps.removeIf(gap -> gap.through() <= position);
        return taken;
    }

    private void noteGap(long through, MessageLoss.Cause cause, long lostFrames) {
        gaps.add(new HistoryGap(
                through,
                anchor,
                Optional.of(context.reports().lossOf(cause, lostFrames)).filter(loss -> lostFrames > 0),
                Optional.ofNullable(page.peek()).map(StoredFrame::storedAt)));
    }

    /**
     * Checks that the history still has what this reader has passed. If not, reports that, and goes back to the first frame
     * that was stored since.
     *
     * @param missesNothing whether to go back to the beginning, and not to the end, when it is unknown which frame that is
     * @throws UnreachableException also while the node may only be late
     */
    Verification verify(boolean missesNothing) {
        long probed = anchor.map(FrameAnchor::position).orElse(passed());
        long reached = Math.max(passed(), probed);
        HistoryPage probe = context.pages().at(probed);
        beginning = probe.beginning();
        isAnchorLarge = probe.frames().stream().anyMatch(HistoryCursor::isLarge);
        boolean differs = isContradictedBy(probe);
        if (!differs && probe.last() >= reached) {
            if (!page.isEmpty()
                    && page.getLast().position() > Math.max(position, beginning)
                    && !isStored(page.getLast())) {
                dropPage(); // a restore has removed frames that were fetched and not passed
            }
            anchor = frameAt(probed, probe).or(() -> anchor).or(() -> anchorAt(probed, probe));
            probe.frames().stream()
                    .filter(frame -> frame.position() == position)
                    .forEach(decoder::beginsAfter);
            noteVerified();
            return new Verification(probe.last(), Optional.empty());
        }
        if (!differs && lateAnswers++ < HistoryPages.MAX_LATE_ANSWERS) {
            throw new UnreachableException("the node does not know position " + reached + " of the history yet");
        }
        long common = Math.min(lastInCommon(probe, reached), reached - 1);
        long resumed = anchor.isEmpty() && missesNothing ? probe.beginning() : Math.min(common, passed());
        anchor = resumed == 0
                ? Optional.empty()
                : anchorAt(resumed, context.pages().at(resumed));
        position = resumed;
        handled = resumed;
        gaps.clear();
        dropPage();
        noteVerified();
        context.reports().lost(MessageLoss.Cause.ROLLED_BACK, reached - common);
        return new Verification(
                probe.last(), Optional.of(context.reports().lossOf(MessageLoss.Cause.ROLLED_BACK, reached - common)));
    }

    private void noteVerified() {
        lateAnswers = 0;
        needsVerification = false;
        confirmedAt = OptionalLong.of(context.nanoTime().getAsLong());
    }

    /** Returns whether a page has shown that the history went back. Only {@link #verify} leads on from there. */
    boolean needsVerification() {
        return needsVerification;
    }

    private long passed() {
        return Math.max(position, handled);
    }

    /** Returns whether a page that begins at the anchor shows a restore: by another frame, or by the node's word if it has none. */
    private boolean isContradictedBy(HistoryPage probe) {
        return anchor.filter(known -> {
                    Optional<FrameAnchor> found = frameAt(known.position(), probe);
                    boolean isProven = found.isPresent() && known.hasFrame() && known.position() >= passed();
                    return found.filter(known::contradicts).isPresent() || (!isProven && mayBeRemoved(known, probe));
                })
                .isPresent();
    }

    private boolean mayBeRemoved(FrameAnchor known, HistoryPage page) {
        return page.stamp().hasRemoved(Math.max(passed(), known.position()), known.storedAt());
    }

    /** Returns the last position that a history which went back shares with what this reader has passed. */
    private long lastInCommon(HistoryPage probe, long reached) {
        if (anchor.isEmpty()) {
            return probe.last();
        }
        FrameAnchor known = anchor.get();
        Optional<FrameAnchor> found = frameAt(known.position(), probe);
        long restored = probe.stamp().hasRemoved(reached, known.storedAt())
                ? probe.stamp().restoredThrough()
                : Long.MAX_VALUE;
        boolean isReplaced = found.filter(known::contradicts).isPresent();
        if (found.isPresent() && !isReplaced && restored < reached) {
            return restored;
        }
        long older = context.pages().before(known.storedAt().plusMillis(1));
        return Math.min(restored, isReplaced ? Math.min(older, known.position() - 1) : older);
    }

    private static Optional<FrameAnchor> frameAt(long position, HistoryPage page) {
        return page.frames().stream()
                .filter(frame -> frame.position() == position)
                .findFirst()
                .map(FrameAnchor::of);
    }

    private static Optional<FrameAnchor> anchorAt(long position, HistoryPage page) {
        return frameAt(position, page)
                .or(() -> Optional.of(
                        FrameAnchor.withoutFrame(position, page.stamp().readAt())))
                .filter(any -> position > 0);
    }

    /** Moves the anchor, but never back: a cursor may begin before what its reader has handled. */
    private void anchorTo(FrameAnchor next) {
        if (anchor.filter(known ->
                        known.position() > next.position() || (known.position() == next.position() && !next.hasFrame()))
                .isEmpty()) {
            anchor = Optional.of(next);
        }
    }

    private void dropPage() {
        page.clear();
        pageThrough = 0;
    }

    /**
     * Returns whether the last frame was large and the history still ends with it. A routine check then omits {@link #verify},
     * which would download that frame each time.
     */
    boolean restsAfterLargeFrame() {
        if (!isAnchorLarge) {
            return false;
        }
        HistoryPage range = context.pages().range();
        beginning = range.beginning();
        return range.last() == position;
    }

    private static boolean isLarge(StoredFrame frame) {
        return frame.bytes().length >= LARGE_FRAME_BYTES;
    }

    /**
     * Returns the messages of the next frame up to a position; none if it is refused. Returns empty when there is no
     * further frame: at that position, or before it if the node knows no more.
     *
     * @throws ClientException when a node cannot be asked now
     */
    Optional<List<DecodedMessage>> next(long until) {
        return peek(until).map(frame -> take(frame, FramePlace.of(frame, true, pageFetchedAt)));
    }

    private Optional<StoredFrame> peek(long until) {
        boolean hasMore = true;
        while (position < until) {
            while (!page.isEmpty() && page.element().position() <= position) {
                page.remove();
            }
            // Positions that a page leaves out are not for this member, or are lost.
            long withheld = page.isEmpty() ? pageThrough : page.element().position() - 1;
            skipTo(Math.max(position, Math.min(withheld, until)));
            if (position < until && !page.isEmpty()) {
                return Optional.of(page.element());
            }
            if (position < until && !hasMore) {
                break;
            }
            hasMore = position < until && fetchPage();
        }
        return Optional.empty();
    }

    private void skipTo(long later) {
        if (later > position) {
            long damaged = pageLost.countBetween(passed(), later);
            if (pageLost.countBetween(position, later) > 0) {
                decoder.followsLoss();
                report(MessageLoss.Cause.DAMAGED, damaged);
            }
            anchorTo(FrameAnchor.withoutFrame(later, pageReadAt));
            noteGap(later, MessageLoss.Cause.DAMAGED, damaged);
        }
        position = later;
    }

    private void report(MessageLoss.Cause cause, long frames) {
        if (frames > 0) {
            context.reports().lost(cause, frames);
        }
    }

    /** Fetches the next page, and returns whether the history continues after it. */
    private boolean fetchPage() {
        HistoryPage fetched = continuation();
        pageReadAt = fetched.stamp().readAt();
        beginning = fetched.beginning();
        isComplete |= fetched.first() > begunAfter;
        pageLost = fetched.lost();
        long passed = passed();
        long damaged = pageLost.countBetween(passed, beginning);
        report(MessageLoss.Cause.EXPIRED, beginning - passed - damaged);
        report(MessageLoss.Cause.DAMAGED, damaged);
        page.addAll(fetched.frames());
        if (beginning > passed) {
            handled = beginning;
            anchorTo(FrameAnchor.withoutFrame(beginning, pageReadAt));
            noteGap(beginning, damaged > 0 ? MessageLoss.Cause.DAMAGED : MessageLoss.Cause.EXPIRED, beginning - passed);
        }
        decoder.prepare(fetched.frames());
        pageThrough = Math.min(fetched.through(), fetched.last());
        pageFetchedAt = context.nanoTime().getAsLong();
        return fetched.hasMore();
    }

    /** Returns the page after the position. Checks the anchor afterwards if a restore may lie between it and the last page. */
    private HistoryPage continuation() {
        long askedAt = context.nanoTime().getAsLong();
        boolean hasPaused = confirmedAt.stream().noneMatch(at -> askedAt - at < NO_TIME_FOR_RESTORE.toNanos());
        HistoryPage fetched = context.pages().after(position);
        Optional<FrameAnchor> doubted =
                anchor.filter(known -> handled != EVERYTHING && (hasPaused || mayBeRemoved(known, fetched)));
        if (doubted.isPresent()
                && isContradictedBy(context.pages().at(doubted.get().position()))) {
            needsVerification = true;
            throw new UnreachableException("the history went back while it was read");
        }
        confirmedAt = OptionalLong.of(context.nanoTime().getAsLong());
        return fetched;
    }

    /**
     * Decides about the frame at the next position, and returns its messages; none if it is refused.
     *
     * @throws ClientException when that cannot be decided now; the cursor has not moved then
     */
    List<DecodedMessage> take(StoredFrame frame, FramePlace place) {
        if (!isComplete && decoder.dependsOnEarlier(frame)) {
            readEarlier(frame);
        }
        List<DecodedMessage> messages = List.of();
        try {
            messages = decoder.decode(frame, place);
        } catch (FrameRefusedException e) {
            if (frame.position() > handled) {
                context.reports().refused(e.reason(), frame.bytes(), String.valueOf(e.getMessage()));
            }
        }
        position = frame.position();
        anchorTo(FrameAnchor.of(frame));
        isAnchorLarge = isLarge(frame);
        return messages;
    }

    /**
     * Reads the frames before one. If a restore has removed that one, lower positions may hold newer frames. Those are left out,
     * because this cursor would refuse them as replays when it gets there.
     */
    private void readEarlier(StoredFrame frame) {
        Instant tooNew = isStored(frame) ? Instant.MAX : frame.storedAt().plusMillis(1);
        HistoryCursor all = earlier.orElseGet(
                () -> new HistoryCursor(context, context.codec().checking(), 0, EVERYTHING, Optional.empty()));
        earlier = Optional.of(all);
        while (all.peek(position)
                .filter(next -> next.storedAt().isBefore(tooNew))
                .isPresent()) {
            all.next(position); // only the verdicts count
        }
        learnFrom(all);
        all.close();
        earlier = Optional.empty();
    }

    private boolean isStored(StoredFrame frame) {
        return context.pages().at(frame.position()).frames().stream()
                .anyMatch(there -> there.position() == frame.position()
                        && !FrameAnchor.of(there).contradicts(FrameAnchor.of(frame)));
    }

    /** Returns whether the two cursors have last passed different frames at one position, so a restore lies between them. */
    boolean contradicts(HistoryCursor other) {
        return anchor.isPresent()
                && other.anchor.filter(anchor.get()::contradicts).isPresent();
    }

    /** Adds what another cursor at the same position knows of the frames before it. */
    void learnFrom(HistoryCursor other) {
        decoder.learnFrom(other.decoder, other.isComplete && !isComplete);
        isComplete |= other.isComplete;
        anchor = anchor.or(() -> other.anchor.filter(known -> known.position() <= position));
    }

    @Override
    public void close() {
        earlier.ifPresent(HistoryCursor::close);
        decoder.close();
    }
}
