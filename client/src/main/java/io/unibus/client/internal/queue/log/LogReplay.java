package io.unibus.client.internal.queue.log;

import io.unibus.client.UnreachableException;
import io.unibus.client.internal.http.HistoryPage;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.ledger.QueueLedger;
import io.unibus.client.internal.queue.ledger.QueueSpace;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.protocol.internal.queue.StoredCheckpoint;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Reads a part of the log again, with a ledger of its own. Thread-safe. */
public final class LogReplay {
    /** Receives each frame after that ledger has applied it. */
    interface FrameVisitor {
        void applied(StoredFrame frame, Optional<QueueBatch> batch, QueueLedger.FrameEffect effect);
    }

    private final QueueHost host;
    private final LiveLedger live;
    private final QueueFrameOpener frames;
    private final QueueCheckpoints checkpoints;

    public LogReplay(QueueHost host, LiveLedger live, QueueFrameOpener frames, QueueCheckpoints checkpoints) {
        this.host = host;
        this.live = live;
        this.frames = frames;
        this.checkpoints = checkpoints;
    }

    /** Returns the ledger of the newest of some checkpoints that opens and is not after a position, or that of an untrimmed log's beginning. */
    Optional<QueueLedger> startAtOrBefore(long position, List<StoredCheckpoint> listed) {
        for (int i = listed.size() - 1; i >= 0; i--) {
            Optional<QueueLedger> ledger = Optional.of(listed.get(i))
                    .filter(start -> start.position() <= position)
                    .flatMap(checkpoints::download)
                    .flatMap(QueueCheckpoints.Download::ledger);
            if (ledger.isPresent()) {
                return ledger;
            }
        }
        return host.pages().range().beginning() == 0 ? Optional.of(checkpoints.emptyLedger()) : Optional.empty();
    }

    /** Reads up to a position, or until the log turns out to be trimmed or to have lost a frame. */
    void read(QueueLedger ledger, long end, BooleanSupplier isNeeded, FrameVisitor visitor) {
        LedgerState state = ledger.state();
        while (state.position() < end && isNeeded.getAsBoolean()) {
            live.requireOpen();
            long before = state.position();
            HistoryPage page = host.pages().between(before, end);
            if (page.beginning() > before) {
                return;
            }
            long arrivedAt = host.runtime().nanoTime();
            for (StoredFrame frame : page.frames()) {
                if (frame.position() == state.position() + 1 && frame.position() <= end) {
                    Optional<QueueBatch> batch = frames.batchOf(frame.bytes(), arrivedAt);
                    visitor.applied(frame, batch, ledger.apply(frame.bytes(), batch));
                }
            }
            if (state.position() == before) {
                if (host.storage().isGone(before + 1)) {
                    return;
                }
                throw new UnreachableException("the node does not show position " + (before + 1) + " of the queue");
            }
        }
    }

    /** Returns the time of the first frame after a position, or else the present. It prefers the signed time, which a restore cannot change. */
    public Instant timeAfter(long position) {
        return host.pages().at(position + 1).frames().stream()
                .findFirst()
                .map(frame -> frames.batchOf(frame.bytes(), host.runtime().nanoTime())
                        .map(batch -> Instant.ofEpochMilli(batch.time()))
                        .orElse(frame.storedAt()))
                .orElseGet(host.runtime()::instant);
    }

    RecordFetcher fetcher(CachedBatches cache) {
        QueueSpace nothingPinned = checkpoints.emptyLedger().state().space();
        return new RecordFetcher(host, frames, cache::find, (frame, batch) -> cache.add(frame, batch, nothingPinned));
    }
}
