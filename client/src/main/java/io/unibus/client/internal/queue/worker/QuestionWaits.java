package io.unibus.client.internal.queue.worker;

import io.unibus.client.call.CallPart;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerSignal;
import io.unibus.client.internal.queue.log.FrameCache;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.question.AllowedMembers;
import io.unibus.client.internal.queue.question.QuestionDecision;
import io.unibus.client.internal.queue.question.StoredQuestion;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.run.PastStep;
import io.unibus.client.internal.run.RunHost;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobAnswer;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobQuestion;
import io.unibus.protocol.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/** The questions of one attempt. Thread-safe. */
final class QuestionWaits {
    private static final int MAX_CHANGES = 3;

    /** The parts of a question that wait until the job's earlier questions have ended. */
    enum Turn {
        NONE,
        FOR_TIME_OUT,
        FOR_ASKING
    }

    /** The time of the last new question. Lists are sorted by it, so the next one gets a later time. */
    private final AtomicLong lastAsked = new AtomicLong();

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

    RunHost.Ended<Optional<JobAnswer>> ask(String operation, JobQuestion terms, Turn turn) {
        waits.requireFlows("questions");
        int seen = signalCount();
        StoredQuestion question = renewedOnRequest(current(operation, terms, turn), terms.timeout(), turn);
        QuestionDecision decision = decisionOn(question).orElseGet(() -> decide(question, terms.timeout(), turn, seen));
        Optional<JobAnswer> answer = answerIn(question, decision);
        requireNoReversal(
                operation,
                question.number() - 1,
                earlier -> answer.isPresent() && question.terms().match(earlier).equals(answer.map(JobAnswer::text)));
        if (answer.isEmpty() && !timeOuts.isFollowed(question.decisionStep())) {
            decisions.signalTimedOut();
        }
        return new RunHost.Ended<>(
                answer,
                signalOf(question, decision).map(FrameCache.SignedRecord::time).orElseGet(() -> deadlineOf(question)));
    }

    /** Returns the stored answer of an operation whose question has never changed. */
    Optional<PastStep> answerTo(String operation) {
        List<StoredQuestion> asked = versionsOf(operation);
        if (asked.size() != 1) {
            return Optional.empty();
        }
        StoredQuestion question = asked.get(0);
        return decisionOn(question)
                .flatMap(decision -> signalOf(question, decision))
                .flatMap(signed -> question.answerIn(signed, log.members(), QueueRecord.Wait.ENDLESS)
                        .map(answer -> new PastStep.Answered(question.terms(), answer, signed.time())));
    }

    /** Closes the open question of an operation, if it has one. */
    void withdraw(String operation) {
        versionsOf(operation).stream().reduce((earlier, later) -> later).ifPresent(this::withdraw);
    }

    private void withdraw(StoredQuestion question) {
        steps.store(question.decisionStep(), new QuestionDecision.Withdrawn(incoming.attempt()).toBytes());
    }

    /** Closes the question in a step that the handler no longer asks. An answer is kept, since the handler may come back to it. */
    void withdrawUnanswered(String step) {
        read(step)
                .filter(question ->
                        heardBy(question).isEmpty() && waits.query(LedgerJob::stepCount) < QueueLimits.MAX_STEPS)
                .ifPresent(this::withdraw);
    }

    private Optional<JobAnswer> answerIn(StoredQuestion question, QuestionDecision decision) {
        return signalOf(question, decision)
                .map(signed -> question.answerIn(signed, log.members(), QueueRecord.Wait.ENDLESS)
                        .orElseThrow(() -> waits.notShown("an answer")));
    }

    private Optional<FrameCache.SignedRecord> signalOf(StoredQuestion question, QuestionDecision decision) {
        if (decision instanceof QuestionDecision.Answered answered) {
            return Optional.of(waits.query(job -> answered.among(job.flow().signals()))
                    .filter(signal -> signal.name().startsWith(StoredQuestion.signalOf(question.id())))
                    .map(waits::fetch)
                    .orElseThrow(() -> waits.notShown("an answer")));
        }
        return Optional.empty();
    }

    /** Fails the job unless each answer on which it has acted is confirmed. It would otherwise report a paid refund as declined. */
    private void requireNoReversal(String operation, int upToNumber, Predicate<String> isConfirmed) {
        List<StoredQuestion> asked = upToNumber == 0 ? List.of() : versionsOf(operation);
        for (int i = 0; i < Math.min(upToNumber, asked.size()); i++) {
            StoredQuestion old = asked.get(i);
            Optional<String> rejected = decisionOn(old)
                    .flatMap(decision -> answerIn(old, decision))
                    .map(JobAnswer::text)
                    .filter(isConfirmed.negate());
            Optional<String> next = asked.stream().skip(i + 1L).findFirst().map(StoredQuestion::step);
            if (rejected.isPresent() && hasActedBetween(old.decisionStep(), next)) {
                throw JobFailureException.permanent(
                        "question-changed",
                        "the question '" + old.terms().name()
                                + "' has changed, and no longer has the answer on which the job has acted. Undo its steps by"
                                + " hand, or restore the old question and retry the job. If it asks again, repeat that answer: "
                                + rejected.get());
            }
        }
    }

    private boolean hasActedBetween(String decision, Optional<String> nextQuestion) {
        return stepNames()
                        .takeWhile(name -> !nextQuestion.equals(Optional.of(name)))
                        .dropWhile(name -> !name.equals(decision))
                        .anyMatch(this::isAction)
                || timeOuts.hasChildBetween(decision, nextQuestion);
    }

    private boolean isAction(String step) {
        return waits.isFile(step)
                || incoming.findStep(step)
                        .map(CallPart::type)
                        .filter(type -> !type.equals(StoredQuestion.TYPE) && !type.equals(QuestionDecision.TYPE))
                        .isPresent();
    }

    private List<StoredQuestion> versionsOf(String operation) {
        return stepNames()
                .filter(step -> StoredQuestion.isStepOf(operation, step))
                .flatMap(step -> read(step).stream())
                .toList();
    }

    /** Returns the stored question that counts for an operation. It stores a new one at first, and after a change, a withdrawal or a void time-out. */
    private StoredQuestion current(String operation, JobQuestion terms, Turn turn) {
        List<StoredQuestion> asked = versionsOf(operation);
        if (asked.isEmpty()) {
            return store(operation, terms, 1, 0, turn);
        }
        for (int i = 1; i < asked.size(); i++) {
            noteReplacement(asked.get(i - 1), asked.get(i));
        }
        StoredQuestion last = asked.get(asked.size() - 1);
        Optional<QuestionDecision> decision = decisionOn(last);
        if (decision.orElse(null) instanceof QuestionDecision.Withdrawn) {
            return store(operation, terms, last.number() + 1, 0, turn);
        }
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
        StoredQuestion next = store(operation, terms, last.number() + 1, changes, turn);
        noteReplacement(last, next);
        return next;
    }

    /** Replaces an open question if an owner has asked for that. It reads the answers after the requests, so an earlier answer wins. */
    private StoredQuestion renewedOnRequest(StoredQuestion question, Optional<Duration> timeout, Turn turn) {
        List<LedgerSignal> requests = waits.query(job -> question.renewalsOf(
                job.flow().signals(), log.members(), log.live().state().link()));
        if (requests.isEmpty()
                || !isOpen(question)
                || waits.query(LedgerJob::stepCount) + SignalTimeOuts.STEPS_OF_WAIT >= QueueLimits.MAX_STEPS) {
            return question;
        }
        waits.fetch(requests.get(0)); // checks its signature
        JobQuestion terms =
                timeout.map(limit -> question.terms().timeout(limit)).orElse(question.terms());
        return store(
                question.operation(),
                terms,
                AllowedMembers.renewed(question, log.host()),
                question.number() + 1,
                0,
                turn);
    }

    private boolean isOpen(StoredQuestion question) {
        long deadline = deadlineOf(question);
        return decisionOn(question).isEmpty()
                && deadline > waits.now()
                && firstAnswer(question, heardBy(question), deadline).isEmpty();
    }

    private void noteReplacement(StoredQuestion old, StoredQuestion next) {
        if (decisionOn(old).orElse(null) instanceof QuestionDecision.TimedOut) {
            timeOuts.replaced(old.decisionStep(), next.step());
        }
    }

    private StoredQuestion store(String operation, JobQuestion terms, int number, int changes, Turn turn) {
        if (changes >= MAX_CHANGES) {
            throw JobFailureException.permanent(
                    "question-changed",
                    "the question '" + terms.name() + "' has changed three times in a row, so no answer can count:"
                            + " make its text in a step, and retry the job");
        }
        // Nobody is asked if each choice would fail the job.
        requireNoReversal(operation, number - 1, earlier -> terms.match(earlier).isPresent());
        if (turn == Turn.FOR_ASKING) {
            finishTurnOfOther(operation);
        }
        return store(operation, terms, AllowedMembers.of(terms, log.host()), number, changes, turn);
    }

    private StoredQuestion store(
            String operation, JobQuestion terms, List<Endpoint> heard, int number, int changes, Turn turn) {
        long now = waits.now();
        long start = turn == Turn.FOR_TIME_OUT && terms.timeout().isPresent()
                ? Math.max(now, latestDeadlineBeside(operation))
                : now;
        long deadline = terms.timeout().map(limit -> endOf(start, limit)).orElse(QueueRecord.Wait.ENDLESS);
        long asked = lastAsked.updateAndGet(last -> Math.max(now, last + 1));
        StoredQuestion question = new StoredQuestion(
                waits.query(LedgerJob::id),
                operation,
                number,
                incoming.attempt(),
                changes,
                terms,
                heard,
                asked,
                deadline);
        incoming.storeStep(question.step(), StoredQuestion.TYPE, question.toBytes());
        return question;
    }

    /** Keeps the open question in place if a replay reaches another one first. Otherwise its time would pass while nobody sees it. */
    private void finishTurnOfOther(String operation) {
        stepNames()
                .filter(step -> StoredQuestion.idIn(step).isPresent())
                .reduce((earlier, later) -> later)
                .flatMap(this::read)
                .filter(last -> !last.operation().equals(operation)
                        && last.attempt() == incoming.attempt()
                        && decisionOn(last).isEmpty())
                .ifPresent(last -> decide(last, Optional.empty(), Turn.FOR_ASKING, signalCount()));
    }

    private long latestDeadlineBeside(String operation) {
        return StoredQuestion.undecidedAmong(stepNames().toList()).stream()
                .filter(step -> !StoredQuestion.isStepOf(operation, step))
                .flatMap(step -> read(step).stream())
                .mapToLong(this::deadlineOf)
                .max()
                .orElse(0);
    }

    private long deadlineOf(StoredQuestion question) {
        return waits.query(job -> job.step(question.deadlineStep()))
                .flatMap(step -> steps.deadlineOf(question.decisionStep()))
                .orElse(question.deadline());
    }

    /** Returns whether a question was stored with only an upper bound as its deadline, and its time-out has not begun since. */
    private boolean awaitsTurn(StoredQuestion question, Duration timeout) {
        List<String> names = stepNames().toList();
        if (question.deadline() - question.asked() <= timeout.toMillis() || names.contains(question.deadlineStep())) {
            return false;
        }
        // The question before it may have got its decision while this one was on its way.
        List<String> upToIt = names.subList(0, names.indexOf(question.step()) + 1);
        return StoredQuestion.undecidedAmong(upToIt).size() > 1
                || upToIt.stream()
                        .filter(step -> StoredQuestion.idIn(step).isPresent()
                                && !StoredQuestion.isStepOf(question.operation(), step))
                        .flatMap(step -> read(step).stream())
                        .flatMap(earlier -> Stream.of(earlier.deadline(), deadlineOf(earlier)))
                        .anyMatch(start -> endOf(start, timeout) == question.deadline());
    }

    private static long endOf(long start, Duration timeout) {
        return Math.min(QueueRecord.Wait.ENDLESS, start + timeout.toMillis());
    }

    private static boolean isOldestOpen(LedgerJob job, String step) {
        return StoredQuestion.undecidedAmong(job.stepNames(0)).indexOf(step) <= 0;
    }

    /** Returns whether an older question lacks an answer. The branch of one that has it may wait for a lock around the later one. */
    private boolean followsUnanswered(String step) {
        return StoredQuestion.undecidedAmong(stepNames().toList()).stream()
                .takeWhile(older -> !older.equals(step))
                .flatMap(older -> read(older).stream())
                .anyMatch(older ->
                        firstAnswer(older, heardBy(older), deadlineOf(older)).isEmpty());
    }

    private List<LedgerSignal> heardBy(StoredQuestion question) {
        return waits.query(job -> question.heardOf(
                job.flow().signals(), log.members(), log.live().state().link()));
    }

    /** Returns the number of signals. A poll reads it before the signals themselves, so that no wake-up is lost. */
    private int signalCount() {
        return waits.query(job -> job.flow().signals().size());
    }

    private Optional<QuestionDecision> firstAnswer(StoredQuestion question, List<LedgerSignal> heard, long deadline) {
        return heard.stream()
                .filter(signal -> question.answerIn(waits.fetch(signal), log.members(), deadline)
                        .isPresent())
                .findFirst()
                .map(signal -> new QuestionDecision.Answered(signal.sender(), signal.name()));
    }

    /** Stores the first valid answer or the time-out, or else leaves the poll as pending. */
    private QuestionDecision decide(StoredQuestion question, Optional<Duration> timeout, Turn turn, int seen) {
        long now = waits.now();
        String step = question.step();
        List<LedgerSignal> heard = heardBy(question);
        Optional<Duration> unbegun = timeout.filter(limit -> awaitsTurn(question, limit));
        long stored = unbegun.isPresent() ? QueueRecord.Wait.ENDLESS : deadlineOf(question);
        Optional<QuestionDecision> answer = firstAnswer(question, heard, stored);
        boolean isBehind = unbegun.isPresent() && turn == Turn.FOR_TIME_OUT && followsUnanswered(step);
        long deadline = answer.isEmpty() && unbegun.isPresent() && !isBehind
                ? steps.storeDeadline(
                        question.decisionStep(), now + unbegun.get().toMillis())
                : stored;
        if (answer.isEmpty() && deadline > now) {
            String prefix = StoredQuestion.signalOf(question.id());
            String renewal = question.renewalSignal();
            ToIntFunction<LedgerJob> lacking = PendingWait.signalAfter(
                    seen, name -> isBehind || name.startsWith(prefix) || name.startsWith(renewal));
            throw new PendingWait.PendingException(new PendingWait(
                    "the answer to '" + question.terms().name() + "'",
                    deadline,
                    job -> isBehind && isOldestOpen(job, step) ? 0 : lacking.applyAsInt(job),
                    QueueRecord.Wait.SIGNAL_PREFIX + question.signalAfter(heard),
                    step));
        }
        QuestionDecision decision = answer.orElseGet(() -> new QuestionDecision.TimedOut(incoming.attempt()));
        return QuestionDecision.of(steps.store(question.decisionStep(), decision.toBytes()));
    }

    private Optional<QuestionDecision> decisionOn(StoredQuestion question) {
        return steps.find(question.decisionStep()).map(QuestionDecision::of);
    }

    private Stream<String> stepNames() {
        return waits.query(job -> job.stepNames(0)).stream();
    }

    private Optional<StoredQuestion> read(String step) {
        return incoming.findStep(step)
                .flatMap(value -> StoredQuestion.of(waits.query(LedgerJob::id), step, value.type(), value.bytes()));
    }
}
