package io.unibus.client.internal.queue.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.ClientClosedException;
import io.unibus.client.ClientException;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.SealingException;
import io.unibus.client.UnreachableException;
import io.unibus.client.internal.chain.OwnRights;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.queue.ledger.QueueLedger;
import io.unibus.client.internal.queue.ledger.RecordVerdict;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueCut;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.WriterId;
import io.unibus.client.internal.relay.WriteGate;
import io.unibus.client.internal.relay.WriteWatch;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.internal.runtime.RetryBackoff;
import io.unibus.protocol.internal.queue.StoredCheckpoint;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Writes this client's records to the log, each exactly once. One batch is on its way at a time, and is repeated until the ledger
 * has counted it. Records that come meanwhile share the next one. Thread-safe; closed by its queue.
 */
public final class QueueWriter implements LedgerObserver {
    private static final int LASTING_BYTES = 4 << 10;
    private static final int WRITER_BITS = 53;

    /** The part that adds takes. It is asked last, so that a take counts the slots that the batch's outcomes free. */
    public interface TakeSource {
        List<QueueRecord.Take> takes();
    }

    private static final class Flight {
        final long number;
        final List<PendingWrite> writes;
        final long firstCut;
        final long begunAt;
        long sendAt;
        boolean maybeStored;

        Flight(long number, List<PendingWrite> writes, long firstCut, long begunAt) {
            this.number = number;
            this.writes = writes;
            this.firstCut = firstCut;
            this.begunAt = begunAt;
        }
    }

    private final QueueHost host;
    private final LiveLedger live;
    private final QueueReader reader;
    private final WriterId id;
    private final FrameSizes sizes;

    @GuardedBy("live")
    private final ArrayDeque<PendingWrite> waiting = new ArrayDeque<>();

    @GuardedBy("live")
    private final BatchLinger linger = new BatchLinger();

    @GuardedBy("live")
    private final RetryBackoff backoff;

    @GuardedBy("live")
    private Optional<TakeSource> takes = Optional.empty();

    @GuardedBy("live")
    private @Nullable Flight flight;

    @GuardedBy("live")
    private long lastNumber;

    /** True if a run has become idle since the last batch. The take for its slot waits for others, as an outcome does. */
    @GuardedBy("live")
    private boolean hasLentSlot;

    @GuardedBy("live")
    private long renewedAt;

    @GuardedBy("live")
    private long lastBatchNanos;

    /** The time before which no batch begins, after one that could not be sealed. */
    @GuardedBy("live")
    private long pausedUntil;

    public QueueWriter(QueueHost host, LiveLedger live, QueueReader reader) {
        this.host = host;
        this.live = live;
        this.reader = reader;
        this.sizes = new FrameSizes(live);
        this.id =
                new WriterId(host.signer().endpoint(), host.signer().random().nextLong() >>> (Long.SIZE - WRITER_BITS));
        this.backoff = new RetryBackoff(Duration.ofSeconds(10), host.runtime()::jitter);
    }

    public WriterId id() {
        return id;
    }

    public void takeFrom(TakeSource source) {
        synchronized (live) {
            takes = Optional.of(source);
        }
    }

    public PendingWrite write(QueueRecord record) {
        return write(PendingWrite.of(record));
    }

    /** Queues records. Never blocks. */
    public PendingWrite write(PendingWrite write) {
        synchronized (live) {
            live.requireOpen();
            waiting.add(write);
            linger.written();
            if (flight == null && !lingers()) {
                live.wake();
            }
        }
        return write;
    }

    /** Lets the next batch stop waiting for a handler that has become idle. */
    public void expectOneLess() {
        synchronized (live) {
            hasLentSlot = true;
            linger.written();
        }
    }

    /** Returns whether a batch is on its way. */
    public boolean isSending() {
        synchronized (live) {
            return flight != null;
        }
    }

    /** Makes sure that a batch is on its way, which renews all leases of this writer. */
    public void renew() {
        synchronized (live) {
            if (isIdle() && !host.epochs().ownRights().onlyReads()) {
                write(new PendingWrite());
            }
        }
    }

    /** Returns the time at which the last counted batch was begun. No other member has read it earlier. */
    public long renewedAt() {
        synchronized (live) {
            return renewedAt;
        }
    }

    /** Returns the time that the last batch took until it was counted; 0 before the first. */
    public long lastBatchNanos() {
        synchronized (live) {
            return lastBatchNanos;
        }
    }

    public boolean isIdle() {
        synchronized (live) {
            return flight == null && waiting.isEmpty();
        }
    }

    /** Returns the size up to which jobs may share a frame. */
    public int sharedBytes() {
        synchronized (live) {
            return sizes.forJobs();
        }
    }

    /**
     * Writes records for the program, and waits for their effects.
     *
     * @throws UnreachableException when they were not sent, and will not be
     * @throws OutcomeUnknownException when they may yet count
     */
    public List<PendingWrite.Effect> writeAndAwait(PendingWrite write) {
        write.gate = WriteGate.current();
        write(write);
        WriteWatch.queued(write.records.size());
        try {
            if (!await(write)) {
                throw new UnreachableException(
                        "cannot write to queue " + host.epochs().room() + ": " + whyStalled());
            }
        } catch (UnreachableException | ClientClosedException e) { // the latter after an interrupt
            synchronized (live) {
                throw waiting.remove(write)
                        ? e
                        : unknown("no node has confirmed it, and this client goes on trying (" + e.getMessage() + ")");
            }
        }
        return BoundedWaits.valueOf(write.effects());
    }

    private String whyStalled() {
        String silence = live.isListening()
                ? "the node stores nothing, as without disk space or a quorum; see `unibus status`"
                : "no node answers";
        if (live.isListening() && !host.keepsLedger()) {
            silence += ". A full log is trimmed only while a worker or an owner uses the queue";
        }
        return host.runtime().retries().describeOr(silence);
    }

    /** Waits for a write for as long as the batches ahead of it move. */
    private boolean await(PendingWrite write) {
        long before;
        do {
            before = renewedAt();
            if (BoundedWaits.awaitWrite(
                    host.runtime(), write.effects(), Math.max(write.size(), flightBytes()), live::isListening)) {
                return true;
            }
        } while (renewedAt() != before);
        return false;
    }

    private int flightBytes() {
        synchronized (live) {
            return flight == null
                    ? 0
                    : flight.writes.stream().mapToInt(PendingWrite::size).sum();
        }
    }

    private OutcomeUnknownException unknown(String why) {
        return new OutcomeUnknownException(
                "it is unknown whether queue " + host.epochs().room() + " has the job or the change: " + why
                        + ". A job with a key can safely be submitted again");
    }

    @Override
    public void review() {
        synchronized (live) {
            if (!live.isCurrent()) {
                return;
            }
            OwnRights own = host.epochs().ownRights();
            if (own.onlyReads()) {
                close(own.missing("call"));
                return;
            }
            if (flight == null && live.clock().isDue(pausedUntil) && !lingers()) {
                List<PendingWrite> writes = draft();
                if (!writes.isEmpty()) {
                    flight = new Flight(
                            ++lastNumber,
                            writes,
                            live.state().lastCut().position(),
                            live.clock().now());
                }
            }
            Flight due = flight;
            if (due != null && live.clock().isDue(due.sendAt)) {
                due.sendAt = LeaseClock.NEVER;
                QueueCut cut = live.state().lastCut();
                live.defer(() -> send(due, cut));
            }
        }
    }

    /** Returns whether the waiting writes leave space in their batch, and should wait for further ones. */
    @GuardedBy("live")
    private boolean lingers() {
        if ((waiting.isEmpty() && !hasLentSlot) || linger.isOver(live.clock())) {
            return false;
        }
        int space = waiting.isEmpty() ? 0 : sharedBytesOf(waiting.element());
        for (PendingWrite write : waiting) {
            space -= write.size();
            if (space < write.size() || linger.isSlow(write.handlerNanos)) {
                return false;
            }
        }
        return true;
    }

    @GuardedBy("live")
    private List<PendingWrite> draft() {
        List<PendingWrite> writes = new ArrayList<>();
        hasLentSlot = false;
        int limit = FrameSizes.LARGEST;
        int bytes = 0;
        int records = 0;
        for (PendingWrite next = waiting.peek(); next != null; next = waiting.peek()) {
            if (next.gate.filter(WriteGate::isOpen).isPresent() && !live.isListening()) {
                break; // a batch cannot be taken back, so its time-out could only say that the outcome is unknown
            }
            limit = next.pins ? Math.min(limit, sharedBytesOf(next)) : limit;
            limit = next.lasts ? Math.min(limit, LASTING_BYTES) : limit;
            if (records > 0
                    && (bytes + next.size() > limit
                            || records + next.records.size() > QueueBatch.MAX_RECORDS
                            || next.isDelayed != writes.get(0).isDelayed)) {
                break;
            }
            if (!next.gate.map(WriteGate::pass).orElse(true)) {
                ClientException late = next.gate.orElseThrow().expire();
                waiting.remove().effects().completeExceptionally(late);
                continue;
            }
            bytes += next.size();
            records += next.records.size();
            next.isSent = true;
            writes.add(waiting.remove());
        }
        for (QueueRecord.Take take : takes.map(TakeSource::takes).orElse(List.of())) {
            PendingWrite next = PendingWrite.of(take);
            bytes += next.size();
            if (bytes <= QueueBatch.MAX_RECORD_BYTES && ++records <= QueueBatch.MAX_RECORDS) {
                writes.add(next);
            }
        }
        return writes;
    }

    private int sharedBytesOf(PendingWrite write) {
        return write.isStep ? sizes.forSteps() : sizes.forJobs();
    }

    private void send(Flight sent, QueueCut cut) {
        List<byte[]> records = new ArrayList<>();
        sent.writes.forEach(write -> records.addAll(write.records));
        try {
            var unused = host.publish(QueueBatch.encode(id, sent.number, cut, records))
                    .whenComplete((receipt, failure) -> {
                        if (failure != null) {
                            notCounted(sent, failure);
                        } else if (isFlying(sent)) {
                            var unusedToo = reader.readUpTo(receipt.position().orElseThrow())
                                    .thenRun(() -> notCounted(sent, null));
                        }
                    });
        } catch (ClientException e) {
            notCounted(sent, e);
        }
    }

    private boolean isFlying(Flight sent) {
        synchronized (live) {
            return sent.equals(flight);
        }
    }

    /** Sends a batch again unless it has counted. One that could never be sealed fails, since the program must learn why. */
    private void notCounted(Flight sent, @Nullable Throwable failure) {
        synchronized (live) {
            if (!isFlying(sent)) {
                return;
            }
            sent.sendAt = live.clock().now() + backoff.next().toNanos();
            if (failure instanceof SealingException reason && !sent.maybeStored) {
                pausedUntil = sent.sendAt;
                fail(sent, reason);
            }
            sent.maybeStored = true;
        }
        live.wake();
    }

    @GuardedBy("live")
    private void fail(Flight sent, ClientException reason) {
        flight = null;
        sent.writes.forEach(write -> write.effects().completeExceptionally(reason));
    }

    @Override
    public void applied(StoredFrame frame, Optional<QueueBatch> counted, QueueLedger.FrameEffect effect) {
        synchronized (live) {
            Flight sent = flight;
            if (sent == null
                    || counted.filter(batch -> batch.number() == sent.number
                                    && batch.writer().equals(id))
                            .isEmpty()) {
                return;
            }
            flight = null;
            renewedAt = sent.begunAt;
            lastBatchNanos = live.clock().now() - sent.begunAt;
            backoff.reset();
            int writers = BatchLinger.handlersAfter(counted.orElseThrow().records(), effect.verdicts());
            Iterator<RecordVerdict> verdicts = effect.verdicts().iterator();
            for (PendingWrite write : sent.writes) {
                List<PendingWrite.Effect> effects = new ArrayList<>(write.records.size());
                while (effects.size() < write.records.size()) {
                    RecordVerdict verdict = verdicts.next();
                    effects.add(new PendingWrite.Effect(
                            verdict,
                            verdict.jobs().isEmpty()
                                    ? Optional.empty()
                                    : live.state().job(verdict.jobs().get(0))));
                }
                live.defer(() -> write.effects().complete(effects));
                writers += write.submits ? 1 : 0;
            }
            linger.expect(writers, live.clock().now(), lastBatchNanos);
        }
    }

    /** {@inheritDoc} A batch that may have counted in the skipped frames must not be repeated. */
    @Override
    public void replaced(Optional<StoredCheckpoint> origin, List<StoredCheckpoint> unreadable) {
        synchronized (live) {
            Flight sent = flight;
            long last = live.state().writer(id).lastBatch();
            if (sent != null
                    && (last >= sent.number
                            || (last == 0
                                    && sent.firstCut < live.state().oldestCut().position()))) {
                fail(sent, unknown("the log was trimmed before this client had read the answer"));
            }
        }
    }

    /** Fails what has not counted. Call it once no further batch can count. */
    public void close(ClientException reason) {
        synchronized (live) {
            if (flight != null) {
                fail(flight, unknown(reason.getMessage()));
            }
            waiting.forEach(write -> write.effects().completeExceptionally(reason));
            waiting.clear();
        }
    }
}
