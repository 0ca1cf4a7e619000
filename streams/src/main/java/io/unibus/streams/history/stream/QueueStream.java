package io.unibus.streams.history.stream;

import io.unibus.streams.jetstream.Freshness;
import io.unibus.streams.jetstream.KeyedStream;
import io.unibus.streams.jetstream.StreamRecord;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The second stream of one queue, which keeps the last value of each of its {@link QueueKeys}, and the operations on its log that
 * no history has. Each method throws {@link StreamUnavailableException} without an answer in time. Thread-safe.
 */
public interface QueueStream {
    /** The size after which a read adds no further value. */
    long PAGE_BYTES = KeyedStream.PAGE_BYTES;

    /** @param revision the sequence of the catalog's message; 0 if there is none */
    record Versioned(QueueCatalog catalog, long revision) {}

    record LogState(HistoryRange range, long bytes) {}

    /** Returns the values of those keys that have one; empty if several have more than {@link #PAGE_BYTES} together, or one is damaged. */
    Optional<Map<String, StreamRecord>> get(List<String> keys, Freshness freshness);

    /** Stores values, all at once and in any order. */
    void put(Map<String, byte[]> values);

    /** Stores the catalog if it is still at a revision. After {@code false} it may have been stored all the same. */
    boolean replace(long revision, QueueCatalog catalog);

    /** Passes on the keys that match a filter, and returns the stream's last sequence. It may miss keys while others write. */
    long list(String filter, Consumer<String> keys);

    /** Deletes the values that match one of the filters and were stored up to a sequence. */
    void purge(Collection<String> filters, long through);

    long bytes();

    LogState log();

    void purgeLog(long through);

    /** Returns whether other servers may have replicas. */
    boolean isInCluster();

    /** Returns a value that never changes; empty only if it is certainly absent. */
    default Optional<byte[]> find(String key) {
        return find(key, Freshness.ANY).or(() -> find(key, Freshness.CONFIRMED)).map(StreamRecord::data);
    }

    private Optional<StreamRecord> find(String key, Freshness freshness) {
        return Optional.ofNullable(get(List.of(key), freshness).orElseThrow().get(key));
    }

    default Versioned read(Freshness freshness) {
        return find(QueueKeys.CATALOG, freshness)
                .map(record -> new Versioned(QueueCatalog.decode(record.data()), record.sequence()))
                .orElse(new Versioned(QueueCatalog.EMPTY, 0));
    }

    /** Returns the catalog, which is not stale. */
    default QueueCatalog catalog() {
        return read(Freshness.CONFIRMED).catalog();
    }

    /**
     * Returns whether the catalog is gone and must not be begun anew. A new one would let the checkpoints of a trimmed log be freed.
     * And the server stops a stream in which a damaged value is replaced.
     */
    default boolean hasLostCatalog() {
        boolean hasHadOne = hasAny(QueueKeys.CATALOG)
                || (hasAny(QueueKeys.ALL_PARTS) && log().range().first() > 1);
        return hasHadOne && read(Freshness.CONFIRMED).revision() == 0;
    }

    private boolean hasAny(String filter) {
        Set<String> keys = new HashSet<>();
        list(filter, keys::add);
        return !keys.isEmpty();
    }

    /** Changes the catalog, and returns the result. The change may be applied to its own result. */
    default QueueCatalog update(UnaryOperator<QueueCatalog> change) {
        for (int attemptsLeft = 64; attemptsLeft > 0; attemptsLeft--) {
            Versioned present = read(Freshness.CONFIRMED);
            QueueCatalog next = change.apply(present.catalog());
            if (next.equals(present.catalog())) {
                return next;
            }
            if (present.revision() == 0 && hasLostCatalog()) {
                throw new StreamUnavailableException("the list of checkpoints is lost");
            }
            if (replace(present.revision(), next)) {
                return next;
            }
        }
        throw new StreamUnavailableException("others change the list of checkpoints again and again");
    }

    /**
     * Deletes the parts that the catalog does not name. An upload is named before its first part is stored. So parts without
     * any catalog show that it is lost, and they stay.
     *
     * @param recent a catalog that may be stale; nothing is done if it names all parts
     */
    default void freeParts(QueueCatalog recent) {
        Set<String> uploads = new HashSet<>();
        long through = list(QueueKeys.ALL_PARTS, key -> uploads.add(QueueKeys.uploadOf(key)));
        if (!recent.uploadIds().containsAll(uploads)) {
            Versioned present = read(Freshness.CONFIRMED);
            if (present.revision() > 0) {
                uploads.removeAll(present.catalog().uploadIds());
                purge(uploads.stream().map(QueueKeys::partsOf).toList(), through);
            }
        }
    }
}
