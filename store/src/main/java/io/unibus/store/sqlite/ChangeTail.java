package io.unibus.store.sqlite;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import io.unibus.store.ChangeListener;
import io.unibus.store.ChangeListeners;
import io.unibus.store.ChangeSource;
import io.unibus.store.StoreChange;
import io.unibus.store.errors.StoreMigratedException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the table {@code changes}, which triggers fill for every program that writes to the database, and reports its
 * rows to listeners. Thread-safe; has no thread of its own.
 */
final class ChangeTail {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeTail.class);
    private static final int PAGE_SIZE = 1_000;
    /**
     * Selects the revision of the newest change, also if it was deleted since. Returns no row if there never was a
     * change.
     */
    private static final String NEWEST = "SELECT seq FROM sqlite_sequence WHERE name = 'changes'";

    private static final String NEXT = "SELECT revision, kind, room_id, endpoint, epoch, role FROM changes"
            + " WHERE revision > ? ORDER BY revision LIMIT " + PAGE_SIZE;

    private final ReadConnections readers;
    private final List<Subscription> subscriptions = new ArrayList<>();

    private record Row(long revision, Optional<StoreChange> change) {}

    /** @param newest the newest revision at the time when the rows were read */
    private record Page(List<Row> rows, long newest) {}

    /** A listener and the revision up to which it was served. */
    private static final class Subscription {
        final ChangeListeners listener = new ChangeListeners(ChangeSource.CHANGES);
        long position;
    }

    ChangeTail(ReadConnections readers) {
        this.readers = readers;
    }

    /** Adds a listener. {@link #reportNew} reports the changes after the given position to it. */
    synchronized void add(ChangeListener listener, OptionalLong after) {
        long newest = readers.read(session -> session.number(NEWEST));
        Subscription subscription = new Subscription();
        subscription.position = Math.min(newest, after.orElse(newest));
        subscription.listener.add(listener, after, Stream.empty());
        subscription.listener.limitTo(newest);
        subscriptions.add(subscription);
    }

    /** Reports new changes to all listeners. */
    synchronized void reportNew() {
        try {
            subscriptions.forEach(this::reportNew);
        } catch (StoreMigratedException e) {
            LOG.debug("the store was migrated, and has no more changes", e);
        }
    }

    private void reportNew(Subscription subscription) {
        Page page;
        do {
            page = readers.readSnapshot(session ->
                    new Page(session.list(NEXT, ChangeTail::row, subscription.position), session.number(NEWEST)));
            page.rows().forEach(row -> report(subscription, row));
        } while (page.rows().size() == PAGE_SIZE);
        skip(subscription, page.newest());
    }

    private static void report(Subscription subscription, Row row) {
        skip(subscription, row.revision() - 1);
        subscription.position = row.revision();
        subscription.listener.report(row.change().stream().toList());
    }

    /**
     * Continues after the given revision. Tells the listener that changes are missing if some were skipped, since only
     * a limited number is kept.
     */
    private static void skip(Subscription subscription, long revision) {
        if (revision > subscription.position) {
            subscription.position = revision;
            subscription.listener.skipTo(revision);
        }
    }

    private static Row row(ResultSet row) throws SQLException {
        long revision = row.getLong(1);
        try {
            return new Row(revision, Optional.of(change(revision, row)));
        } catch (MalformedException e) {
            LOG.warn("change {} of the store cannot be read and is not reported: {}", revision, e.getMessage());
            return new Row(revision, Optional.empty());
        }
    }

    private static StoreChange change(long revision, ResultSet row) throws SQLException {
        long epoch = row.getLong(5);
        return new StoreChange(
                ChangeSource.CHANGES,
                revision,
                StoreChange.Kind.parse(row.getString(2)),
                Optional.ofNullable(row.getString(3)).map(RoomId::new),
                Optional.ofNullable(row.getString(4)).map(Endpoint::new),
                epoch == 0 ? Optional.empty() : Optional.of(new Epoch(epoch)),
                Optional.ofNullable(row.getString(6)));
    }
}
