package io.unibus.testing;

import io.unibus.client.ProblemException;
import io.unibus.client.job.JobAnswer;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobQuestion;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/** The questions of a fake job, and the answers that its test has prepared. Not thread-safe. */
final class FakeQuestions {
    private static final int MAX_CHANGES = 3;

    private record Prepared(String text, Optional<String> comment) {}

    private final List<JobQuestion> asked = new ArrayList<>();
    private final Map<String, Deque<Prepared>> prepared = new HashMap<>();

    // These are by the stored name of an operation.
    private final Map<String, JobQuestion> current = new HashMap<>();
    private final Map<String, Integer> changes = new HashMap<>();
    private final Map<String, Optional<JobAnswer>> outcomes = new HashMap<>();
    private final Map<String, Integer> actionsAtOutcome = new HashMap<>();
    private final Map<String, String> actedOn = new HashMap<>();

    private final IntSupplier actions;

    /** @param actions counts the steps and the children of the job */
    FakeQuestions(IntSupplier actions) {
        this.actions = actions;
    }

    void prepare(String name, String text, String comment) {
        preparedFor(name).add(new Prepared(text, Optional.of(comment.strip()).filter(words -> !words.isEmpty())));
    }

    private Deque<Prepared> preparedFor(String name) {
        return prepared.computeIfAbsent(name, first -> new ArrayDeque<>());
    }

    List<JobQuestion> asked() {
        return List.copyOf(asked);
    }

    /** Stores a question if it is new or has changed, and returns whether it has done so. */
    boolean store(String operation, JobQuestion question) {
        JobQuestion last = current.get(operation);
        if (last != null) {
            if (last.isSameAs(question) || Optional.<JobAnswer>empty().equals(outcomes.get(operation))) {
                return false;
            }
            if (!outcomes.containsKey(operation)) {
                preparedFor(last.name()).poll(); // it has answered the old question
            }
            if (changes.merge(operation, 1, Integer::sum) >= MAX_CHANGES) {
                changes.remove(operation);
                current.remove(operation);
                throw JobFailureException.permanent(
                        "question-changed",
                        "the question '" + question.name()
                                + "' has changed three times in a row: make its text in a step");
            }
        }
        outcomes.getOrDefault(operation, Optional.empty())
                .filter(answer -> actions.getAsInt() > actionsAtOutcome.getOrDefault(operation, 0))
                .ifPresent(answer -> actedOn.putIfAbsent(operation, answer.text()));
        requireNoReversal(
                operation, question, earlier -> question.match(earlier).isPresent());
        outcomes.remove(operation);
        current.put(operation, question);
        asked.add(question);
        return true;
    }

    /** Returns the outcome of a stored question. It is final, unless it is empty and the question has no time-out. */
    Optional<JobAnswer> outcome(String operation, JobQuestion question, Endpoint owner, MemberName ownerName) {
        if (!outcomes.containsKey(operation)) {
            Optional<JobAnswer> answer = Optional.ofNullable(
                            preparedFor(question.name()).poll())
                    .map(given -> signed(given, question, owner, ownerName));
            if (answer.isPresent() || question.timeout().isPresent()) {
                outcomes.put(operation, answer);
                actionsAtOutcome.put(operation, actions.getAsInt());
                changes.remove(operation);
            }
        }
        Optional<JobAnswer> outcome = outcomes.getOrDefault(operation, Optional.empty());
        requireNoReversal(
                operation, question, earlier -> question.match(earlier).equals(outcome.map(JobAnswer::text)));
        return outcome;
    }

    private void requireNoReversal(String operation, JobQuestion question, Predicate<String> isConfirmed) {
        String earlier = actedOn.get(operation);
        if (earlier != null && !isConfirmed.test(earlier)) {
            throw JobFailureException.permanent(
                    "question-changed",
                    "the question '" + question.name() + "' has changed, and the job has already acted on the answer '"
                            + earlier + "': make its text in a step");
        }
    }

    boolean hasAnswer(String operation, JobQuestion question) {
        return outcomes.containsKey(operation)
                ? outcomes.get(operation).isPresent()
                : !preparedFor(question.name()).isEmpty();
    }

    private static JobAnswer signed(Prepared given, JobQuestion question, Endpoint owner, MemberName ownerName) {
        String text = question.match(given.text())
                .filter(valid ->
                        given.comment().isEmpty() || !question.choices().isEmpty())
                .orElseThrow(() -> new ProblemException(
                        400,
                        "invalid-answer",
                        "The question '" + question.name() + "' does not take '" + given.text() + "'. Answer with "
                                + (question.choices().isEmpty()
                                        ? "a text and no comment."
                                        : "one of " + question.choices() + ".")));
        String member = question.allowed().stream().findFirst().orElse(ownerName.value());
        return member.codePoints().count() > MemberName.MAX_LENGTH
                ? new JobAnswer(text, given.comment(), Endpoint.parse(member), Optional.empty())
                : new JobAnswer(text, given.comment(), owner, Optional.of(MemberName.of(member)));
    }
}
