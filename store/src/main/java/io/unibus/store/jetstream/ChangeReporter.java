package io.unibus.store.jetstream;

import io.unibus.store.ChangeListener;
import io.unibus.store.ChangeListeners;
import io.unibus.store.ChangeSource;
import io.unibus.store.StoreChange;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Derives changes from the entries of a view's bucket, and reports them to listeners. It has no copy of the view. It
 * only keeps states that the view has lost although they are known: those of records that became undecodable, and those
 * of a view that was cleared and is filled again. Thread-safe.
 *
 * @param <K> the key of a state
 * @param <S> the state of a room or of a user
 */
final class ChangeReporter<K extends Comparable<K>, S> {
    private final ChangeListeners listeners;
    private final Comparison<S> comparison;
    private final Map<K, S> lastKnown = new HashMap<>();
    /**
     * True once the view has been complete. From then on, a state that is neither in the view nor last known did not
     * exist before.
     */
    private boolean wasComplete;
    /** True while the view is complete. */
    private boolean viewComplete;

    private long applied;

    /** Compares two states. */
    interface Comparison<S> {
        long revision(S state);

        List<StoreChange> between(long revision, @Nullable S before, @Nullable S after);

        /** Returns the changes to report for a state that was written after the position of a listener. */
        List<StoreChange> found(S state);
    }

    ChangeReporter(ChangeSource source, Comparison<S> comparison) {
        this.listeners = new ChangeListeners(source);
        this.comparison = comparison;
    }

    /**
     * Adds a listener, reports the states in the view that are newer than its position, and from then on each change.
     *
     * @param present returns the states in the view, in any order; no entry is applied while they are read
     */
    synchronized void add(ChangeListener listener, OptionalLong after, Supplier<Stream<S>> present) {
        Stream<S> newer = after.isEmpty()
                ? Stream.empty()
                : present.get().filter(state -> comparison.revision(state) > after.getAsLong());
        listeners.add(
                listener,
                after,
                newer.sorted(Comparator.comparingLong(comparison::revision))
                        .flatMap(state -> comparison.found(state).stream()));
        if (viewComplete) {
            listeners.limitTo(applied);
        }
    }

    /** Applies an entry to the view, and reports the changes that this returns. */
    synchronized void report(Supplier<List<StoreChange>> application) {
        listeners.report(application.get());
    }

    /** Records the revision of the last applied entry. */
    synchronized void advance(long revision) {
        applied = revision;
    }

    /** Keeps the last known state of a record that became undecodable. */
    synchronized void keep(K key, @Nullable S before) {
        if (before != null) {
            lastKnown.put(key, before);
        }
    }

    /**
     * Returns the changes that an entry made.
     *
     * @param before the state in the view; null when there was none
     * @param after the new state; null when the entry removed it
     * @param unsure whether the state before may be unknown, because its record was undecodable
     */
    synchronized List<StoreChange> changes(
            K key, long revision, @Nullable S before, @Nullable S after, boolean unsure) {
        S kept = lastKnown.remove(key);
        S known = before == null ? kept : before;
        if (!listeners.isWanted(revision)) {
            return List.of();
        }
        boolean first = known == null && (unsure || !wasComplete);
        return first && after != null ? comparison.found(after) : comparison.between(revision, known, after);
    }

    /**
     * Records that the view is complete, and reports what was removed while it was rebuilt.
     *
     * @param readable whether the record of a key is decodable, if there is one
     */
    synchronized void caughtUp(Predicate<K> readable) {
        if (!viewComplete && wasComplete) {
            reportRemoved(readable);
        }
        wasComplete = true;
        viewComplete = true;
        listeners.limitTo(applied);
    }

    private void reportRemoved(Predicate<K> readable) {
        Map<K, S> gone = new TreeMap<>(lastKnown);
        gone.keySet().removeIf(readable.negate());
        lastKnown.keySet().removeAll(gone.keySet());
        gone.values().forEach(state -> listeners.report(comparison.between(applied, state, null)));
    }

    /**
     * Records that the view is cleared. The states that follow are compared with those it had.
     *
     * @param present the states in the view
     */
    synchronized void clear(Stream<S> present, Function<S, K> keyOf) {
        viewComplete = false;
        applied = 0;
        if (wasComplete && !listeners.isEmpty()) {
            present.forEach(state -> lastKnown.put(keyOf.apply(state), state));
            listeners.restart();
        } else {
            lastKnown.clear();
            wasComplete = false;
        }
    }
}
