package io.unibus.client.internal.receive;

import io.unibus.client.internal.codec.DecodedMessage;
import io.unibus.client.internal.state.MessagePosition;
import io.unibus.client.internal.state.PositionStore;
import io.unibus.protocol.frame.ReplayMarks;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A handler of a lane's messages, with the position that it has reached. Used by the lane's tasks; any thread may confirm
 * messages, and close it.
 */
final class MessageSubscriber {
    private final Predicate<DecodedMessage> handler;
    private final boolean needsConfirmation;
    private final Optional<Duration> maxAge;
    private final Optional<SavedProgress> saved;
    private final InstantSource clock;
    private final AtomicBoolean closed = new AtomicBoolean();

    /** The position up to which everything was handled; empty in a room without history. */
    private Optional<MessagePosition> reached = Optional.empty();

    /** The last frame that it was offered, by which it recognizes the history after a pause. */
    private Optional<FrameAnchor> anchor = Optional.empty();

    private boolean isPaused;

    private MessageSubscriber(
            Predicate<DecodedMessage> handler,
            boolean needsConfirmation,
            Optional<Duration> maxAge,
            Optional<PositionStore> saved,
            InstantSource clock) {
        this.handler = handler;
        this.needsConfirmation = needsConfirmation;
        this.maxAge = maxAge;
        this.saved = saved.map(SavedProgress::new);
        this.clock = clock;
    }

    /**
     * Returns a subscriber for which a message is handled when the handler has returned.
     *
     * @param maxAge older messages are skipped
     * @param saved stores the position of the last handled message
     */
    static MessageSubscriber automatic(
            Consumer<DecodedMessage> handler,
            Optional<Duration> maxAge,
            Optional<PositionStore> saved,
            InstantSource clock) {
        Predicate<DecodedMessage> neverPausing = message -> {
            handler.accept(message);
            return true;
        };
        return new MessageSubscriber(neverPausing, false, maxAge, saved, clock);
    }

    /** Returns a subscriber that pauses when its handler returns false, and saves only what is {@linkplain #confirm confirmed}. */
    static MessageSubscriber manual(
            Predicate<DecodedMessage> handler,
            Optional<Duration> maxAge,
            Optional<PositionStore> saved,
            InstantSource clock) {
        return new MessageSubscriber(handler, true, maxAge, saved, clock);
    }

    /** Returns whether the handler is to be called with a message. */
    boolean wants(DecodedMessage message) {
        return !isClosed()
                && !isPaused
                && isAhead(message.position())
                && maxAge.filter(age -> message.origin()
                                .sentAt()
                                .isBefore(clock.instant().minus(age)))
                        .isEmpty();
    }

    /** @param after the position that is reached with this message */
    void call(DecodedMessage message, MessagePosition after) {
        if (needsConfirmation) {
            saved.ifPresent(progress -> progress.holdFor(after, anchor));
        }
        if (!handler.test(message)) {
            reached = Optional.of(after);
            isPaused = true;
        }
    }

    void confirm(long count) {
        if (!isClosed()) {
            saved.ifPresent(progress -> progress.confirm(count));
        }
    }

    private boolean isAhead(MessagePosition position) {
        return reached.filter(known -> position.compareTo(known) <= 0).isEmpty();
    }

    /** Records that everything up to a position was handled, unless it is further already or has paused. */
    void advanceTo(MessagePosition position) {
        if (reached.isPresent() && !isPaused && isAhead(position)) {
            moveTo(position);
        }
    }

    /** Sets the position, and stores it. */
    void moveTo(MessagePosition position) {
        if (!isClosed()) {
            reached = Optional.of(position);
            saved.ifPresent(progress -> progress.moveTo(position, anchor));
        }
    }

    /** Goes back to a position after the history did, if it is beyond it. */
    void rewindTo(long position, Optional<FrameAnchor> there) {
        MessagePosition end = MessagePosition.endOf(position);
        if (!isClosed() && !isAhead(end)) {
            reached = Optional.of(end);
            anchor = there;
            saved.ifPresent(progress -> progress.rewindTo(end, there));
        }
    }

    /** Notes the frame whose messages follow. */
    void passing(Optional<FrameAnchor> frame) {
        if (!isPaused) {
            anchor = frame;
        }
    }

    Optional<FrameAnchor> anchor() {
        return anchor;
    }

    boolean isPaused() {
        return isPaused;
    }

    /** Ends a pause, and returns the position at which it began; empty if there was none. */
    Optional<MessagePosition> resume() {
        boolean wasPaused = isPaused;
        isPaused = false;
        return reached.filter(position -> wasPaused && !isClosed());
    }

    /** Stores what is known of the frames up to a position; see {@link SavedProgress#saveContext}. */
    void saveContext(long position, Optional<ReplayMarks> replays, Optional<FrameAnchor> last) {
        saved.ifPresent(progress -> progress.saveContext(position, replays, last));
    }

    /** Calls the handler no more, and moves no further. Returns whether it was open. */
    boolean close() {
        return closed.compareAndSet(false, true);
    }

    boolean isClosed() {
        return closed.get();
    }

    /** Closes the stored position, so that another reader can use it. */
    void release() {
        saved.ifPresent(SavedProgress::release);
    }
}
