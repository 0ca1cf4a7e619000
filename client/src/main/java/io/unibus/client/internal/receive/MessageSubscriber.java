package io.unibus.client.internal.receive;

import io.unibus.client.MessageLoss;
import io.unibus.client.SavedReaderException;
import io.unibus.client.internal.codec.DecodedMessage;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.state.MessagePosition;
import io.unibus.client.internal.state.PositionStore;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.frame.ReplayMarks;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A handler of a lane's messages, with the position that it has reached. Used by the lane's tasks; any thread may confirm
 * messages, and close it.
 */
final class MessageSubscriber {
    /** The parts of its room that a subscriber uses. */
    record Parts(RoomId room, LaneInbox inbox, ClientRuntime runtime) {}

    /** The time for which the end after a loss waits for confirmations. Without them, the next start comes to that loss again. */
    private static final Duration CONFIRMATION_LIMIT = Duration.ofMinutes(1);

    private final Predicate<DecodedMessage> handler;
    private final Optional<Predicate<MessageLoss>> onLoss;
    private final boolean needsConfirmation;
    private final ReadStart start;
    private final Optional<SavedProgress> saved;
    private final Parts parts;
    private final AtomicBoolean closed = new AtomicBoolean();

    /** The position up to which everything was handled; empty in a room without history. */
    private Optional<MessagePosition> reached = Optional.empty();

    /** The last frame that it was offered, by which it recognizes the history after a pause. */
    private Optional<FrameAnchor> anchor = Optional.empty();

    private boolean isPaused;

    /** True once it has come to a loss that ends it. It stays paused then. */
    private boolean isEnding;

    private MessageSubscriber(
            Predicate<DecodedMessage> handler,
            Optional<Predicate<MessageLoss>> onLoss,
            boolean needsConfirmation,
            ReadStart start,
            Optional<PositionStore> saved,
            Parts parts) {
        this.handler = handler;
        this.onLoss = onLoss;
        this.needsConfirmation = needsConfirmation;
        this.start = start;
        this.saved = saved.map(SavedProgress::new);
        this.parts = parts;
    }

    /**
     * Returns a subscriber for which a message is handled when the handler has returned.
     *
     * @param saved stores the position of the last handled message
     */
    static MessageSubscriber automatic(
            Consumer<DecodedMessage> handler,
            Optional<Consumer<MessageLoss>> onLoss,
            ReadStart start,
            Optional<PositionStore> saved,
            Parts parts) {
        return new MessageSubscriber(
                neverPausing(handler), onLoss.map(MessageSubscriber::neverPausing), false, start, saved, parts);
    }

    private static <T> Predicate<T> neverPausing(Consumer<T> handler) {
        return value -> {
            handler.accept(value);
            return true;
        };
    }

    /** Returns a subscriber that pauses when a handler returns false, and saves only what is {@linkplain #confirm confirmed}. */
    static MessageSubscriber manual(
            Predicate<DecodedMessage> handler,
            Optional<Predicate<MessageLoss>> onLoss,
            ReadStart start,
            Optional<PositionStore> saved,
            Parts parts) {
        return new MessageSubscriber(handler, onLoss, true, start, saved, parts);
    }

    /** Returns whether the handler is to be called with a message. */
    boolean wants(DecodedMessage message) {
        return awaits(message.position()) && !isTooOld(message.origin().sentAt());
    }

    /** Returns whether it is reading, and has yet to pass a position. */
    boolean awaits(MessagePosition position) {
        return !isClosed() && !isPaused && isAhead(position);
    }

    /** Returns whether all messages before a time are too old for it, so that it does not miss them. */
    boolean skipsAllBefore(Optional<Instant> time) {
        return time.filter(this::isTooOld).isPresent();
    }

    private boolean isTooOld(Instant time) {
        return start.maxAge()
                .filter(age -> time.isBefore(parts.runtime().instant().minus(age)))
                .isPresent();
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

    /** Calls the handler of losses. A saved reader without one ends its client, as soon as its position is behind the loss. */
    void lose(MessageLoss loss, MessagePosition next, Optional<FrameAnchor> there) {
        anchor = there;
        if (onLoss.isPresent()) {
            if (needsConfirmation) {
                saved.ifPresent(progress -> progress.holdFor(next, there));
            }
            isPaused |= !onLoss.get().test(loss);
        } else if (saved.isPresent()) {
            isPaused = true;
            isEnding = true;
            moveTo(next);
            Runnable end = () -> fail(new SavedReaderException(start.savedAs().orElseThrow(), loss));
            saved.get().whenConfirmed(end);
            if (!isClosed()) {
                parts.runtime().schedule(CONFIRMATION_LIMIT, end);
            }
        }
    }

    /** Ends a saved reader before the message at which its handler has thrown. */
    void handlerFailed(Throwable failure) {
        start.savedAs().ifPresent(name -> fail(new SavedReaderException(parts.room(), name, failure)));
    }

    private void fail(SavedReaderException reason) {
        if (close()) {
            parts.inbox().fail(reason);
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

    /** Handles that the history went back to a position. Returns whether that is a loss for it, since it had come so far. */
    boolean rewindsTo(MessagePosition position) {
        if (isAhead(position)) {
            return false;
        }
        saved.ifPresent(SavedProgress::noteRollback);
        return !isClosed() && !isEnding;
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
        isPaused = isEnding;
        return reached.filter(position -> wasPaused && !isEnding && !isClosed());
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
