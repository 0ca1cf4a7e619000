package io.unibus.client.internal.queue.question;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerSignal;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.log.FrameCache;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.job.JobAnswer;
import io.unibus.protocol.MalformedException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The steps and signals of a job at one moment, for use without the ledger's monitor.
 *
 * @param job serves only for what never changes
 */
public record JobSnapshot(
        QueueLog log, LedgerJob job, List<LedgerJob.Step> steps, List<LedgerSignal> signals, long link) {
    /** Copies a job. Call it with the ledger's monitor. */
    public static JobSnapshot of(QueueLog log, LedgerState state, LedgerJob job) {
        return new JobSnapshot(log, job, job.steps(), List.copyOf(job.flow().signals()), state.link());
    }

    /** Returns an open or failed job as the whole log shows it. */
    public static Optional<JobSnapshot> find(QueueLog log, BinaryId id) {
        return log.atEnd(state -> state.job(id).map(job -> of(log, state, job)));
    }

    public Optional<LedgerJob.Step> step(String name) {
        return steps.stream().filter(step -> step.name().equals(name)).findFirst();
    }

    public Optional<FrameCache.SignedRecord> await(CompletableFuture<Optional<FrameCache.SignedRecord>> read) {
        return BoundedWaits.awaitRead(log.host().runtime(), read, "job " + job.id(), log.records()::isReading);
    }

    public Optional<FrameCache.SignedRecord> read(LedgerSignal signal) {
        return await(log.records().read(signal.record()))
                .or(() -> log.archive().recordOf(job, signal.record()))
                .filter(signed -> QueueLog.isSignal(job, signal, signed));
    }

    List<LedgerSignal> heardBy(StoredQuestion question) {
        return signals.isEmpty() ? signals : question.heardOf(signals, log.members(), link);
    }

    /** Returns the answer that a worker would take. */
    Optional<JobAnswer> answerTo(StoredQuestion question) {
        return heardBy(question).stream()
                .flatMap(
                        signal -> read(signal)
                                .flatMap(signed -> question.answerIn(signed, log.members(), deadlineOf(question)))
                                .stream())
                .findFirst();
    }

    long deadlineOf(StoredQuestion question) {
        return step(question.deadlineStep())
                .flatMap(this::decisionIn)
                .flatMap(JobSnapshot::timeIn)
                .orElse(question.deadline());
    }

    /** Returns the value of a step in which a wait has stored its deadline or its outcome. */
    public Optional<byte[]> decisionIn(LedgerJob.Step step) {
        return await(log.records().read(step.value()))
                .flatMap(signed -> QueueLog.valueOf(job, step.name(), signed))
                .filter(value -> value.type().equals(QuestionDecision.TYPE))
                .map(QueueContent::bytes);
    }

    private static Optional<Long> timeIn(byte[] value) {
        try {
            return Optional.of(new BinaryInput(ByteBuffer.wrap(value)).time());
        } catch (MalformedException e) {
            return Optional.empty(); // one bad step must not hide the questions of other jobs
        }
    }
}
