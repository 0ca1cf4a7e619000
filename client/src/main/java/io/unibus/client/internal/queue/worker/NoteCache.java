package io.unibus.client.internal.queue.worker;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.RecordRef;
import io.unibus.client.internal.queue.log.FrameCache;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.RecordNote;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.protocol.chain.MemberRights;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads the notes of pinned records, and remembers them, so that replays do not fetch large frames for them again. Thread-safe. */
final class NoteCache {
    private static final int MAX_BYTES = 2 << 20;
    private static final int ENTRY_BYTES = 256;

    /** The number of records that are asked for together. Other jobs get their contents in between. */
    private static final int RECORDS_AT_ONCE = 64;

    /** A signed record without its content. Its job is {@link BinaryId#ZERO} unless an attempt has written it. */
    record Noted(BinaryId job, MemberRights rights, Optional<RecordNote> note, boolean isDelayedChild) {
        int size() {
            return ENTRY_BYTES + note.map(RecordNote::size).orElse(0);
        }
    }

    @GuardedBy("this")
    private final Map<BinaryId, Noted> known = new LinkedHashMap<>();

    @GuardedBy("this")
    private long bytes;

    private record Failures(RecordRef lastStep, JoinFailures table) {}

    /** Each child of a retried parent asks for the same table, which can have an entry for each of them. */
    private volatile SoftReference<@Nullable Failures> lastFailures = new SoftReference<>(null);

    /** Returns the final failures of the job with these steps, and reads them unless they were the last ones asked for. */
    JoinFailures failuresUpTo(List<LedgerJob.Step> steps, Supplier<JoinFailures> reader) {
        if (steps.isEmpty()) {
            return new JoinFailures();
        }
        RecordRef lastStep = steps.get(steps.size() - 1).value();
        Failures last = lastFailures.get();
        if (last == null || !last.lastStep().equals(lastStep)) {
            last = new Failures(lastStep, reader.get());
            lastFailures = new SoftReference<>(last);
        }
        return last.table();
    }

    /** Returns the records in their order; empty for one that the node does not show. */
    List<Optional<Noted>> readAll(AttemptWaits waits, List<RecordRef> records) {
        List<Optional<Noted>> all = new ArrayList<>();
        for (int from = 0; from < records.size(); from += RECORDS_AT_ONCE) {
            all.addAll(readTogether(waits, records.subList(from, Math.min(from + RECORDS_AT_ONCE, records.size()))));
        }
        return all;
    }

    private List<Optional<Noted>> readTogether(AttemptWaits waits, List<RecordRef> records) {
        List<CompletableFuture<Optional<Noted>>> reads =
                records.stream().map(record -> read(waits, record)).toList();
        try {
            return reads.stream()
                    .map(read -> read.isDone() ? BoundedWaits.valueOf(read) : waits.await(read))
                    .toList();
        } finally {
            reads.forEach(read -> read.cancel(false));
        }
    }

    private CompletableFuture<Optional<Noted>> read(AttemptWaits waits, RecordRef record) {
        synchronized (this) {
            Noted noted = known.get(record.id());
            if (noted != null) {
                return CompletableFuture.completedFuture(Optional.of(noted));
            }
        }
        CompletableFuture<Optional<FrameCache.SignedRecord>> whole = waits.read(record);
        CompletableFuture<Optional<Noted>> noted =
                whole.thenApply(found -> found.map(signed -> keep(record.id(), signed)));
        var unused = noted.whenComplete((found, failure) -> whole.cancel(false));
        return noted;
    }

    private synchronized Noted keep(BinaryId id, FrameCache.SignedRecord signed) {
        BinaryId job = signed.record() instanceof QueueRecord.OfAttempt record ? record.job() : BinaryId.ZERO;
        boolean isDelayedChild = signed.record() instanceof QueueRecord.Spawn spawn
                && spawn.child().due() > 0;
        Noted noted = new Noted(job, signed.rights(), signed.note(), isDelayedChild);
        bytes += known.put(id, noted) == null ? noted.size() : 0;
        for (Iterator<Noted> oldest = known.values().iterator(); bytes > MAX_BYTES; oldest.remove()) {
            bytes -= oldest.next().size();
        }
        return noted;
    }
}
