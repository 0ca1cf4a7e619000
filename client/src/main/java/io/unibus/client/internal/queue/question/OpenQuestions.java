package io.unibus.client.internal.queue.question;

import io.unibus.client.ProblemException;
import io.unibus.client.internal.chain.OwnRights;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.log.DeletionMarks;
import io.unibus.client.internal.queue.log.FrameCache;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.job.JobAnswer;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQuestion;
import io.unibus.client.job.OpenQuestion;
import io.unibus.client.job.SignalOutcome;
import io.unibus.protocol.chain.ChainMember;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Lists and answers the questions for which jobs wait. It shows only what a worker has signed. Thread-safe. */
public final class OpenQuestions {
    /** The length up to which an error repeats the text of a question. A part of a text could mislead. */
    private static final int QUOTED_LENGTH = 300;

    private static final String NEW_KEY_ADVICE =
            " If one of them has a new key, an owner must remove the old one, and run `unibus job ask-again ROOM JOB`.";

    /** A step that may be an open question of its job. */
    private record Candidate(JobSnapshot seen, LedgerJob.Step step) {}

    private record Signed(StoredQuestion question, String id) {}

    private record Open(JobSnapshot seen, StoredQuestion question, String id) {}

    private record View(
            String id,
            String job,
            String service,
            String name,
            String text,
            List<String> choices,
            List<String> allowed,
            Instant asked,
            Optional<Instant> deadline,
            boolean mayAnswer)
            implements OpenQuestion {}

    private final QueueLog log;

    /** The questions of the last list by the names of their steps, so that the next one fetches and checks only new ones. */
    private volatile Map<String, Signed> known = Map.of();

    public OpenQuestions(QueueLog log) {
        this.log = log;
    }

    public List<OpenQuestion> list() {
        return openAmong(state -> state.jobs().stream()).stream()
                .map(this::viewOf)
                .sorted(Comparator.comparing(OpenQuestion::asked).thenComparing(OpenQuestion::id))
                .toList();
    }

    /** Returns the open questions of a job, the oldest first. */
    public List<OpenQuestion> of(BinaryId job) {
        return openOf(job).map(this::viewOf).toList();
    }

    private Stream<Open> openOf(BinaryId job) {
        return openAmong(state -> state.job(job).stream()).stream();
    }

    private List<Open> openAmong(Function<LedgerState, Stream<LedgerJob>> jobs) {
        DeletionMarks marks = new DeletionMarks(log);
        List<Candidate> candidates = log.atEnd(state -> jobs.apply(state)
                .filter(job -> job.isOpen() && !job.isStopping() && !marks.cover(job))
                .flatMap(job -> candidatesOf(state, job))
                .toList());
        Map<String, Signed> questions = fetch(candidates);
        known = questions;
        return candidates.stream()
                .flatMap(one -> Stream.ofNullable(questions.get(one.step().name()))
                        .filter(signed -> isOpen(signed.question(), one.seen()))
                        .map(signed -> new Open(one.seen(), signed.question(), signed.id())))
                .toList();
    }

    /** Returns a job's undecided questions. A label names the oldest one for which the job waits, if it waits for any. */
    private Stream<Candidate> candidatesOf(LedgerState state, LedgerJob job) {
        String label = job.flow().label();
        List<String> steps = StoredQuestion.undecidedAmong(job.stepNames(0));
        if (steps.isEmpty()) {
            return Stream.empty();
        }
        JobSnapshot seen = JobSnapshot.of(log, state, job);
        return steps.stream()
                .dropWhile(step -> !label.isEmpty()
                        && !label.startsWith(QueueRecord.Wait.SIGNAL_PREFIX
                                + StoredQuestion.signalOf(
                                        StoredQuestion.idIn(step).orElseThrow())))
                .map(step -> new Candidate(seen, seen.step(step).orElseThrow()));
    }

    /** Starts all reads before it waits for one, so that a request fetches many frames. */
    private Map<String, Signed> fetch(List<Candidate> candidates) {
        Map<String, Signed> old = known;
        Map<String, Signed> found = new HashMap<>();
        List<Candidate> missing = new ArrayList<>();
        for (Candidate one : candidates) {
            Optional.ofNullable(old.get(one.step().name()))
                    .ifPresentOrElse(signed -> found.put(one.step().name(), signed), () -> missing.add(one));
        }
        var reads = missing.stream()
                .map(one -> log.records().read(one.step().value()))
                .toList();
        try {
            for (int i = 0; i < missing.size(); i++) {
                Candidate one = missing.get(i);
                one.seen()
                        .await(reads.get(i))
                        .flatMap(record -> verify(one.seen().job(), one.step().name(), record))
                        .ifPresent(signed -> found.put(one.step().name(), signed));
            }
        } finally {
            reads.forEach(read -> read.cancel(false));
        }
        return found;
    }

    private static Optional<Signed> verify(LedgerJob job, String step, FrameCache.SignedRecord record) {
        return QueueLog.valueOf(job, step, record)
                .flatMap(value -> StoredQuestion.of(job.id(), step, value.type(), value.bytes()))
                .map(question -> new Signed(question, question.id()));
    }

    private boolean isOpen(StoredQuestion question, JobSnapshot seen) {
        return question.job().equals(seen.job().id())
                && seen.deadlineOf(question) > log.host().runtime().millis()
                && seen.step(question.decisionStep()).isEmpty()
                && seen.answerTo(question).isEmpty();
    }

    private OpenQuestion viewOf(Open open) {
        StoredQuestion question = open.question();
        String service = open.seen().job().terms().service();
        return new View(
                open.id(),
                question.job().toString(),
                service,
                question.terms().name(),
                question.terms().text(),
                question.terms().choices(),
                question.terms().allowed(),
                Instant.ofEpochMilli(question.asked()),
                Optional.of(open.seen().deadlineOf(question))
                        .filter(time -> time != QueueRecord.Wait.ENDLESS)
                        .map(Instant::ofEpochMilli),
                hearsSelf(question) && own().granted().mayCall(service));
    }

    private OwnRights own() {
        return log.host().epochs().ownRights();
    }

    private boolean hearsSelf(StoredQuestion question) {
        OwnRights own = own();
        return question.hears(own.self(), own.chain().member(own.self()).map(ChainMember::role));
    }

    /** Implements {@link JobHandle#answer(String, Optional, Optional)} with that handle's signals. */
    public boolean answer(JobHandle handle, String text, Optional<String> comment, Optional<String> meant) {
        BinaryId job = BinaryId.parse(handle.id());
        Optional<Open> found = find(job, meant);
        if (found.isEmpty()
                && meant.filter(id -> isRepetition(job, id, text, comment)).isPresent()) {
            return false;
        }
        Open open = found.orElseThrow(() -> closed(job));
        StoredQuestion question = open.question();
        if (!hearsSelf(question)) {
            List<String> allowed = question.terms().allowed();
            throw new ProblemException(
                    403,
                    "question-not-yours",
                    "This question accepts answers only from "
                            + (allowed.isEmpty() ? "the room's owners" : String.join(", ", allowed))
                            + ". Pass it on to them."
                            + (allowed.isEmpty() ? "" : NEW_KEY_ADVICE));
        }
        String content = contentOf(question.terms(), text, comment);
        if (meant.isEmpty() && hasAskedSeveral(open.seen())) {
            throw notNamed(open);
        }
        SignalOutcome outcome = handle.signal(question.signalAfter(open.seen().heardBy(question)), content);
        if (AnswerRace.isLost(log, question)) {
            throw closed(job);
        }
        return outcome != SignalOutcome.REPEATED;
    }

    /** Implements {@link JobHandle#askAgain} with that handle's signals. */
    public void askAgain(JobHandle handle, Optional<String> meant) {
        BinaryId job = BinaryId.parse(handle.id());
        Open open = find(job, meant).orElseThrow(() -> closed(job));
        if (!log.host().epochs().sealingState().isOwner(own().self())) {
            throw new ProblemException(
                    403,
                    "question-not-yours",
                    "Only an owner of the queue can have a question asked again. Ask one of them.");
        }
        AllowedMembers.requireRenewable(open.question(), log.host());
        // A repeated request has a new name, so that it wakes a job whose last worker was too old to follow it.
        handle.signal(
                open.question().renewalSignal() + "-" + (open.seen().signals().size() + 1), "");
    }

    private Optional<Open> find(BinaryId job, Optional<String> meant) {
        return openOf(job)
                .filter(open -> meant.orElse(open.id()).equals(open.id()))
                .findFirst();
    }

    /** Counts closed questions too, and each new version of one, since a person may have read any of them. */
    private static boolean hasAskedSeveral(JobSnapshot seen) {
        return seen.steps().stream()
                        .filter(step -> StoredQuestion.idIn(step.name()).isPresent())
                        .count()
                > 1;
    }

    /** Returns whether this member has given this very answer to a question before, and that one counts. */
    private boolean isRepetition(BinaryId job, String id, String text, Optional<String> comment) {
        return JobSnapshot.find(log, job).stream()
                .anyMatch(seen -> storedIn(seen, id)
                        .filter(question -> !AnswerRace.isRenewed(seen, question))
                        .anyMatch(question -> seen.answerTo(question)
                                .filter(first -> first.sender().equals(own().self()))
                                .filter(first -> isSame(question.terms(), first, text, comment))
                                .isPresent()));
    }

    private static Stream<StoredQuestion> storedIn(JobSnapshot seen, String id) {
        return seen.steps().stream()
                .filter(step -> StoredQuestion.idIn(step.name()).equals(Optional.of(id)))
                .flatMap(step -> seen
                        .await(seen.log().records().read(step.value()))
                        .flatMap(record -> verify(seen.job(), step.name(), record))
                        .stream())
                .map(Signed::question);
    }

    /** Returns whether an answer says nothing that the first one lacks. So it may leave the comment out. */
    private static boolean isSame(JobQuestion terms, JobAnswer first, String text, Optional<String> comment) {
        Optional<String> remark = comment.filter(words -> !words.isBlank()).map(String::strip);
        return contentOf(terms, first.text(), first.comment())
                .equals(contentOf(terms, text, remark.or(first::comment)));
    }

    private static String contentOf(JobQuestion terms, String text, Optional<String> comment) {
        Optional<String> answer = terms.match(text).or(() -> TypedChoice.among(terms.choices(), text));
        Optional<String> remark = comment.filter(words -> !words.isBlank());
        if (answer.isEmpty() || (terms.choices().isEmpty() && remark.isPresent())) {
            throw new ProblemException(
                    400,
                    "invalid-answer",
                    terms.choices().isEmpty()
                            ? "This question takes free text. Give a text that is not empty, and no comment."
                            : "That is no choice of this question. Answer with one of: "
                                    + String.join(", ", terms.choices()) + ".");
        }
        return answer.get().strip() + remark.map(words -> "\n" + words).orElse("");
    }

    private static ProblemException notNamed(Open open) {
        JobQuestion terms = open.question().terms();
        String text = terms.text().length() <= QUOTED_LENGTH
                ? "It reads \"" + terms.text().replaceAll("\\p{C}+", " ") + "\"."
                : "Read it with `unibus job questions`.";
        return new ProblemException(
                409,
                "question-not-named",
                "Job " + open.question().job()
                        + " has asked several questions, so an answer needs the id of the one that you have"
                        + " read. Nothing was sent. The question " + open.id() + " is open. " + text
                        + " To answer it, give that id as `question`, or run `unibus job answer ROOM "
                        + open.question().job() + " --question " + open.id() + " TEXT`.");
    }

    private static ProblemException closed(BinaryId job) {
        return new ProblemException(
                409,
                "question-closed",
                "Job " + job + " does not wait for this answer: its question was answered, asked again or timed out, or"
                        + " is not asked yet. See the open ones with `unibus job questions`.");
    }
}
