package io.unibus.client.internal.queue.value;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.internal.queue.flow.SignalCheck;
import io.unibus.client.internal.queue.flow.SignalLabel;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerSignal;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.ledger.LedgerValue;
import io.unibus.client.internal.queue.ledger.RecordRef;
import io.unibus.client.internal.queue.ledger.RecordVerdict;
import io.unibus.client.internal.queue.log.LiveLedger;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.question.StoredQuestion;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.QueueShares;
import io.unibus.client.internal.queue.view.QueueRefusals;
import io.unibus.protocol.Endpoint;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * Keeps this client's signals and values from taking the space that other jobs need. The ledger would let both fill a queue, so this
 * binds no changed client. Neither is refused here before it takes a sixteenth of the queue. Thread-safe.
 */
public final class SpaceReserve {
    /** The bytes that a record counts besides its content, for its frame and its weight. */
    private static final int OVERHEAD = 1_024;

    /** The size up to which a value may always grow, as a counter does. */
    private static final int SMALL_VALUE = 1_024;

    private final QueueLog log;
    private final LiveLedger live;

    /** The bytes of the writes that have passed, and that the ledger may not show yet. */
    @GuardedBy("live")
    private long underWay;

    public SpaceReserve(QueueLog log) {
        this.log = log;
        this.live = log.live();
    }

    /** Writes a signal, unless it adds to a pile that only the end of others' jobs would free. */
    public RecordVerdict write(QueueRecord.Signal signal) {
        return writeUnlessEarly(signal)
                .or(() -> {
                    log.host().runtime().await(() -> !isRunning(signal), SignalCheck.PARKING_TIME);
                    return writeUnlessEarly(signal);
                })
                .orElseThrow(() -> QueueRefusals.noSpaceForEarlySignal(log));
    }

    private Optional<RecordVerdict> writeUnlessEarly(QueueRecord.Signal signal) {
        int size = signal.content().bytes().length + OVERHEAD;
        return writeIf(
                signal,
                size,
                (state, added) -> !isEarly(state, signal)
                        || state.space().staysWithin(QueueShares.EARLY_SIGNAL, 0, added)
                        || isLittle(state, sentToOthers(state), added - size));
    }

    private boolean isRunning(QueueRecord.Signal signal) {
        synchronized (live) {
            return live.state()
                    .job(signal.job())
                    .filter(job -> job.status() == LedgerJob.Status.RUNNING)
                    .isPresent();
        }
    }

    /** Returns whether a signal would be stored in another's job that does not wait for it. */
    private boolean isEarly(LedgerState state, QueueRecord.Signal signal) {
        return state.job(signal.job())
                .filter(job -> isOfOthers(state, job))
                .filter(job -> !mayAwait(job, signal))
                .filter(job -> ownSignals(job).noneMatch(sent -> sent.name().equals(signal.name())))
                .isPresent();
    }

    /** Returns whether a job may wait for a signal. Its label names only one wait, and an idle run has none, so a first small one passes. */
    private boolean mayAwait(LedgerJob job, QueueRecord.Signal signal) {
        boolean isFirstSmall = signal.content().bytes().length <= SMALL_VALUE
                && ownSignals(job).findAny().isEmpty();
        return SignalLabel.parse(job.flow().label()).map(SignalLabel::name).equals(Optional.of(signal.name()))
                || (isFirstSmall && (job.isInWait() || job.status() == LedgerJob.Status.RUNNING))
                || StoredQuestion.undecidedAmong(job.stepNames(0)).stream()
                        .flatMap(step -> StoredQuestion.idIn(step).stream())
                        .anyMatch(id -> signal.name().equals(StoredQuestion.signalOf(id)));
    }

    private boolean isOfOthers(LedgerState state, LedgerJob job) {
        List<LedgerJob> line = state.lineOf(job);
        return !line.get(line.size() - 1).source().submitter().equals(self())
                && !log.host().epochs().sealingState().isOwner(self());
    }

    private Stream<LedgerSignal> ownSignals(LedgerJob job) {
        return job.flow().signals().stream().filter(sent -> sent.sender().equals(self()));
    }

    private List<RecordRef> sentToOthers(LedgerState state) {
        return state.jobs().stream()
                .filter(job -> !job.flow().signals().isEmpty() && isOfOthers(state, job))
                .flatMap(this::ownSignals)
                .map(LedgerSignal::record)
                .toList();
    }

    /** Writes a value, unless it grows into the space that steps and other replacements need. */
    public RecordVerdict write(QueueRecord.Value value) {
        int size = value.content().map(content -> content.bytes().length).orElse(0);
        return writeIf(
                        value,
                        size,
                        (state, added) -> size <= SMALL_VALUE
                                || state.space().staysWithin(QueueShares.GROWING_VALUE, 0, added)
                                || isLittle(
                                        state,
                                        state.valuesWith("").stream()
                                                .map(LedgerValue::record)
                                                .toList(),
                                        added))
                .orElseGet(() -> {
                    if (grows(value, size)) {
                        throw QueueRefusals.noSpaceFor(log, "a larger value");
                    }
                    return QueueRefusals.verdictOn(log, value);
                });
    }

    /** Returns whether a record would replace a shorter content. The ledger knows only the frame, which other records may share. */
    private boolean grows(QueueRecord.Value value, int size) {
        return log.atEnd(state -> state.value(value.name()))
                .filter(old -> value.expected().orElse(old.version()) == old.version())
                .flatMap(old -> ValueContents.read(log, old))
                .filter(old -> old.bytes().length < size)
                .isPresent();
    }

    private boolean isLittle(LedgerState state, List<RecordRef> records, long added) {
        return state.space().chargeOfAll(records.stream()) + (long) records.size() * OVERHEAD + added
                <= log.host().policy().maxBytes() / 16;
    }

    /**
     * Writes a record if a test passes. It refuses only by the whole log.
     *
     * @param fits takes the ledger, and the bytes of this record and of those that are under way
     */
    private Optional<RecordVerdict> writeIf(QueueRecord record, int size, BiPredicate<LedgerState, Long> fits) {
        if (!claim(size, fits) && !log.atEnd(state -> claim(size, fits))) {
            return Optional.empty();
        }
        try {
            return Optional.of(QueueRefusals.verdictOn(log, record));
        } finally {
            synchronized (live) {
                underWay -= size;
            }
        }
    }

    private boolean claim(int size, BiPredicate<LedgerState, Long> fits) {
        synchronized (live) {
            boolean passes = live.isCurrent() && fits.test(live.state(), underWay + size);
            underWay += passes ? size : 0;
            return passes;
        }
    }

    private Endpoint self() {
        return log.writer().id().sender();
    }
}
