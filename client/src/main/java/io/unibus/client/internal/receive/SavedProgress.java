package io.unibus.client.internal.receive;

import io.unibus.client.StateDirectoryException;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.internal.state.MessagePosition;
import io.unibus.client.internal.state.PositionStore;
import io.unibus.client.internal.state.RoomMarks;
import io.unibus.protocol.frame.ReplayMarks;
import java.util.ArrayDeque;
import java.util.Optional;

/**
 * Keeps the saved position of one subscriber, and holds it back behind messages that are not confirmed. If storing fails, as on
 * a full disk, a later position replaces it, or messages are delivered again after a restart. Thread-safe.
 */
final class SavedProgress {
    /** The most messages whose positions are kept. The confirmation of an older one moves nothing. */
    private static final int MAX_UNCONFIRMED = 250_000;

    private final PositionStore store;

    /** The positions after the messages that wait for their confirmation. */
    private final ArrayDeque<MessagePosition> unconfirmed = new ArrayDeque<>();

    private long confirmed;
    private Optional<MessagePosition> reached = Optional.empty();
    private Optional<MessagePosition> written = Optional.empty();
    private boolean isSaved = true;
    private boolean isReleased;

    SavedProgress(PositionStore store) {
        this.store = store;
    }

    /** Records that the position must not pass a message until that is confirmed. */
    synchronized void holdFor(MessagePosition message) {
        if (unconfirmed.size() == MAX_UNCONFIRMED) {
            unconfirmed.remove();
            confirmed++;
        }
        unconfirmed.add(message);
        reached = Optional.of(message);
    }

    /** Records how far the subscriber has come. */
    synchronized void moveTo(MessagePosition position) {
        reached = Optional.of(position);
        if (unconfirmed.isEmpty()) {
            write(position);
        }
    }

    /** Confirms messages until that many are confirmed in all. */
    synchronized void confirm(long count) {
        Optional<MessagePosition> last = Optional.empty();
        for (; confirmed < count && !unconfirmed.isEmpty(); confirmed++) {
            last = Optional.of(unconfirmed.remove());
        }
        last.flatMap(message -> unconfirmed.isEmpty() ? reached : Optional.of(message))
                .ifPresent(this::write);
    }

    /** Goes back after the history did. Its positions are used again, so no confirmation may lead beyond this one. */
    synchronized void rewindTo(MessagePosition position) {
        for (int left = unconfirmed.size(); left > 0; left--) {
            MessagePosition message = unconfirmed.remove();
            unconfirmed.add(message.compareTo(position) > 0 ? position : message);
        }
        reached = Optional.of(position);
        if (unconfirmed.isEmpty()
                || written.filter(stored -> stored.compareTo(position) > 0).isPresent()) {
            write(position);
            saveContext(position.position(), Optional.empty(), Optional.empty());
        }
    }

    private void write(MessagePosition position) {
        if (isReleased) {
            return;
        }
        written = Optional.of(position);
        try {
            store.write(position);
            isSaved = true;
        } catch (StateDirectoryException e) {
            if (isSaved) {
                ClientLog.warn("positions are not saved now: {0}", e.getMessage());
            }
            isSaved = false;
        }
    }

    /** Stores what is known of the frames up to a position, if that is the saved one. Without it, more is read after a restart. */
    synchronized void saveContext(long position, Optional<ReplayMarks> replays, Optional<FrameAnchor> anchor) {
        if (!isSaved || !written.equals(Optional.of(MessagePosition.endOf(position)))) {
            return;
        }
        try {
            replays.ifPresent(marks -> store.writeMarks(new RoomMarks(position, marks)));
            store.writeAnchor(anchor.map(FrameAnchor::encode).orElse(new byte[0]));
        } catch (StateDirectoryException e) {
            ClientLog.debug("the marks of a saved position are not stored now: {0}", e.getMessage());
        }
    }

    /** Closes the stored position, so that another reader can use it. */
    synchronized void release() {
        isReleased = true;
        store.close();
    }
}
