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

    /** The places after the messages that wait for their confirmation. */
    private final ArrayDeque<Place> unconfirmed = new ArrayDeque<>();

    private long confirmed;
    private Optional<Place> reached = Optional.empty();
    private Optional<MessagePosition> written = Optional.empty();
    private Optional<FrameAnchor> writtenAnchor = Optional.empty();
    private boolean isSaved = true;
    private boolean isReleased;

    /** The number of times that the history went back behind this reader, and how many of them the stored position follows. */
    private int rollbacks;

    private int writtenRollbacks;
    private Runnable onConfirmed = () -> {};

    /** @param anchor empty if the stored one stays */
    private record Place(MessagePosition position, Optional<FrameAnchor> anchor, int rollbacks) {}

    SavedProgress(PositionStore store) {
        this.store = store;
    }

    /** Records that the position must not pass a message until that is confirmed. */
    synchronized void holdFor(MessagePosition message, Optional<FrameAnchor> anchor) {
        if (unconfirmed.size() == MAX_UNCONFIRMED) {
            unconfirmed.remove();
            confirmed++;
        }
        Place place = new Place(message, anchor, rollbacks);
        unconfirmed.add(place);
        reached = Optional.of(place);
    }

    /** Records how far the subscriber has come. */
    synchronized void moveTo(MessagePosition position, Optional<FrameAnchor> anchor) {
        Place place = new Place(position, anchor, rollbacks);
        reached = Optional.of(place);
        if (unconfirmed.isEmpty()) {
            write(place);
        }
    }

    /** Confirms messages until that many are confirmed in all. */
    void confirm(long count) {
        moveOver(count).run();
    }

    /** Returns what is due afterwards, which must run without the lock. */
    private synchronized Runnable moveOver(long count) {
        Optional<Place> last = Optional.empty();
        for (; confirmed < count && !unconfirmed.isEmpty(); confirmed++) {
            last = Optional.of(unconfirmed.remove());
        }
        last.flatMap(message -> unconfirmed.isEmpty() ? reached : Optional.of(message))
                .ifPresent(this::write);
        return unconfirmed.isEmpty() ? onConfirmed : () -> {};
    }

    /** Runs an action, perhaps several times, as soon as no message waits for its confirmation. */
    void whenConfirmed(Runnable action) {
        synchronized (this) {
            onConfirmed = action;
        }
        confirm(0);
    }

    /**
     * Records that the history went back. Until the reader has passed that loss, the stored position keeps an anchor of the earlier
     * history, which shows the next reader the loss again.
     */
    synchronized void noteRollback() {
        rollbacks++;
    }

    /** Stores the anchor first, so that no kill leaves a position that it does not cover. */
    private void write(Place place) {
        save(place.position(), () -> {
            if (place.rollbacks() != writtenRollbacks) {
                store.write(place.position()); // a kill after this leaves the old anchor, which shows the restore again
                writeAnchor(place.anchor());
                writtenRollbacks = place.rollbacks();
                return;
            }
            if (place.anchor().isPresent() && !place.anchor().equals(writtenAnchor)) {
                writeAnchor(place.anchor());
            }
            store.write(place.position());
        });
    }

    private void writeAnchor(Optional<FrameAnchor> anchor) {
        store.writeAnchor(anchor.map(FrameAnchor::encode).orElse(new byte[0]));
        writtenAnchor = anchor;
    }

    private void save(MessagePosition position, Runnable writes) {
        if (isReleased) {
            return;
        }
        written = Optional.of(position);
        try {
            writes.run();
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
        if (isReleased
                || !isSaved
                || rollbacks != writtenRollbacks
                || !written.equals(Optional.of(MessagePosition.endOf(position)))) {
            return;
        }
        try {
            replays.ifPresent(marks -> store.writeMarks(new RoomMarks(position, marks)));
            if (anchor.isPresent() && !anchor.equals(writtenAnchor)) {
                writeAnchor(anchor);
            }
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
