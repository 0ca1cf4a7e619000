package io.unibus.client.internal.queue.flow;

import io.unibus.client.ProblemException;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.log.LiveLedger;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.question.StoredQuestion;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.run.StepNames;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.protocol.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Tells the sender of one signal if its job ignores it. The signal is stored in any case: a later wait may allow its sender, and so may
 * the code of the worker that it wakes. Used once.
 */
public final class SignalCheck {
    /** The time within which an idle run parks. Only then does the ledger show whom it accepts. */
    public static final Duration PARKING_TIME = Duration.ofSeconds(7);

    private enum Prospect {
        /** Nothing speaks against the signal. */
        HEARD,
        IGNORED,
        /** The sender is a guest, and the job does not show that it allows that one. */
        DOUBTFUL
    }

    private final QueueLog log;
    private final LiveLedger live;
    private final QueueRecord.Signal signal;
    private final Endpoint self;

    public SignalCheck(QueueLog log, QueueRecord.Signal signal) {
        this.log = log;
        this.live = log.live();
        this.signal = signal;
        this.self = log.writer().id().sender();
    }

    /**
     * Has the signal stored, and returns whether it was new. It warns a guest whose signal may be ignored.
     *
     * @throws ProblemException {@code signal-ignored} if the job waits for this signal only from other members
     */
    public boolean around(BooleanSupplier store) {
        Prospect before = prospectBefore();
        int steps = query(LedgerJob::stepCount).orElse(0);
        boolean isNew = store.getAsBoolean();
        Prospect prospect = before == Prospect.DOUBTFUL ? awaitReaction(steps) : before;
        if (prospect == Prospect.IGNORED) {
            throw new ProblemException(
                    403,
                    "signal-ignored",
                    "Job " + signal.job() + " waits for the signal '" + signal.name()
                            + "' from other members, and ignores yours. It counts only for a later wait that allows you."
                            + " Let one of them send it: by default, the job's submitter or a manager of its service.");
        }
        if (prospect == Prospect.DOUBTFUL) {
            ClientLog.warn(
                    "job {0} has stored the signal, but ignores it unless its handler allows this member, which neither has"
                            + " submitted the job nor manages its service",
                    signal.job());
        }
        return isNew;
    }

    /** Looks before the signal wakes the job, whose next take clears its label. It refuses only by the whole log. */
    private Prospect prospectBefore() {
        boolean isHeard = live.isListening() && query(this::prospectOf).equals(Optional.of(Prospect.HEARD));
        return isHeard
                ? Prospect.HEARD
                : log.atEnd(
                        state -> state.job(signal.job()).map(this::prospectOf).orElse(Prospect.HEARD));
    }

    /** Waits until a running job has stored a step or has parked, and judges by that. */
    private Prospect awaitReaction(int steps) {
        log.host()
                .runtime()
                .await(
                        () -> query(job -> job.status() != LedgerJob.Status.RUNNING || job.stepCount() > steps)
                                .orElse(true),
                        PARKING_TIME);
        String wait = StepNames.ofSignal(signal.name());
        return query(job ->
                        job.stepNames(steps).stream().map(StepNames::withoutUse).anyMatch(wait::equals)
                                ? Prospect.HEARD
                                : prospectOf(job))
                .orElseGet(() -> hasTakenIt(wait) ? Prospect.HEARD : Prospect.DOUBTFUL);
    }

    /** Returns whether a job that has left the ledger has ended a wait for the signal. */
    private boolean hasTakenIt(String wait) {
        synchronized (live) {
            return log.ended()
                    .known(signal.job())
                    .flatMap(job -> job.step(wait))
                    .isPresent();
        }
    }

    private <T> Optional<T> query(Function<LedgerJob, T> query) {
        synchronized (live) {
            return live.isCurrent() ? live.state().job(signal.job()).map(query) : Optional.empty();
        }
    }

    private Prospect prospectOf(LedgerJob job) {
        List<LedgerJob> line = live.state().lineOf(job);
        LedgerJob top = line.get(line.size() - 1);
        boolean isDefault = (top.origin().isEmpty() && top.source().submitter().equals(self))
                || log.members()
                        .manages(self, job.terms().service(), live.state().link());
        return SignalLabel.parse(job.flow().label())
                .filter(label -> label.name().equals(signal.name())
                        && job.due() > log.host().runtime().millis())
                .flatMap(label -> label.accepts(self, isDefault))
                .map(isAccepted -> isAccepted ? Prospect.HEARD : Prospect.IGNORED)
                .orElseGet(() -> isDefault || isForQuestion(job) ? Prospect.HEARD : Prospect.DOUBTFUL);
    }

    /** Returns whether the signal answers a question, which has its own senders and its own check. */
    private boolean isForQuestion(LedgerJob job) {
        return job.stepNames(0).stream()
                .flatMap(step -> StoredQuestion.idIn(step).stream())
                .anyMatch(id -> signal.name().startsWith(StoredQuestion.signalOf(id)));
    }
}
