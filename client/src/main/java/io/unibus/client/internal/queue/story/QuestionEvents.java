package io.unibus.client.internal.queue.story;

import io.unibus.client.internal.inspect.StoryEvent;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerSignal;
import io.unibus.client.internal.queue.question.QuestionDecision;
import io.unibus.client.internal.queue.question.StoredQuestion;
import io.unibus.client.internal.run.StepNames;
import io.unibus.client.job.JobAnswer;
import io.unibus.client.job.JobQuestion;
import io.unibus.protocol.MalformedException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Tells of a job's questions. An answer counts as accepted only if the decision that a worker has stored names it. */
final class QuestionEvents {
    private static final Pattern ABOUT_QUESTION = Pattern.compile("(?s)(answer|ask again) ([0-9a-f]{32}).*");

    /** The length of an answer that was not accepted. Any member can send hundreds of long ones. */
    private static final int UNACCEPTED_CHARACTERS = 200;

    /** One version of a question. The names of the steps link it to its decision, also when the log has dropped either. */
    private record Asked(
            String id,
            String operation,
            int number,
            LedgerJob.Step step,
            Optional<StoredQuestion> stored,
            Optional<LedgerJob.Step> decisionStep) {
        String name() {
            return stored.map(question -> question.terms().name())
                    .orElseGet(() -> StepNames.withoutUse(operation).replaceFirst("^ask ", ""));
        }
    }

    private final JobOutline outline;
    private final JobRecords records;
    private final Map<String, Integer> versions = new HashMap<>();
    private final Map<String, Asked> byId = new HashMap<>();
    private final Map<LedgerJob.Step, Asked> byStep = new HashMap<>();

    private QuestionEvents(JobOutline outline, JobRecords records) {
        this.outline = outline;
        this.records = records;
    }

    static QuestionEvents of(JobOutline outline, JobRecords records) {
        QuestionEvents events = new QuestionEvents(outline, records);
        outline.steps().forEach(step -> StoredQuestion.idIn(step.name()).ifPresent(id -> events.add(id, step)));
        return events;
    }

    private void add(String id, LedgerJob.Step step) {
        Optional<StoredQuestion> stored = records.bookkeepingIn(step, StoredQuestion.TYPE)
                .flatMap(value -> StoredQuestion.of(outline.job().id(), step.name(), value.type(), value.bytes()));
        if (stored.isEmpty() && records.has(step.value())) {
            return; // a handler's own step with such a name
        }
        String operation = step.name().substring(0, step.name().lastIndexOf(' '));
        int number = versions.merge(operation, 1, Integer::sum);
        String decision = stored.map(StoredQuestion::decisionStep)
                .orElseGet(() -> StoredQuestion.decisionStep(operation, number));
        Asked asked = new Asked(
                id,
                operation,
                number,
                step,
                stored,
                outline.steps().stream()
                        .filter(one -> one.name().equals(decision))
                        .findFirst());
        byId.put(id, asked);
        byStep.put(step, asked);
        asked.decisionStep().ifPresent(one -> byStep.put(one, asked));
    }

    /** Returns whether a step is a question or its decision. */
    boolean covers(LedgerJob.Step step) {
        return byStep.containsKey(step);
    }

    /** Returns the event of a step that it covers. A decision for an answer has none, since the answer tells of it. */
    Optional<StoryEvent> eventOf(LedgerJob.Step step) {
        Asked asked = Objects.requireNonNull(byStep.get(step));
        StoryEvent.Source source = records.sourceOf(step.value()).withoutValue();
        if (step.equals(asked.step())) {
            Optional<JobQuestion> terms = asked.stored().map(StoredQuestion::terms);
            return Optional.of(new StoryEvent.Question(
                    source,
                    asked.name(),
                    asked.id(),
                    terms.map(JobQuestion::text),
                    terms.map(JobQuestion::choices).orElse(List.of()),
                    outcomeOf(asked)));
        }
        return switch (outcomeOf(asked)) {
            case TIMED_OUT ->
                Optional.of(new StoryEvent.TimedOut(
                        source, asked.name(), StoryEvent.Awaited.ANSWER, Optional.of(asked.id())));
            case WITHDRAWN -> Optional.of(new StoryEvent.Withdrawn(source, asked.name(), asked.id()));
            default -> Optional.empty();
        };
    }

    /** Returns the event of a signal that concerns a question. */
    Optional<StoryEvent> eventOf(LedgerSignal signal) {
        Matcher name = ABOUT_QUESTION.matcher(signal.name());
        Asked asked = name.matches() ? byId.get(name.group(2)) : null;
        if (asked == null) {
            return Optional.empty();
        }
        StoryEvent.Source source = records.sourceOf(signal).withoutValue();
        if (!signal.name().startsWith(StoredQuestion.signalOf(asked.id()))) {
            boolean isRefused = outcomeOf(asked) != StoryEvent.QuestionOutcome.REPLACED
                    && asked.stored()
                            .filter(question -> question.renewalsOf(List.of(signal), records.members(), outline.link())
                                    .isEmpty())
                            .isPresent();
            return Optional.of(
                    isRefused
                            ? new StoryEvent.Signal(source, signal.name(), StoryEvent.Reception.IGNORED)
                            : new StoryEvent.AskAgain(source, asked.name(), asked.id()));
        }
        Optional<JobAnswer> answer = asked.stored().flatMap(question -> records.answerIn(signal, question));
        StoryEvent.Reception reception = receptionOf(signal, asked);
        UnaryOperator<String> shown = text -> reception == StoryEvent.Reception.ACCEPTED ? text : beginningOf(text);
        return Optional.of(new StoryEvent.Answer(
                source,
                asked.name(),
                asked.id(),
                answer.map(JobAnswer::text).or(() -> records.textOf(signal)).map(shown),
                answer.flatMap(JobAnswer::comment).map(shown),
                reception));
    }

    private static String beginningOf(String text) {
        return text.codePointCount(0, text.length()) <= UNACCEPTED_CHARACTERS
                ? text
                : text.substring(0, text.offsetByCodePoints(0, UNACCEPTED_CHARACTERS)) + "…";
    }

    private boolean isRefused(LedgerSignal answer, StoredQuestion question) {
        return question.heardOf(List.of(answer), records.members(), outline.link())
                        .isEmpty()
                || (records.has(answer.record())
                        && records.answerIn(answer, question).isEmpty());
    }

    private StoryEvent.Reception receptionOf(LedgerSignal signal, Asked asked) {
        if (decisionOn(asked).equals(Optional.of(new QuestionDecision.Answered(signal.sender(), signal.name())))) {
            return StoryEvent.Reception.ACCEPTED;
        }
        return switch (outcomeOf(asked)) {
            case OPEN, UNANSWERED ->
                asked.stored().filter(question -> isRefused(signal, question)).isPresent()
                        ? StoryEvent.Reception.IGNORED
                        : outline.undecided();
            case UNKNOWN -> StoryEvent.Reception.UNKNOWN;
            default -> StoryEvent.Reception.IGNORED;
        };
    }

    private StoryEvent.QuestionOutcome outcomeOf(Asked asked) {
        if (asked.decisionStep().isPresent()) {
            return decisionOn(asked).map(QuestionEvents::outcomeBy).orElse(StoryEvent.QuestionOutcome.UNKNOWN);
        }
        if (asked.number() < versions.getOrDefault(asked.operation(), 0)) {
            return StoryEvent.QuestionOutcome.REPLACED;
        }
        return outline.isOpen() ? StoryEvent.QuestionOutcome.OPEN : StoryEvent.QuestionOutcome.UNANSWERED;
    }

    private static StoryEvent.QuestionOutcome outcomeBy(QuestionDecision decision) {
        if (decision instanceof QuestionDecision.Answered) {
            return StoryEvent.QuestionOutcome.ANSWERED;
        }
        return decision instanceof QuestionDecision.TimedOut
                ? StoryEvent.QuestionOutcome.TIMED_OUT
                : StoryEvent.QuestionOutcome.WITHDRAWN;
    }

    private Optional<QuestionDecision> decisionOn(Asked asked) {
        try {
            return asked.decisionStep()
                    .flatMap(step -> records.bookkeepingIn(step, QuestionDecision.TYPE))
                    .map(value -> QuestionDecision.of(value.bytes()));
        } catch (MalformedException e) {
            return Optional.empty();
        }
    }
}
