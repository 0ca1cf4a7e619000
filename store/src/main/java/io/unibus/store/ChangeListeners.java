package io.unibus.store;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The change listeners of one source, each with its own position. An exception of one is logged and affects neither the
 * store nor the other listeners; an {@code Error} passes to the caller. Thread-safe; the caller keeps the order of the
 * changes and reports none twice.
 */
public final class ChangeListeners {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeListeners.class);
    /** The position of a listener that waits for {@link #limitTo}. */
    private static final long UNDECIDED = Long.MAX_VALUE;
    /** The position before all changes: 0 is a valid revision, that of removals from a source that is now empty. */
    private static final long BEFORE_ALL = -1;

    private final ChangeSource source;
    private final List<Position> listeners = new ArrayList<>();

    private static final class Position {
        final ChangeListener listener;
        long after;

        Position(ChangeListener listener, long after) {
            this.listener = listener;
            this.after = after;
        }
    }

    public ChangeListeners(ChangeSource source) {
        this.source = source;
    }

    /**
     * Adds a listener, and reports to it alone the changes after its position.
     *
     * @param after the position; without one, nothing is reported before {@link #limitTo}
     * @param backlog the present changes, in the order of their revisions
     */
    public synchronized void add(ChangeListener listener, OptionalLong after, Stream<StoreChange> backlog) {
        Position position = new Position(listener, after.orElse(UNDECIDED));
        listeners.add(position);
        backlog.forEachOrdered(change -> report(position, List.of(change)));
    }

    public synchronized boolean isEmpty() {
        return listeners.isEmpty();
    }

    /** Returns whether any listener would be told of a change with this revision. */
    public synchronized boolean isWanted(long revision) {
        return listeners.stream().anyMatch(position -> revision > position.after);
    }

    /** Reports new changes to all listeners, in the order of their revisions. */
    public synchronized void report(List<StoreChange> changes) {
        listeners.forEach(position -> report(position, changes));
    }

    /** Moves the listeners whose position is beyond the newest revision back to it. */
    public synchronized void limitTo(long newest) {
        listeners.stream().filter(position -> position.after > newest).forEach(position -> start(position, newest));
    }

    /**
     * Moves the listeners whose position is before a revision forward to it, since the changes between are no longer
     * available.
     */
    public synchronized void skipTo(long revision) {
        listeners.stream().filter(position -> position.after < revision).forEach(position -> start(position, revision));
    }

    /** Moves all listeners to the beginning, since the revisions of the source begin again. */
    public synchronized void restart() {
        for (Position position : listeners) {
            start(position, 0);
            position.after = BEFORE_ALL;
        }
    }

    private void start(Position position, long revision) {
        position.after = revision;
        call(position.listener, listener -> listener.startsAfter(source, revision));
    }

    private static void report(Position position, List<StoreChange> changes) {
        for (StoreChange change : changes) {
            if (change.revision() > position.after) {
                call(position.listener, listener -> listener.changed(change));
            }
        }
    }

    private static void call(ChangeListener listener, Consumer<ChangeListener> message) {
        try {
            message.accept(listener);
        } catch (RuntimeException e) {
            LOG.error("a change listener failed; report this", e);
        }
    }
}
