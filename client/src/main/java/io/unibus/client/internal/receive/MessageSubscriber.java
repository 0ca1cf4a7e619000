package io.unibus.client.internal.receive;

import io.unibus.client.StateDirectoryException;
import io.unibus.client.internal.codec.DecodedMessage;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.internal.state.MessagePosition;
import io.unibus.client.internal.state.PositionStore;
import io.unibus.client.internal.state.RoomMarks;
import io.unibus.protocol.frame.ReplayMarks;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** A handler of a lane's messages, with the position that it has reached. Used by the lane's tasks; any thread may close it. */
final class MessageSubscriber {
    private final Consumer<DecodedMessage> handler;
    private final Optional<Duration> maxAge;
    private final Optional<PositionStore> saved;
    private final InstantSource clock;
    private final AtomicBoolean closed = new AtomicBoolean();

    /** The position up to which everything was handled; empty in a room without history. */
    private Optional<MessagePosition> reached = Optional.empty();

    private boolean isSaved = true;

    /**
     * @param maxAge older messages are skipped
     * @param saved stores the position of the last handled message
     */
    MessageSubscriber(
            Consumer<DecodedMessage> handler,
            Optional<Duration> maxAge,
            Optional<PositionStore> saved,
            InstantSource clock) {
        this.handler = handler;
        this.maxAge = maxAge;
        this.saved = saved;
        this.clock = clock;
    }

    /** Returns whether the handler is to be called with a message. */
    boolean wants(DecodedMessage message) {
        return !isClosed()
                && isAhead(message.position())
                && maxAge.filter(age -> message.origin()
                                .sentAt()
                                .isBefore(clock.instant().minus(age)))
                        .isEmpty();
    }

    void call(DecodedMessage message) {
        handler.accept(message);
    }

    private boolean isAhead(MessagePosition position) {
        return reached.filter(known -> position.compareTo(known) <= 0).isEmpty();
    }

    /** Records that everything up to a position was handled, unless it is further already. */
    void advanceTo(MessagePosition position) {
        if (reached.isPresent() && isAhead(position)) {
            moveTo(position);
        }
    }

    /**
     * Sets the position, and stores it. If that fails, as on a full disk, a later position replaces it, or messages are
     * delivered again after a restart.
     */
    void moveTo(MessagePosition position) {
        if (isClosed()) {
            return;
        }
        reached = Optional.of(position);
        try {
            saved.ifPresent(store -> store.write(position));
            isSaved = true;
        } catch (StateDirectoryException e) {
            if (isSaved) {
                ClientLog.warn("positions are not saved now: {0}", e.getMessage());
            }
            isSaved = false;
        }
    }

    /** Goes back to a position after the history did, if it is beyond it. */
    void rewindTo(long position) {
        if (!isAhead(MessagePosition.endOf(position))) {
            moveTo(MessagePosition.endOf(position));
            saveContext(position, Optional.empty(), Optional.empty());
        }
    }

    /** Stores what is known of the frames up to a position, if that is the saved one. Without it, more is read after a restart. */
    void saveContext(long position, Optional<ReplayMarks> replays, Optional<FrameAnchor> anchor) {
        if (saved.isEmpty() || !isSaved || !reached.equals(Optional.of(MessagePosition.endOf(position)))) {
            return;
        }
        try {
            replays.ifPresent(marks -> saved.get().writeMarks(new RoomMarks(position, marks)));
            saved.get().writeAnchor(anchor.map(FrameAnchor::encode).orElse(new byte[0]));
        } catch (StateDirectoryException e) {
            ClientLog.debug("the marks of a saved position are not stored now: {0}", e.getMessage());
        }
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
        saved.ifPresent(PositionStore::close);
    }
}
