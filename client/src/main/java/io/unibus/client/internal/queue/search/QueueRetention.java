package io.unibus.client.internal.queue.search;

import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.log.QueueHost;
import io.unibus.client.job.QueueStats;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Tells how well a queue keeps its ended jobs and their keys. */
public record QueueRetention(
        double archiveFullness,
        double keyFullness,
        Optional<Instant> jobsLostUntil,
        Optional<Instant> valuesLostUntil,
        List<String> warnings)
        implements QueueStats.Retention {
    /** Reads a state. Call it with the ledger's monitor. */
    public static QueueRetention of(QueueHost host, LedgerState state) {
        return new QueueRetention(
                0, (double) state.keyCount() / state.keyLimit(), Optional.empty(), Optional.empty(), List.of());
    }
}
