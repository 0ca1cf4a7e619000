package io.unibus.client.internal.queue.flow;

import io.unibus.client.ClientException;
import io.unibus.client.ProblemException;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.log.LiveLedger;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.question.JobSnapshot;
import io.unibus.client.internal.queue.question.StoredQuestion;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.run.StepNames;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.job.SignalOutcome;
import io.unibus.protocol.Endpoint;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Tells the sender of one signal whether its job accepts it. The signal is stored in any case: a later wait may allow its sender, and so
 * may the code of the worker that it wakes. Used once.
 */
public final class SignalCheck {
    /** The time within which an idle run parks. Only then does the ledger show whom it accepts. */
    public static final Duration PARKING_TIME = Duration.ofSeconds(7);

    private enum Prospect {
        HEARD,
        IGNORED,
        /** The job does not show its wait, and one without a list of members would accept the sender. */
        LIKELY,
        /** The job does not show its wait, and the sender is a guest. */
        DOUBTFUL
    }

    /** A look at the job. Its signals only grow, so their number tells which have come since. */
    private record Look(Prospect prospect, long due, int steps, int signals) {}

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
     * Has the signal stored, and returns what is known of it. It warns a guest whose signal may be ignored.
     *
     * @param store returns whether the signal was new
     * @throws ProblemException {@code signal-ignored} if the job waits for this signal only from other members
     */
    public SignalOutcome around(BooleanSupplier store) {
        Look before = lookBefore();
        boolean isNew = store.getAsBoolean();
        Prospect prospect = prospectAfter(before);
        if (prospect == Prospect.IGNORED) {
            throw new ProblemException(
                    403,
                    "signal-ignored",
                    "Job " + signal.job() + " waits for the signal '" + signal.name()
                            + "' from other members, and ignores yours. It counts only for a later wait that allows you."
                            + " Let one of them send it: by default, the job's submitter or a manager of its service.");
        }
        if (!isNew) {
            return SignalOutcome.REPEATED;
        }
        if (prospect == Prospect.DOUBTFUL) {
            ClientLog.warn(
                    "job {0} has stored the signal, but ignores it unless its handler allows this member, which neither has"
                            + " submitted the job nor manages its service",
                    signal.job());
        }
        return prospect == Prospect.HEARD ? SignalOutcome.ACCEPTED : SignalOutcome.PENDING;
    }

    /** Looks before the signal wakes the job, whose next take clears its label. It refuses only by the whole log. */
    private Look lookBefore() {
        return query(this::lookAt)
                .filter(look ->
                        live.isListening() && (look.prospect() == Prospect.HEARD || look.prospect() == Prospect.LIKELY))
                .orElseGet(() -> log.atEnd(state ->
                        state.job(signal.job()).map(this::lookAt).orElseGet(() -> new Look(Prospect.LIKELY, 0, 0, 0))));
    }

    private Look lookAt(LedgerJob job) {
        return new Look(
                prospectOf(job),
                job.due(),
                job.stepCount(),
                job.flow().signals().size());
    }

    private Prospect prospectAfter(Look before) {
        return switch (before.prospect()) {
            case HEARD -> isFirstInTime(before) ? Prospect.HEARD : Prospect.LIKELY;
            case DOUBTFUL -> awaitReaction(before.steps());
            case IGNORED, LIKELY -> before.prospect();
        };
    }

    /** Returns whether the wait can have ended neither by its deadline nor by the signal of another member. */
    private boolean isFirstInTime(Look before) {
        return before.due() > log.host().runtime().millis()
                && snapshot().stream()
                        .flatMap(seen -> seen.signals().stream().skip(before.signals()))
                        .filter(other -> other.name().equals(signal.name()))
                        .limit(1)
                        .anyMatch(first -> first.sender().equals(self));
    }

    /** Waits until a running job has stored a step or has parked, and judges by that. */
    private Prospect awaitReaction(int steps) {
        log.host()
                .runtime()
                .await(
                        () -> query(job -> job.status() != LedgerJob.Status.RUNNING || job.stepCount() > steps)
                                .orElse(true),
                        PARKING_TIME);
        return snapshot().filter(seen -> hasTakenIt(seen, steps)).isPresent()
                ? Prospect.HEARD
                : query(this::prospectOf).orElse(Prospect.DOUBTFUL);
    }

    /** Returns whether a new step has ended a wait with this signal, and not with a time-out or with that of another member. */
    private boolean hasTakenIt(JobSnapshot seen, int oldSteps) {
        String wait = StepNames.ofSignal(signal.name());
        byte[] acceptance = new BinaryOutput().flag(true).endpoint(self).toBytes();
        try {
            return seen.steps().stream()
                    .skip(oldSteps)
                    .filter(step -> StepNames.withoutUse(step.name()).equals(wait))
                    .flatMap(step -> seen.decisionIn(step).stream())
                    .anyMatch(decision -> Arrays.equals(decision, acceptance));
        } catch (ClientException e) {
            return false; // the signal is stored, so its sender must not get an error
        }
    }

    /** Returns the job, also if it has just ended. */
    private Optional<JobSnapshot> snapshot() {
        synchronized (live) {
            return log.ended().known(signal.job()).map(job -> JobSnapshot.of(log, live.state(), job));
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
                .orElseGet(() -> isDefault || isForQuestion(job) ? Prospect.LIKELY : Prospect.DOUBTFUL);
    }

    /** Returns whether the signal answers a question, which has its own senders and its own check. */
    private boolean isForQuestion(LedgerJob job) {
        return job.stepNames(0).stream()
                .flatMap(step -> StoredQuestion.idIn(step).stream())
                .anyMatch(id -> signal.name().startsWith(StoredQuestion.signalOf(id)));
    }
}
