package io.unibus.client;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A registered handler of a room's messages, called with one message after another until the subscription is closed.
 * Thread-safe.
 */
public final class RoomSubscription implements AutoCloseable {
    private final Consumer<RoomMessage> handler;
    private final RoomDispatcher dispatcher;
    private final Optional<Duration> maxAge;
    private final Optional<PositionStore> saved;
    private final InstantSource clock;
    private final Consumer<RoomSubscription> onClose;
    private volatile boolean closed;
    private boolean saveFailed;
    private @Nullable MessagePosition savedPosition;

    /**
     * @param maxAge older messages are skipped
     * @param saved stores the position of the last handled message
     */
    RoomSubscription(
            Consumer<RoomMessage> handler,
            RoomDispatcher dispatcher,
            Optional<Duration> maxAge,
            Optional<PositionStore> saved,
            InstantSource clock,
            Consumer<RoomSubscription> onClose) {
        this.handler = handler;
        this.dispatcher = dispatcher;
        this.maxAge = maxAge;
        this.saved = saved;
        this.clock = clock;
        this.onClose = onClose;
    }

    /**
     * Calls the handler, and then stores the message's position. An exception of the handler is reported, and the
     * message counts as handled, unless the client has begun to close.
     *
     * @return whether the message counts as handled
     */
    boolean handle(RoomMessage message) {
        if (!closed && !isTooOld(message) && !dispatcher.call(handler, message)) {
            return false;
        }
        savePosition(MessagePosition.of(message));
        return true;
    }

    private boolean isTooOld(RoomMessage message) {
        return maxAge.isPresent() && message.sentAt().isBefore(clock.instant().minus(maxAge.get()));
    }

    /**
     * Stores the position up to which everything was handled. If that fails, as on a full disk, a later position
     * replaces it, or messages are delivered again after a restart.
     */
    void savePosition(MessagePosition position) {
        if (closed || saved.isEmpty()) {
            return;
        }
        try {
            saved.get().write(position);
            savedPosition = position;
            saveFailed = false;
        } catch (StateDirectoryException e) {
            if (!saveFailed) {
                ClientLog.warn("positions are not saved now: {0}", e.getMessage());
            }
            saveFailed = true;
        }
    }

    /** Stores marks if they belong to the saved position. Without them, more is read again after a restart. */
    void saveMarks(RoomMarks marks) {
        if (saved.isEmpty() || !MessagePosition.endOf(marks.position()).equals(savedPosition)) {
            return;
        }
        try {
            saved.get().writeMarks(marks);
        } catch (StateDirectoryException e) {
            ClientLog.debug("the marks of a saved position are not stored now: {0}", e.getMessage());
        }
    }

    /** Closes the stored position, so that another reader can use it. */
    void release() {
        saved.ifPresent(PositionStore::close);
    }

    /**
     * Ends the subscription. A handler that is running finishes; its message may be delivered again to the next reader
     * of the same name.
     */
    @Override
    public void close() {
        closed = true;
        onClose.accept(this);
    }
}
