package io.unibus.replay;

import io.unibus.client.ProblemException;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.LiveOutput;
import io.unibus.client.job.OpenQuestion;
import io.unibus.client.job.OutputPart;
import io.unibus.replay.Op.Sending;
import io.unibus.testsupport.HangLimit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Plays the people around one job of a real queue: it sends the signals and answers, retries the job, and follows its output. One thread at a time advances it. */
final class JobDriver {
    private static final String ANSWER = "answer ";

    private final Trial trial;
    private final JobHandle job;
    private final boolean awaitsParking;
    private final Set<String> failures = new HashSet<>();
    private final Set<String> seenWaits = new HashSet<>();
    private Optional<LiveOutput> output = Optional.empty();
    private boolean isOver;

    /** Creates a driver that sends signals and answers either once the job has parked, or while its run still waits. */
    JobDriver(Trial trial, JobHandle job, boolean awaitsParking) {
        this.trial = trial;
        this.job = job;
        this.awaitsParking = awaitsParking;
    }

    /** Does what precedes the first run. The job is also given as the member who will be removed has it. */
    void prepare(Supplier<JobHandle> ofGuest) {
        for (Op.Wait wait : trial.waits()) {
            if (wait.sending() == Sending.BEFORE_START) {
                send(wait);
            } else if (wait.sending() == Sending.BY_FORMER_MEMBER) {
                ofGuest.get().signal(wait.name(), "yes");
            }
        }
        trial.beforeEachRun(this::letDeadlinesPass);
        follow();
    }

    /** Holds a run back, as a busy worker would. */
    private void letDeadlinesPass() {
        for (Op.Wait wait : trial.waits()) {
            long until = trial.ask(model -> model.timesOf(wait).afterDeadline());
            while (System.currentTimeMillis() < until) {
                LockSupport.parkUntil(until);
            }
            if (until > 0 && wait.sending() == Sending.AFTER_DEADLINE) {
                send(wait);
            }
        }
    }

    /** Returns whether {@link #advance} has something to do. It does not block. */
    boolean isDue() {
        if (isOver) {
            return false;
        }
        JobDetails now = job.details();
        return trial.hasFailed()
                || Set.of(JobPhase.DONE, JobPhase.FAILED).contains(now.phase())
                || pendingCalls().findAny().isPresent()
                || now.awaitedSignal().filter(name -> !seenWaits.contains(name)).isPresent();
    }

    /** Returns the calls of the present run that get their signal or answer at once. */
    private Stream<Op.Call> pendingCalls() {
        return Op.find(Op.Call.class, awaitsParking ? List.of() : trial.handler)
                .filter(call -> call instanceof Op.Ask
                        || (call instanceof Op.Wait wait && wait.sending() == Sending.WHEN_AWAITED))
                .filter(call -> trial.ask(model -> model.isOpen(call)));
    }

    boolean isOver() {
        return isOver;
    }

    void advance() {
        try {
            isOver = trial.hasFailed() || react(job.details());
        } catch (RuntimeException e) {
            trial.fail("a command has failed: " + e);
        }
        if (isOver) {
            output.ifPresent(LiveOutput::close);
        }
    }

    /** Returns whether the job has reached its last end. */
    private boolean react(JobDetails now) {
        if (now.phase() == JobPhase.DONE) {
            trial.tell("the job is done", model -> {
                now.errors().forEach(error -> model.attemptFailed("!" + error.code()));
                model.done();
            });
            output.ifPresent(this::read);
            return true;
        }
        if (now.phase() == JobPhase.FAILED) {
            return !retry(now);
        }
        if (now.awaitedSignal().filter(name -> name.startsWith(ANSWER)).isPresent()
                || pendingCalls().anyMatch(Op.Ask.class::isInstance)) {
            job.question()
                    .filter(question -> !seenWaits.contains(ANSWER + question.id()))
                    .ifPresent(question -> answer(question, now));
        }
        Op.find(Op.Wait.class, List.copyOf(pendingCalls().toList())).forEach(this::send);
        for (Op.Wait wait : trial.waits()) {
            if (now.awaitedSignal().equals(Optional.of(wait.name())) && seenWaits.add(wait.name())) {
                List<String> children =
                        now.children().stream().map(JobDetails.ChildInfo::name).toList();
                trial.tell("the job waits for " + wait.name(), model -> model.waits(wait, children));
                if (wait.sending() == Sending.WHEN_AWAITED) {
                    send(wait);
                }
            }
        }
        return false;
    }

    private void answer(OpenQuestion question, JobDetails now) {
        Op.Ask ask = Op.find(Op.Ask.class, trial.handler)
                .filter(each -> each.name().equals(question.name()))
                .findFirst()
                .orElseThrow();
        trial.note("the job asks " + ask.name() + ": " + question.text());
        if (awaitsParking && now.awaitedSignal().equals(Optional.of(ANSWER + question.id()))) {
            trial.tell("it has parked for that", model -> model.asks(ask));
        }
        try {
            if (!ask.course().timesOut() || question.deadline().isEmpty()) {
                job.answer(" yes", Optional.of(question.text()), Optional.of(question.id()));
                trial.tell("a question is answered", model -> model.answered(ask, question.text()));
            }
            seenWaits.add(ANSWER + question.id());
        } catch (ProblemException e) {
            if (!e.hasCode("question-closed")) { // the end of a child can begin a run, which may change the question
                throw e;
            }
        }
    }

    /** Retries the job, unless its handler has made a mistake, or has thrown the same final error before. */
    private boolean retry(JobDetails failed) {
        String outcome = "!" + failed.info().error().orElseThrow();
        trial.tell(
                "the job fails as " + outcome + ": "
                        + failed.errors().get(failed.errors().size() - 1).text(),
                model -> failed.errors().forEach(error -> model.attemptFailed("!" + error.code())));
        if (!trial.ask(model -> model.failed(outcome))) {
            return false;
        }
        if (!failures.add(outcome)) {
            trial.tell("that is final", model -> model.failedAgain(outcome));
            return false;
        }
        trial.waits().stream()
                .filter(wait -> wait.sending() == Sending.BEFORE_RETRY && trial.ask(model -> model.hasReturned(wait)))
                .forEach(this::send);
        trial.tell("the job is retried", ReplayModel::retry);
        if (!job.retry()) {
            trial.fail("a retry is refused");
        }
        follow();
        return true;
    }

    private void send(Op.Wait wait) {
        if (trial.ask(model -> model.timesOf(wait).isSent())) {
            return;
        }
        trial.tell(wait.name() + " is sent", model -> model.timesOf(wait).sending(System.currentTimeMillis()));
        try {
            job.signal(wait.name(), "yes");
        } catch (ProblemException e) {
            if (!e.hasCode("job-ended")) { // which a job may have after a time-out
                throw e;
            }
        }
        // A run, which the end of a child can begin, may not have read the signal yet.
        if ((awaitsParking || wait.sending() != Sending.WHEN_AWAITED) && !trial.ask(ReplayModel::hasChildren)) {
            trial.tell(wait.name() + " is stored", model -> model.timesOf(wait).stored(System.currentTimeMillis()));
        }
    }

    /** Follows the output from its beginning, since a follower ends with each failure. */
    private void follow() {
        if (Op.find(Op.Step.class, trial.handler).anyMatch(Op.Step::emits)) {
            output.ifPresent(LiveOutput::close);
            output = Optional.of(job.output());
        }
    }

    /** Reads the output as the guide says. */
    private void read(LiveOutput live) {
        List<String> shown = new ArrayList<>();
        for (Optional<OutputPart> next = live.next(HangLimit.DURATION);
                next.isPresent();
                next = live.next(HangLimit.DURATION)) {
            OutputPart part = next.get();
            if (part.gap()) {
                trial.note("a follower has a gap");
                return;
            }
            if (part.restarted()) {
                shown.clear();
            }
            shown.add(part.text());
        }
        if (shown.isEmpty() && !failures.isEmpty()) { // a late follower learns of a gap only from a part after it
            return;
        }
        trial.tell("a follower has missed nothing", model -> model.shown(shown));
    }

    void giveUp() {
        JobDetails now = job.details();
        trial.fail("the job hangs: " + now.phase() + ", waiting for " + now.waitsFor() + " until " + now.due()
                + ", with " + now.children() + " and " + now.steps());
    }
}
