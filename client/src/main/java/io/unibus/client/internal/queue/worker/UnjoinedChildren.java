package io.unibus.client.internal.queue.worker;

import io.unibus.client.CallException;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.client.internal.queue.ledger.LedgerChild;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.RecordRef;
import io.unibus.client.internal.queue.log.PendingWrite;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.RecordNote;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobRequest;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Lets a job whose handler has succeeded wait for the children that it has not joined. Two steps keep the result and the names of those
 * children, so that the handler need not run again. Used by the handler's thread.
 */
final class UnjoinedChildren {
    private static final String AWAITED_STEP = JobDecisions.OWN_STEP + "awaited";
    private static final String RESULT_STEP = "result ↻0kept";

    private final QueueLog log;
    private final QueueAttempt attempt;
    private final AttemptWaits waits;
    private final StepRecords steps;
    private final JobDecisions decisions;
    private final NoteCache notes;

    UnjoinedChildren(QueueLog log, QueueAttempt attempt, StepRecords steps, JobDecisions decisions, NoteCache notes) {
        this.log = log;
        this.attempt = attempt;
        this.waits = new AttemptWaits(log, attempt);
        this.steps = steps;
        this.decisions = decisions;
        this.notes = notes;
    }

    /** Goes on with the result of an earlier run. Returns false if there is none, or if the handler must spawn a child anew after a retry. */
    boolean resume() {
        Optional<QueueContent> result = steps.findValue(RESULT_STEP);
        Optional<QueueContent> list = result.flatMap(kept -> steps.findValue(AWAITED_STEP));
        if (result.isEmpty() || list.isEmpty()) {
            return false;
        }
        Set<BinaryId> digests = new HashSet<>();
        BinaryInput in = WaitSteps.read(list.get().bytes());
        in.repeat(() -> digests.add(in.id()));
        Set<String> awaited = waits.query(job -> job.flow().children().stream()
                .map(LedgerChild::name)
                .filter(name -> digests.contains(JoinFailures.digestOf(name)))
                .collect(Collectors.toSet()));
        if (awaited.size() < digests.size()) {
            return false;
        }
        attempt.run.replyStored(result.get());
        await(awaited);
        return true;
    }

    /** Takes the success of the handler. It ends the attempt while a child is open, and throws if one has failed. */
    void afterSuccess() {
        if (!waits.query(decisions.enclosed::droppedBy).stream().allMatch(decisions.joined::mayHave)) {
            throw JobFailureException.permanent(
                    CallException.CANCELLED,
                    "the handler has returned, but a child was cancelled before this retry, which cannot spawn it anew"
                            + " inside its stored step: submit that child's work as a job, and spawn children outside of steps");
        }
        Set<String> awaited = withoutDelayed(waits.query(job -> job.flow().children().stream()
                .filter(child -> (child.isOpen() || hasFailed(child)) && !decisions.joined.contains(child))
                .toList()));
        if (!awaited.isEmpty()) {
            keepResult(awaited);
            await(awaited);
        }
    }

    /** Returns false for a child that somebody has cancelled, and so no longer wants. */
    private static boolean hasFailed(LedgerChild child) {
        return !child.code().isEmpty() && !child.code().equals(CallException.CANCELLED);
    }

    private Set<String> withoutDelayed(List<LedgerChild> children) {
        Map<String, RecordRef> spawns = waits.query(job -> {
            Map<String, RecordRef> found = new LinkedHashMap<>();
            children.forEach(child -> log.live()
                    .state()
                    .jobOf(child)
                    .ifPresent(own -> found.put(child.name(), own.source().record())));
            return found;
        });
        Set<String> names = children.stream().map(LedgerChild::name).collect(Collectors.toCollection(HashSet::new));
        Iterator<Optional<NoteCache.Noted>> read =
                notes.readAll(waits, List.copyOf(spawns.values())).iterator();
        for (String name : spawns.keySet()) {
            if (read.next().filter(NoteCache.Noted::isDelayedChild).isPresent()) {
                names.remove(name);
            }
        }
        return names;
    }

    /** Stores the result if there is space for it. Otherwise the handler is replayed, as after any other wait. */
    private void keepResult(Set<String> awaited) {
        QueueContent result = attempt.run.result();
        BinaryOutput out = new BinaryOutput();
        byte[] list =
                out.list(awaited, name -> out.id(JoinFailures.digestOf(name))).toBytes();
        if (list.length <= JobRequest.MAX_BYTES
                && decisions.hasSpaceFor(2, list.length + result.bytes().length)
                && waits.query(job -> job.step(RESULT_STEP).isEmpty())) {
            steps.store(AWAITED_STEP, new QueueContent(RecordNote.TYPE, list));
            attempt.run.replyStored(result);
            steps.store(RESULT_STEP, result);
        }
    }

    private void await(Set<String> awaited) {
        OpenChildren open = new OpenChildren(awaited);
        if (waits.query(open::applyAsInt) > 0) {
            cancelAllBut(awaited);
            PendingWait wait =
                    new PendingWait("its children", QueueRecord.Wait.ENDLESS, open, QueueRecord.Wait.CHILDREN, "");
            attempt.leave(
                    "the job waits for its children",
                    waits.query(job -> PendingWait.recordOf(job, List.of(wait), QueueRecord.Wait.ENDLESS)));
            return;
        }
        Optional<JoinedChild> failed = waits.query(job -> firstFailedAmong(job, awaited));
        if (failed.isPresent()) {
            CallException error = new ChildResults(log, waits)
                    .outcomesOf(List.of(failed.get()), new BitSet())
                    .get(0)
                    .error()
                    .orElseThrow();
            throw JobFailureException.permanent(error.code(), "the handler has returned, but " + error.getMessage());
        }
    }

    private static Optional<JoinedChild> firstFailedAmong(LedgerJob job, Set<String> names) {
        return job.flow().children().stream()
                .filter(child -> hasFailed(child) && names.contains(child.name()))
                .findFirst()
                .flatMap(child -> JoinedChild.find(job, child.name(), new JoinFailures()));
    }

    /** Cancels the children that the end of the job would cancel. That end still does so if this member lacks the right. */
    private void cancelAllBut(Set<String> awaited) {
        boolean isKnown = false;
        while (!isKnown) {
            isKnown = areSettled(waits.query(job -> job.flow().children().stream()
                    .filter(child -> child.isOpen() && !awaited.contains(child.name()))
                    .map(child -> log.writer().write(PendingWrite.of(new QueueRecord.Cancel(child.id()))))
                    .toList()));
        }
    }

    /** Waits for some writes, and returns false if the outcome of one is unknown. */
    private boolean areSettled(List<PendingWrite> writes) {
        try {
            writes.forEach(write -> waits.await(write.effects().copy()));
            return true;
        } catch (OutcomeUnknownException e) {
            return false;
        }
    }
}
