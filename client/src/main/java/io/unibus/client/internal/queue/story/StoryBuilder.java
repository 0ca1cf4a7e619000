package io.unibus.client.internal.queue.story;

import io.unibus.client.CallException;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.inspect.JobStory;
import io.unibus.client.internal.inspect.StoryEvent;
import io.unibus.client.internal.queue.ledger.JobUndo;
import io.unibus.client.internal.queue.ledger.LedgerChild;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerSignal;
import io.unibus.client.internal.queue.ledger.RecordRef;
import io.unibus.client.internal.run.StepNames;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobPhase;
import io.unibus.protocol.frame.MessageType;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Turns the records of a job into its events. They follow the log, so that no wrong clock puts an answer before its question. */
final class StoryBuilder {
    private static final MessageType SLEEP = new MessageType("unibus/sleep");

    /** An event with the position of its record and the token of its run. Each is 0 if it is unknown. */
    private record Placed(StoryEvent event, long position, long token) {}

    private final JobOutline outline;
    private final JobDetails details;
    private final JobRecords records;
    private final List<Placed> placed = new ArrayList<>();

    private StoryBuilder(JobOutline outline, JobRecords records) {
        this.outline = outline;
        this.details = outline.details();
        this.records = records;
    }

    static JobStory build(JobOutline outline, JobRecords records) {
        StoryBuilder builder = new StoryBuilder(outline, records);
        builder.addRecorded();
        builder.addUnrecorded();
        builder.addCancel();
        List<StoryEvent> events = new ArrayList<>();
        events.add(builder.submission());
        builder.placed.forEach(one -> events.add(one.event()));
        if (!outline.isOpen()) {
            events.add(builder.end());
        }
        return new JobStory(outline.details(), events, records.archivedBy());
    }

    private void addRecorded() {
        QuestionEvents questions = QuestionEvents.of(outline, records);
        WaitEvents waits = new WaitEvents(outline, records);
        for (LedgerJob.Step step : outline.steps()) {
            if (questions.covers(step)) {
                questions.eventOf(step).ifPresent(event -> add(event, step.value()));
            } else if (waits.covers(step)) {
                waits.take(step).ifPresent(event -> add(event, step.value()));
            } else if (!StepNames.isOfInnerCounts(step.name())) {
                add(stepOrSleep(step), step.value());
            }
        }
        for (LedgerSignal signal : outline.signals()) {
            add(questions.eventOf(signal).orElseGet(() -> waits.eventOf(signal)), signal.record());
        }
        for (LedgerChild child : outline.children()) {
            child.result().ifPresent(result -> add(childOf(child, records.sourceOf(result)), result));
        }
        placed.sort(Comparator.comparingLong(Placed::position));
    }

    private void add(StoryEvent event, RecordRef record) {
        placed.add(new Placed(event, record.position(), records.tokenOf(record)));
    }

    /** Inserts what only the ledger has: by its time, or else after the steps of the run that has spawned it. */
    private void addUnrecorded() {
        for (LedgerChild child : outline.children()) {
            if (child.result().isEmpty()) {
                Optional<Instant> time = outline.stateOf(child.id()).time();
                insert(childOf(child, fromLedger(time)), child.origin().token());
            }
        }
        for (JobDetails.AttemptError error : details.errors()) {
            insert(
                    new StoryEvent.FailedAttempt(
                            fromLedger(Optional.of(error.time())), error.attempt(), error.code(), error.text()),
                    0);
        }
    }

    /** Puts a cancel before the first thing that it has caused. The end tells of a cancel that no undo has followed. */
    private void addCancel() {
        JobUndo undo = outline.undo();
        if (details.isCancelling() || (undo.hasBegun() && undo.cause().isEmpty())) {
            long before = placed.stream()
                    .takeWhile(one -> !followsCancel(one.event()))
                    .count();
            placed.add((int) before, new Placed(new StoryEvent.Cancel(cancellation(Optional.empty())), 0, 0));
        }
    }

    private boolean followsCancel(StoryEvent event) {
        return event instanceof StoryEvent.Undo
                || (event instanceof StoryEvent.FailedAttempt error && outline.isAttemptOfUndos(error.attempt()))
                || (event instanceof StoryEvent.Child child
                        && child.source().time().isPresent()
                        && outline.stateOf(BinaryId.parse(child.id())).isCancelledByParent());
    }

    private void insert(StoryEvent event, long token) {
        Optional<Instant> time = event.source().time();
        Predicate<Placed> isLater = other -> time.isPresent()
                ? other.event().source().time().filter(time.get()::isBefore).isPresent()
                : other.token() > token;
        placed.add((int) placed.stream().takeWhile(isLater.negate()).count(), new Placed(event, 0, 0));
    }

    private StoryEvent stepOrSleep(LedgerJob.Step step) {
        StoryEvent.Source source = records.sourceOf(step.value());
        Optional<Long> until =
                records.bookkeepingIn(step, SLEEP).flatMap(value -> JobRecords.parse(value, BinaryInput::time));
        if (until.isPresent()) {
            return new StoryEvent.Sleep(source.withoutValue(), step.name(), Instant.ofEpochMilli(until.get()));
        }
        Optional<String> failed = StepNames.failedStepOf(step.name());
        String name = failed.orElse(step.name());
        return StepNames.undoneStepOf(name)
                .<StoryEvent>map(undone -> new StoryEvent.Undo(source, undone, failed.isPresent()))
                .orElseGet(() -> new StoryEvent.Step(source, name, step.name(), failed.isPresent()));
    }

    private StoryEvent childOf(LedgerChild child, StoryEvent.Source source) {
        return new StoryEvent.Child(
                source,
                child.name(),
                child.id().toString(),
                outcomeOf(child),
                Optional.of(child.code()).filter(code -> !code.isEmpty()),
                outline.stateOf(child.id()).isCancelling());
    }

    private StoryEvent.JobOutcome outcomeOf(LedgerChild child) {
        if (child.isOpen()) { // the end of a parent cancels its children
            return outline.isOpen() ? StoryEvent.JobOutcome.OPEN : StoryEvent.JobOutcome.CANCELLED;
        }
        return switch (child.code()) {
            case "" -> StoryEvent.JobOutcome.DONE;
            case CallException.CANCELLED -> StoryEvent.JobOutcome.CANCELLED;
            default -> StoryEvent.JobOutcome.FAILED;
        };
    }

    /** Takes the time from the ledger, since the record of a scheduled job is that of its schedule. */
    private StoryEvent submission() {
        JobInfo info = details.info();
        RecordRef place = outline.job().source().record();
        StoryEvent.Source record = records.sourceOf(place);
        // Of a job without a position, only the file of its result is left.
        Optional<Instant> time = place.position() == 0 ? Optional.empty() : Optional.of(info.submitted());
        return new StoryEvent.Submitted(new StoryEvent.Source(
                time, Optional.of(info.submitter()), info.submitterName(), record.value(), record.isMissing()));
    }

    private StoryEvent end() {
        StoryEvent.JobOutcome outcome = switch (details.phase()) {
            case DONE -> StoryEvent.JobOutcome.DONE;
            case CANCELLED -> StoryEvent.JobOutcome.CANCELLED;
            default -> StoryEvent.JobOutcome.FAILED;
        };
        StoryEvent.Source source = outline.result()
                .map(result ->
                        records.sourceOf(result, details.ended(), details.info().worker()))
                .orElseGet(() -> details.phase() == JobPhase.CANCELLED
                        ? cancellation(details.ended())
                        : fromLedger(details.ended()));
        return new StoryEvent.Ended(source, outcome, details.info().error());
    }

    private StoryEvent.Source cancellation(Optional<Instant> time) {
        return new StoryEvent.Source(
                time, details.cancelledBy(), details.cancelledByName(), Optional.empty(), /* isMissing= */ false);
    }

    private static StoryEvent.Source fromLedger(Optional<Instant> time) {
        return new StoryEvent.Source(
                time, Optional.empty(), Optional.empty(), Optional.empty(), /* isMissing= */ false);
    }
}
