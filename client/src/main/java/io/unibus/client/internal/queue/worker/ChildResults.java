package io.unibus.client.internal.queue.worker;

import io.unibus.client.CallException;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.RecordRef;
import io.unibus.client.internal.queue.log.FrameCache;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.job.ChildJob;
import io.unibus.client.job.ChildOutcome;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.JobResult;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Fetches what the children of one join have left in their parent. Used once, by the handler's thread. */
final class ChildResults {
    /** The size of the frames that are fetched together, and that of the results which stay in memory. */
    private static final int MEMORY_BYTES = 4 << 20;

    private final QueueLog log;
    private final AttemptWaits waits;
    private final Map<BinaryId, CompletableFuture<Optional<FrameCache.SignedRecord>>> reads = new HashMap<>();
    private long keptBytes;
    private long lastEnd;

    ChildResults(QueueLog log, AttemptWaits waits) {
        this.log = log;
        this.waits = waits;
    }

    /** @param late the indexes of the children that were open at the time-out */
    List<ChildOutcome> outcomesOf(List<JoinedChild> children, BitSet late) {
        List<ChildOutcome> outcomes = new ArrayList<>();
        try {
            for (int i = 0; i < children.size(); i++) {
                JoinedChild child = children.get(i);
                ChildJob named = new ChildJob(child.name(), child.id().toString());
                if (late.get(i) || child.result().isEmpty()) {
                    outcomes.add(new ChildOutcome(named, Optional.empty(), Optional.of(errorOf(child, late.get(i)))));
                } else {
                    if (!reads.containsKey(child.id())) {
                        readAhead(children.subList(i, children.size()));
                    }
                    outcomes.add(new ChildOutcome(named, Optional.of(resultOf(child)), Optional.empty()));
                }
            }
        } finally {
            reads.values().forEach(read -> read.cancel(false));
        }
        return outcomes;
    }

    /** Returns the time at which the last of those children has ended, as far as the queue knows it. */
    long lastEnd() {
        return lastEnd;
    }

    private void readAhead(List<JoinedChild> children) {
        Set<Long> positions = new HashSet<>();
        long bytes = 0;
        synchronized (log.live()) {
            for (JoinedChild child : children) {
                if (bytes >= MEMORY_BYTES) {
                    return;
                }
                RecordRef result = child.result().orElse(null);
                if (result != null) {
                    bytes += positions.add(result.position())
                            ? log.live().state().space().chargeOf(result.position())
                            : 0;
                    reads.computeIfAbsent(child.id(), first -> waits.read(result));
                }
            }
        }
    }

    private JobResult resultOf(JoinedChild child) {
        FrameCache.SignedRecord signed = verified(child, Objects.requireNonNull(reads.remove(child.id())));
        lastEnd = Math.max(lastEnd, signed.time());
        JobContent content = contentOf(signed);
        keptBytes += content.fileId().isEmpty() ? content.size() : 0;
        if (keptBytes > MEMORY_BYTES && content.fileId().isEmpty()) {
            content = JobContent.of(
                    content.type(),
                    content.size(),
                    () -> contentOf(verified(child, waits.read(child.result().orElseThrow()))).stream());
        }
        return new JobResult(signed.sender(), child.attempt(), content);
    }

    private FrameCache.SignedRecord verified(
            JoinedChild child, CompletableFuture<Optional<FrameCache.SignedRecord>> read) {
        return (read.isDone() ? BoundedWaits.valueOf(read) : waits.await(read))
                .filter(signed -> signed.record() instanceof QueueRecord.Done done
                        && done.job().equals(child.id())
                        && signed.rights().mayServe(child.service()))
                .orElseThrow(() -> waits.notShown("the result of the child '" + child.name() + "'"));
    }

    private JobContent contentOf(FrameCache.SignedRecord done) {
        return log.files().contentOf(((QueueRecord.Done) done.record()).result(), BoundedWaits.FOR_EVER);
    }

    private CallException errorOf(JoinedChild child, boolean isLate) {
        String which = JoinedChild.describe(child.name());
        if (isLate) {
            return new CallException(CallException.DEADLINE, which + " has not ended within the time-out of the join");
        }
        lastEnd = Math.max(
                lastEnd,
                waits.query(job ->
                        log.live().state().job(child.id()).map(LedgerJob::ended).orElse(0L)));
        String text = waits.query(job -> log.live().state().job(child.id()).stream()
                .flatMap(failed -> failed.failures().stream())
                .filter(failure ->
                        failure.attempt() == child.attempt() && !failure.text().isEmpty())
                .map(failure -> ": " + failure.text())
                .findFirst()
                .orElse(""));
        return new CallException(
                child.code(),
                which + (child.code().equals(CallException.CANCELLED) ? " was cancelled" : " has failed") + text);
    }
}
