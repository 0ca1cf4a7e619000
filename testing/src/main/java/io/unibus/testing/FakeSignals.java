package io.unibus.testing;

import io.unibus.client.ProblemException;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobSignal;
import io.unibus.client.job.SignalWait;
import io.unibus.protocol.Endpoint;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The signals of a fake job, and the answers that its waits have got. Not thread-safe. */
final class FakeSignals {
    private final List<JobSignal> stored = new ArrayList<>();
    private final Map<String, Optional<JobSignal>> answers = new HashMap<>();

    /** Stores a signal, unless its sender has sent the same one. Refuses other content under its name. */
    void add(JobSignal signal) {
        SignalWait.named(signal.name()); // checks the name
        List<JobSignal> ofSender = stored.stream()
                .filter(other -> other.sender().equals(signal.sender()))
                .toList();
        for (JobSignal first : ofSender) {
            if (first.name().equals(signal.name())) {
                requireSameContent(first, signal);
                return;
            }
        }
        if (stored.size() >= QueueLimits.MAX_SIGNALS || ofSender.size() >= QueueLimits.MAX_SIGNALS_OF_SENDER) {
            throw new ProblemException(
                    409,
                    "too-many-signals",
                    "A job has at most 1000 signals, and 250 of one sender. Go on in a new job.");
        }
        stored.add(signal);
    }

    private static void requireSameContent(JobSignal first, JobSignal second) {
        if (!first.content().type().equals(second.content().type())
                || !Arrays.equals(first.content().bytes(), second.content().bytes())) {
            throw new ProblemException(
                    409,
                    "signal-repeated",
                    "The job has the signal '" + first.name()
                            + "' of this sender with other content, and only the first one counts. Use another name.");
        }
    }

    /** Returns the answer to a wait. It is final, unless it is empty and the wait has no time-out. */
    Optional<JobSignal> answer(String step, SignalWait wait, Endpoint submitter) {
        if (answers.containsKey(step)) {
            return answers.get(step);
        }
        Optional<JobSignal> first = firstFor(wait, submitter);
        if (first.isPresent() && answers.containsValue(first)) {
            throw JobFailureException.permanent(
                    "signal-name-reused",
                    "an earlier wait has got the signal '" + wait.name() + "': give each wait a name of its own");
        }
        if (first.isPresent() || wait.timeout().isPresent()) {
            answers.put(step, first);
        }
        return first;
    }

    boolean hasAnswer(String step, SignalWait wait, Endpoint submitter) {
        return answers.getOrDefault(step, firstFor(wait, submitter)).isPresent();
    }

    /** Leaves the signal that a wait has found to a later wait. */
    void cancel(String step) {
        answers.remove(step);
    }

    private Optional<JobSignal> firstFor(SignalWait wait, Endpoint submitter) {
        Set<Endpoint> heard = wait.allowed().isEmpty() ? Set.of(submitter) : wait.allowed();
        return stored.stream()
                .filter(signal -> signal.name().equals(wait.name()) && heard.contains(signal.sender()))
                .findFirst();
    }
}
