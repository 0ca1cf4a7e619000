package io.unibus.client.internal.queue.worker;

import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerSignal;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.question.AllowedMembers;
import io.unibus.client.internal.queue.question.QuestionDecision;
import io.unibus.client.internal.queue.question.StoredQuestion;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobAnswer;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobQuestion;
import io.unibus.protocol.Endpoint;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The questions of one attempt. Its callers take turns. */
final class QuestionWaits {
    private static final int MAX_CHANGES = 3;

    private final QueueLog log;
    private final AttemptWaits waits;
    private final IncomingJob incoming;
    private final WaitSteps steps;
    private final JobDecisions decisions;
    private final SignalTimeOuts timeOuts;

    QuestionWaits(
            QueueLog log, AttemptWaits waits, IncomingJob incoming, JobDecisions decisions, SignalTimeOuts timeOuts) {
        this.log = log;
        this.waits = waits;
        this.incoming = incoming;
        this.steps = new WaitSteps(waits, incoming);
        this.decisions = decisions;
        this.timeOuts = timeOuts;
    }

    Optional<JobAnswer> ask(String use, JobQuestion terms) {
        waits.requireFlows("questions");
        StoredQuestion question = current(use, terms);
        Optional<JobAnswer> answer = answerIn(question, decisionOn(question).orElseGet(() -> decide(question)));
        requireNoReversal(question, answer.map(JobAnswer::text).orElse(""));
        if (answer.isEmpty() && !timeOuts.isFollowed(question.decisionStep())) {
            decisions.signalTimedOut();
        }
        return answer;
    }

    private Optional<JobAnswer> answerIn(StoredQuestion question, QuestionDecision decision) {
        if (decision instanceof QuestionDecision.Answered answered) {
            return Optional.of(waits.look(job -> answered.among(job.flow().signals()))
                    .filter(signal -> signal.name().startsWith(StoredQuestion.signalOf(question.id())))
                    .flatMap(signal -> question.answerIn(waits.fetch(signal), log.members()))
                    .orElseThrow(() -> waits.notShown("an answer")));
        }
        return Optional.empty();
    }

    /** Fails the job if nobody confirms a choice on which stored steps rest. It would otherwise report a paid refund as declined. */
    private void requireNoReversal(StoredQuestion question, String answer) {
        List<StoredQuestion> asked = versionsOf(question.use());
        List<String> names = stepNames().toList();
        for (int i = 1; i < asked.size(); i++) {
            StoredQuestion old = asked.get(i - 1);
            Optional<String> rejected = decisionOn(old)
                    .flatMap(decision -> answerIn(old, decision))
                    .map(JobAnswer::text)
                    .filter(choice -> question.terms().choices().contains(choice) && !choice.equals(answer));
            if (rejected.isPresent() && names.indexOf(asked.get(i).step()) > names.indexOf(old.decisionStep()) + 1) {
                throw JobFailureException.permanent(
                        "question-changed",
                        "the job has already acted on the answer '" + rejected.get()
                                + "' to an earlier text of the question '"
                                + question.terms().name()
                                + "', and now has another or none: check its steps, and undo them by hand");
            }
        }
    }

    private List<StoredQuestion> versionsOf(String use) {
        return stepNames()
                .filter(step -> StoredQuestion.isStepOf(use, step))
                .flatMap(step -> read(step).stream())
                .toList();
    }

    /** Returns the stored question that counts for a use. It stores a new one at first, after a change, and after a void time-out. */
    private StoredQuestion current(String use, JobQuestion terms) {
        List<StoredQuestion> asked = versionsOf(use);
        if (asked.isEmpty()) {
            return store(use, terms, 1, 0);
        }
        for (int i = 1; i < asked.size(); i++) {
            noteReplacement(asked.get(i - 1), asked.get(i));
        }
        StoredQuestion last = asked.get(asked.size() - 1);
        Optional<QuestionDecision> decision = decisionOn(last);
        int changes = 0;
        if (decision.orElse(null) instanceof QuestionDecision.TimedOut timeOut) {
            if (!timeOuts.isVoid(last.decisionStep(), timeOut.attempt())) {
                return last;
            }
        } else if (last.terms().isSameAs(terms)) {
            return last;
        } else {
            changes = decision.isEmpty() && last.attempt() == incoming.attempt() ? last.changes() + 1 : 1;
        }
        StoredQuestion next = store(use, terms, last.number() + 1, changes);
        noteReplacement(last, next);
        return next;
    }

    private void noteReplacement(StoredQuestion old, StoredQuestion next) {
        if (decisionOn(old).orElse(null) instanceof QuestionDecision.TimedOut) {
            timeOuts.replaced(old.decisionStep(), next.step());
        }
    }

    private StoredQuestion store(String use, JobQuestion terms, int number, int changes) {
        if (changes >= MAX_CHANGES) {
            throw JobFailureException.permanent(
                    "question-changed",
                    "the question '" + terms.name() + "' has changed three times in a row, so no answer can count:"
                            + " make its text in a step, and retry the job");
        }
        finishTurnOfOther(use);
        List<Endpoint> heard = AllowedMembers.of(terms, log.host());
        long now = waits.now();
        long deadline = terms.timeout().map(limit -> now + limit.toMillis()).orElse(QueueRecord.Wait.ENDLESS);
        StoredQuestion question = new StoredQuestion(
                waits.look(LedgerJob::id), use, number, incoming.attempt(), changes, terms, heard, now, deadline);
        var unused = incoming.storeStep(question.step(), StoredQuestion.TYPE, question.toBytes());
        return question;
    }

    /** Keeps the open question in place if a replay reaches another one first. Otherwise its time would pass while nobody sees it. */
    private void finishTurnOfOther(String use) {
        stepNames()
                .filter(step -> StoredQuestion.idIn(step).isPresent())
                .reduce((earlier, later) -> later)
                .flatMap(this::read)
                .filter(last -> !last.use().equals(use)
                        && last.attempt() == incoming.attempt()
                        && decisionOn(last).isEmpty())
                .ifPresent(this::decide);
    }

    /** Stores the first valid answer or the time-out, or else ends the attempt with a wait. */
    private QuestionDecision decide(StoredQuestion question) {
        long now = waits.now();
        int arrivals = waits.look(job -> job.flow().arrivals()); // before the signals, so that no wake-up is lost
        List<LedgerSignal> heard = waits.look(job -> question.heardOf(
                job.flow().signals(), log.members(), log.live().state().link()));
        Optional<QuestionDecision> answer = heard.stream()
                .filter(signal ->
                        question.answerIn(waits.fetch(signal), log.members()).isPresent())
                .findFirst()
                .map(signal -> new QuestionDecision.Answered(signal.sender(), signal.name()));
        if (answer.isEmpty() && question.deadline() > now) {
            throw waits.leave(
                    "the answer to '" + question.terms().name() + "'",
                    question.deadline(),
                    arrivals + 1,
                    QueueRecord.Wait.SIGNAL_PREFIX + question.signalAfter(heard));
        }
        QuestionDecision decision = answer.orElseGet(() -> new QuestionDecision.TimedOut(incoming.attempt()));
        return QuestionDecision.of(steps.store(question.decisionStep(), decision.toBytes()));
    }

    private Optional<QuestionDecision> decisionOn(StoredQuestion question) {
        return steps.find(question.decisionStep()).map(QuestionDecision::of);
    }

    private Stream<String> stepNames() {
        return waits.look(LedgerJob::steps).stream().map(LedgerJob.Step::name);
    }

    private Optional<StoredQuestion> read(String step) {
        return incoming.findStep(step)
                .flatMap(value -> StoredQuestion.of(waits.look(LedgerJob::id), step, value.type(), value.bytes()));
    }
}
