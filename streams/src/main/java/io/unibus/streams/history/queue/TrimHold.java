package io.unibus.streams.history.queue;

import io.unibus.streams.history.stream.QueueCatalog;
import io.unibus.streams.history.stream.QueueStream;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps trimming behind an export for as long as it is renewed. It can lapse, and cannot be taken on a full disk, so its owner must
 * check what it reads. Used by one thread, which closes it.
 */
public final class TrimHold implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(TrimHold.class);
    private static final Duration PERIOD = QueueCatalog.HOLD_LIFETIME.dividedBy(10);

    private final String id = UUID.randomUUID().toString();
    private final QueueStream stream;
    private final InstantSource clock;
    private Instant due = Instant.MIN;
    private long copied;

    public TrimHold(QueueStream stream, InstantSource clock) {
        this.stream = stream;
        this.clock = clock;
    }

    /** Takes or renews the hold, if that is due. */
    public void renew() {
        Instant now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
        // The clock may have been set back.
        if (now.isAfter(due) || now.isBefore(due.minus(PERIOD.multipliedBy(2)))) {
            change(catalog -> catalog.withHold(id, new QueueCatalog.Hold(copied, now)));
            due = clock.instant().plus(PERIOD);
        }
    }

    /** Lets the log be trimmed up to a position. A lower one than before takes effect at once. */
    public void moveTo(long position) {
        due = position < copied ? Instant.MIN : due;
        copied = position;
        renew();
    }

    private void change(UnaryOperator<QueueCatalog> change) {
        try {
            stream.update(change);
        } catch (StreamUnavailableException e) {
            log.debug("the hold on a queue was not changed: {}", e.getMessage());
        }
    }

    @Override
    public void close() {
        change(catalog -> catalog.withoutHold(id));
    }
}
