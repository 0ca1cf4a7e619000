package io.unibus.client.internal.queue.worker;

import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.ledger.LedgerWriter;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.WriterId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Reads from the log for how long workers have been silent, which covers the time before this client listened. A span counts only
 * as far as the node's clock and the writers' clocks both show it. Times are in milliseconds. Not thread-safe.
 */
final class LoggedSilences {
    private record Stamp(long stored, long signed, long readNanos) {
        long since(Stamp earlier) {
            return Math.min(stored - earlier.stored, signed - earlier.signed);
        }
    }

    /** @param witness the first batch that was stored half a lease after the worker's last, when a renewal was overdue */
    private record Holder(Stamp last, long shortestLease, Optional<Stamp> witness) {}

    private final Map<WriterId, Holder> holders = new HashMap<>();
    private Optional<Stamp> latest = Optional.empty();

    void clear() {
        holders.clear();
        latest = Optional.empty();
    }

    void counted(StoredFrame frame, QueueBatch batch, LedgerState state, long nanos) {
        Stamp stamp = new Stamp(frame.storedAt().toEpochMilli(), batch.time(), nanos);
        if (latest.isEmpty()) { // the batches before a checkpoint are at least as old as the first one after it
            state.writers().forEach(writer -> heard(writer, stamp));
        }
        heard(state.writer(batch.writer()), stamp);
        holders.keySet().removeIf(id -> state.writer(id).held().isEmpty());
        holders.replaceAll(
                (id, holder) -> holder.witness().isEmpty() && stamp.since(holder.last()) >= holder.shortestLease() / 2
                        ? new Holder(holder.last(), holder.shortestLease(), Optional.of(stamp))
                        : holder);
        latest = Optional.of(stamp);
    }

    private void heard(LedgerWriter writer, Stamp stamp) {
        long lease = Long.MAX_VALUE;
        for (LedgerJob job : writer.held()) {
            lease = Math.min(lease, job.terms().leaseMillis());
        }
        if (lease != Long.MAX_VALUE) {
            holders.put(writer.id(), new Holder(stamp, lease, Optional.empty()));
        }
    }

    /** Returns the nano time at which the last batch of a worker was read; 0 if none was. */
    long readAt(WriterId worker) {
        Holder holder = holders.get(worker);
        return holder == null ? 0 : holder.last().readNanos();
    }

    /** Returns whether a batch that is written now may show that a worker has missed its renewal. */
    boolean seemsOverdue(WriterId worker, long lease, long now) {
        Holder holder = holders.get(worker);
        return holder == null
                || now - Math.max(holder.last().signed(), holder.last().stored()) > lease / 2;
    }

    /** Returns whether a worker has been silent for a lease, and for a third of one since the log has taken another's batch. */
    boolean hasLapsed(WriterId worker, long lease, long nanos) {
        Holder holder = holders.get(worker);
        return holder != null
                && ageOf(holder.last(), nanos) > lease
                && holder.witness()
                        .filter(witness -> ageOf(witness, nanos) > lease / 3)
                        .isPresent();
    }

    private long ageOf(Stamp stamp, long nanos) {
        return latest.orElseThrow().since(stamp)
                + TimeUnit.NANOSECONDS.toMillis(nanos - latest.orElseThrow().readNanos());
    }
}
