package io.unibus.client.internal.queue.question;

import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.log.LiveLedger;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.runtime.BoundedWaits;
import java.util.List;
import java.util.Optional;

/** Tells whether an answer counts that this member has just stored. */
final class AnswerRace {
    private AnswerRace() {}

    /** Returns whether the deadline, another member's answer or a new question at an owner's request has come first. */
    static boolean isLost(QueueLog log, StoredQuestion question) {
        return snapshot(log, question)
                .filter(seen -> isLate(seen, question) || losesToRenewal(seen, question))
                .isPresent();
    }

    private static boolean isLate(JobSnapshot seen, StoredQuestion question) {
        QueueLog log = seen.log();
        return seen.answerTo(question)
                .map(answer -> !answer.sender().equals(log.writer().id().sender()))
                .orElseGet(
                        () -> seen.deadlineOf(question) <= log.host().runtime().millis());
    }

    /** Waits for a worker that may have read the request without the answer. A run that begins later takes the answer. */
    private static boolean losesToRenewal(JobSnapshot seen, StoredQuestion question) {
        QueueLog log = seen.log();
        if (!hasRequest(seen, question)) {
            return false;
        }
        if (!log.host().runtime().await(() -> isSettled(log, question), BoundedWaits.TIMEOUT)) {
            throw new OutcomeUnknownException("the answer is stored, but a worker may be asking the question of job "
                    + question.job() + " again: if `unibus job questions` lists a new one, answer that");
        }
        return isRenewed(snapshot(log, question).orElse(seen), question);
    }

    static boolean isRenewed(JobSnapshot seen, StoredQuestion question) {
        List<String> steps = seen.steps().stream().map(LedgerJob.Step::name).toList();
        return hasRequest(seen, question) && !steps.contains(question.decisionStep()) && !isUndecided(question, steps);
    }

    private static boolean hasRequest(JobSnapshot seen, StoredQuestion question) {
        return !question.renewalsOf(seen.signals(), seen.log().members(), seen.link())
                .isEmpty();
    }

    private static boolean isSettled(QueueLog log, StoredQuestion question) {
        LiveLedger live = log.live();
        synchronized (live) {
            return live.isCurrent()
                    && live.state()
                            .job(question.job())
                            .filter(job ->
                                    job.status() == LedgerJob.Status.RUNNING && isUndecided(question, job.stepNames(0)))
                            .isEmpty();
        }
    }

    private static boolean isUndecided(StoredQuestion question, List<String> steps) {
        return StoredQuestion.undecidedAmong(steps).contains(question.step());
    }

    private static Optional<JobSnapshot> snapshot(QueueLog log, StoredQuestion question) {
        LiveLedger live = log.live();
        synchronized (live) {
            return live.isCurrent()
                    ? log.ended().known(question.job()).map(job -> JobSnapshot.of(log, live.state(), job))
                    : Optional.empty();
        }
    }
}
