package io.unibus.client.internal.inspect;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** One thing that has happened to a job. Members have written its names and texts, so escape them. */
public sealed interface StoryEvent {
    Source source();

    /**
     * The record behind an event.
     *
     * @param time by the clock of its sender
     * @param isMissing whether the log has dropped it, so that only what the ledger says is known
     */
    record Source(
            Optional<Instant> time,
            Optional<Endpoint> sender,
            Optional<MemberName> senderName,
            Optional<StoryValue> value,
            boolean isMissing) {
        public Source withoutValue() {
            return new Source(time, sender, senderName, Optional.empty(), isMissing);
        }
    }

    enum QuestionOutcome {
        OPEN,
        ANSWERED,
        TIMED_OUT,
        WITHDRAWN,
        REPLACED,
        /** The job has ended without a decision. */
        UNANSWERED,
        /** The log has dropped the decision. */
        UNKNOWN
    }

    /** The effect of an answer or a signal. */
    enum Reception {
        /** A worker has stored it as the outcome of a wait. */
        ACCEPTED,
        IGNORED,
        PENDING,
        /** The log has dropped the decision. */
        UNKNOWN
    }

    enum Awaited {
        ANSWER,
        SIGNAL,
        CHILDREN
    }

    enum JobOutcome {
        OPEN,
        DONE,
        FAILED,
        CANCELLED
    }

    record Submitted(Source source) implements StoryEvent {}

    /** A step. The value of a kept failure is its code, a line feed and its message. */
    record Step(Source source, String name, String storedName, boolean isFailure) implements StoryEvent {}

    /** The undo of the step with a name. */
    record Undo(Source source, String name, boolean isFailure) implements StoryEvent {}

    /** A cancel that has not ended the job at once, since it must stop or undo first. The queue keeps no time for it. */
    record Cancel(Source source) implements StoryEvent {}

    record Sleep(Source source, String name, Instant until) implements StoryEvent {}

    record Question(
            Source source, String name, String id, Optional<String> text, List<String> choices, QuestionOutcome outcome)
            implements StoryEvent {}

    /** An answer, with the name and the id of its question. */
    record Answer(
            Source source,
            String name,
            String question,
            Optional<String> text,
            Optional<String> comment,
            Reception outcome)
            implements StoryEvent {}

    record Signal(Source source, String name, Reception outcome) implements StoryEvent {}

    record TimedOut(Source source, String name, Awaited awaited, Optional<String> question) implements StoryEvent {}

    record Withdrawn(Source source, String name, String question) implements StoryEvent {}

    /** A request to ask a question anew. */
    record AskAgain(Source source, String name, String question) implements StoryEvent {}

    /**
     * A child at its end, or at its spawn while it is open.
     *
     * @param isCancelling whether it was cancelled, and has not stopped or undone its steps yet
     */
    record Child(Source source, String name, String id, JobOutcome outcome, Optional<String> code, boolean isCancelling)
            implements StoryEvent {}

    record FailedAttempt(Source source, int attempt, String code, String text) implements StoryEvent {}

    record Ended(Source source, JobOutcome outcome, Optional<String> code) implements StoryEvent {}
}
