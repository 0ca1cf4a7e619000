package io.unibus.client.internal.queue.story;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.client.internal.inspect.StoryEvent;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerSignal;
import io.unibus.client.internal.queue.question.QuestionDecision;
import io.unibus.client.internal.queue.question.StoredQuestion;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.RecordNote;
import io.unibus.client.internal.run.StepNames;
import io.unibus.protocol.Endpoint;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Tells of a job's waits for signals and children, from the steps that {@code docs/internals/queue-flows.md} specifies. */
final class WaitEvents {
    private static final String SIGNAL = "signal ";
    private static final String EMPTY_STEP = "decisions ↻0";
    private static final Pattern JOIN = Pattern.compile("join [0-9a-f]{32}");
    private static final Pattern RETRY = Pattern.compile("retry [0-9]+ of wait ([0-9a-f]{32})");

    private record Accepted(String signal, Endpoint sender) {}

    private final JobOutline outline;
    private final JobRecords records;

    /** The names of signals by the digests of the names of their first decisions. */
    private final Map<String, String> byDigest = new HashMap<>();

    private final Set<Accepted> accepted = new HashSet<>();

    /** The names of signals whose decision the log has dropped. */
    private final Set<String> unknown = new HashSet<>();

    WaitEvents(JobOutline outline, JobRecords records) {
        this.outline = outline;
        this.records = records;
    }

    /** Returns whether a step is a worker's bookkeeping. Only its name can tell, once the log has dropped it. */
    boolean covers(LedgerJob.Step step) {
        String name = step.name();
        if (records.has(step.value())) {
            return Stream.of(QuestionDecision.TYPE, RecordNote.TYPE)
                    .anyMatch(type -> records.bookkeepingIn(step, type).isPresent());
        }
        return Stream.of(SIGNAL, StoredQuestion.DEADLINE, EMPTY_STEP).anyMatch(name::startsWith)
                || JOIN.matcher(name).matches()
                || RETRY.matcher(name).matches();
    }

    /** Takes the next step that it covers, and returns its event if it is a time-out. */
    Optional<StoryEvent> take(LedgerJob.Step step) {
        StoryEvent.Source source = records.sourceOf(step.value()).withoutValue();
        if (JOIN.matcher(step.name()).matches()) {
            return Optional.of(new StoryEvent.TimedOut(source, "", StoryEvent.Awaited.CHILDREN, Optional.empty()));
        }
        if (step.name().startsWith(StoredQuestion.DEADLINE) || step.name().startsWith(EMPTY_STEP)) {
            return Optional.empty();
        }
        String signal = signalOf(step.name());
        Optional<QueueContent> decision = records.bookkeepingIn(step, QuestionDecision.TYPE);
        if (decision.isEmpty()) {
            unknown.add(signal);
            return Optional.empty();
        }
        Optional<Endpoint> sender = JobRecords.parse(decision.get(), in -> in.optional(in::endpoint))
                .orElse(Optional.empty());
        sender.ifPresent(member -> accepted.add(new Accepted(signal, member)));
        return sender.isPresent()
                ? Optional.empty()
                : Optional.of(new StoryEvent.TimedOut(source, signal, StoryEvent.Awaited.SIGNAL, Optional.empty()));
    }

    private String signalOf(String step) {
        Matcher retry = RETRY.matcher(step);
        if (retry.matches()) {
            return byDigest.getOrDefault(retry.group(1), step);
        }
        String signal = StepNames.withoutUse(step).replaceFirst("^" + SIGNAL, "");
        byDigest.put(BinaryId.digestOf(new BinaryOutput().text(step).toBytes()).toString(), signal);
        return signal;
    }

    /** Returns the event of a signal. Call it after all steps were taken. */
    StoryEvent eventOf(LedgerSignal signal) {
        return new StoryEvent.Signal(records.sourceOf(signal), signal.name(), receptionOf(signal));
    }

    private StoryEvent.Reception receptionOf(LedgerSignal signal) {
        if (accepted.contains(new Accepted(signal.name(), signal.sender()))) {
            return StoryEvent.Reception.ACCEPTED;
        }
        if (unknown.contains(signal.name())) {
            return StoryEvent.Reception.UNKNOWN;
        }
        // Each signal wakes the job, so one that waits has seen them all.
        return outline.details().awaitedSignal().equals(Optional.of(signal.name()))
                ? StoryEvent.Reception.IGNORED
                : outline.undecided();
    }
}
