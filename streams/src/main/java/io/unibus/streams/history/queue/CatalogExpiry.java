package io.unibus.streams.history.queue;

import io.unibus.streams.history.stream.QueueCatalog;
import io.unibus.streams.keeper.IdleWatch;
import java.time.Duration;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/** Ends the holds and uploads of one queue whose owners have stopped. It must outlast a pass of the keeper. Thread-safe. */
final class CatalogExpiry {
    static final Duration UPLOAD_LIFETIME = Duration.ofMinutes(2);

    private final IdleWatch<QueueCatalog.Hold> holds;
    private final IdleWatch<QueueCatalog.Upload> uploads;

    CatalogExpiry(LongSupplier nanoTime) {
        this.holds = new IdleWatch<>(QueueCatalog.HOLD_LIFETIME, nanoTime);
        this.uploads = new IdleWatch<>(UPLOAD_LIFETIME, nanoTime);
    }

    /** Returns the change that removes what is idle in a catalog. In a later catalog, it spares what was renewed. */
    UnaryOperator<QueueCatalog> changeFor(QueueCatalog catalog) {
        Set<QueueCatalog.Hold> idleHolds = holds.idleAmong(catalog.holds().values());
        Set<QueueCatalog.Upload> idleUploads = uploads.idleAmong(catalog.uploads());
        return present -> present.without(idleHolds, idleUploads);
    }

    boolean isEmpty() {
        return holds.isEmpty() && uploads.isEmpty();
    }
}
