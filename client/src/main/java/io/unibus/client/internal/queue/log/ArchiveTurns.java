package io.unibus.client.internal.queue.log;

import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.ledger.QueueLedger;
import io.unibus.client.internal.queue.ledger.RecordVerdict;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.WriterId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Decides when this client archives, so that one member does it, and preferably a worker. The member that has written the last segment
 * goes first. It leaves some time between two, so that a busy queue makes few files. Guarded by the {@link LiveLedger}.
 */
final class ArchiveTurns {
    private static final long PACE = Duration.ofSeconds(2).toNanos();

    /** The pace while little is unsaved. A small file costs the node as many requests as a large one, and is later written again. */
    private static final long SLOW_PACE = Duration.ofSeconds(10).toNanos();

    private static final long LITTLE_BYTES = 6 << 20;
    private static final long AFTER_LAST_AUTHOR = Duration.ofSeconds(3).toNanos();
    private static final long AFTER_WORKERS = Duration.ofSeconds(8).toNanos();

    /** The time after its last batch for which another member is taken to be present. */
    private static final long PRESENT_MILLIS = 30_000;

    private final QueueHost host;
    private final LeaseClock clock;
    private final WriterId self;

    /** The bytes of the frames that were read up to each cut, from the archive's end on. */
    private final NavigableMap<Long, Long> bytesAtCuts = new TreeMap<>();

    private long bytes;
    private long dueSince = LeaseClock.NEVER;
    private long savedAt;
    private double jitter;
    private boolean isWorker;
    private long otherAuthorSeen;
    private long otherWorkerSeen;

    ArchiveTurns(QueueHost host, LeaseClock clock, WriterId self) {
        this.host = host;
        this.clock = clock;
        this.self = self;
        this.savedAt = clock.now();
    }

    void beginAnew() {
        bytesAtCuts.clear();
        bytes = 0;
        dueSince = LeaseClock.NEVER;
    }

    void applied(StoredFrame frame, Optional<QueueBatch> counted, QueueLedger.FrameEffect effect, LedgerState state) {
        bytes += frame.bytes().length;
        if (effect.cut().isPresent()) {
            bytesAtCuts.put(frame.position(), bytes);
        }
        counted.ifPresent(batch -> note(batch, effect.verdicts()));
        long through = state.archive().through();
        bytesAtCuts
                .headMap(Objects.requireNonNullElse(bytesAtCuts.floorKey(through), 0L))
                .clear();
        if (through >= state.lastCut().position()) {
            dueSince = LeaseClock.NEVER;
        } else if (dueSince == LeaseClock.NEVER) {
            dueSince = clock.now();
            jitter = host.runtime().jitter();
        }
    }

    private void note(QueueBatch batch, List<RecordVerdict> verdicts) {
        boolean isOwn = batch.writer().equals(self);
        for (int i = 0; i < verdicts.size(); i++) {
            QueueRecord record = batch.records().get(i);
            if (record instanceof QueueRecord.Take || record instanceof QueueRecord.Done) {
                isWorker |= isOwn;
                otherWorkerSeen = isOwn ? otherWorkerSeen : batch.time();
            } else if (record instanceof QueueRecord.Archive && verdicts.get(i).kind() == RecordVerdict.Kind.APPLIED) {
                otherAuthorSeen = isOwn ? 0 : batch.time();
                savedAt = clock.now();
                dueSince = LeaseClock.NEVER;
            }
        }
    }

    boolean isWorker() {
        return isWorker;
    }

    /**
     * Returns the time from which this client archives up to the last cut; {@link LeaseClock#NEVER} if it leaves that to a worker.
     *
     * @param isPressed whether memory is getting short
     */
    long turn(LedgerState state, boolean isLeaving, boolean isPressed) {
        if (dueSince == LeaseClock.NEVER) {
            return 0;
        }
        Map.Entry<Long, Long> saved = bytesAtCuts.floorEntry(state.archive().through());
        long unsaved = bytes - (saved == null ? 0 : saved.getValue());
        double shareOfLog = (double) unsaved / state.sizes().logBytes();
        boolean yieldsToWorker = !isWorker && isPresent(otherWorkerSeen);
        if (isLeaving) {
            return yieldsToWorker && shareOfLog < 0.5 ? LeaseClock.NEVER : 0;
        }
        long delay = (isPresent(otherAuthorSeen) ? (long) (AFTER_LAST_AUTHOR * (1 + jitter)) : 0)
                + (yieldsToWorker ? AFTER_WORKERS : 0);
        if (isPressed || shareOfLog > 0.1) {
            return dueSince + delay / 2;
        }
        return Math.max(dueSince, savedAt + (unsaved < LITTLE_BYTES ? SLOW_PACE : PACE)) + delay;
    }

    private boolean isPresent(long seen) {
        return Math.abs(host.runtime().millis() - seen) < PRESENT_MILLIS;
    }
}
