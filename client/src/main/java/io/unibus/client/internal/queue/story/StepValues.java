package io.unibus.client.internal.queue.story;

import io.unibus.client.CallException;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.question.JobSnapshot;
import io.unibus.client.internal.queue.question.QuestionDecision;
import io.unibus.client.internal.queue.question.StoredQuestion;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.job.JobContent;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.MessageType;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Fetches the values of steps for people, to whom it shows questions and answers as text. */
public final class StepValues {
    private StepValues() {}

    /** Returns empty if the job has no such step, or has ended and the queue has dropped it. */
    public static Optional<JobContent> fetch(QueueLog log, BinaryId job, String name) {
        return JobSnapshot.find(log, job)
                .or(() -> findEnded(log, job))
                .flatMap(seen -> seen.step(name).flatMap(step -> read(seen, step)))
                .map(value -> log.files().contentOf(value, BoundedWaits.TIMEOUT));
    }

    private static Optional<JobSnapshot> findEnded(QueueLog log, BinaryId id) {
        Optional<LedgerJob> ended = log.ended().findWhole(id);
        synchronized (log.live()) {
            return ended.map(job -> JobSnapshot.of(log, log.live().state(), job));
        }
    }

    private static Optional<QueueContent> read(JobSnapshot seen, LedgerJob.Step step) {
        BinaryId job = seen.job().id();
        Optional<QueueContent> found = seen.await(seen.log().records().read(step.value()))
                .filter(signed -> seen.job().isOpen() || !seen.log().archive().isGone(step.value()))
                .or(() -> seen.log().archive().recordOf(seen.job(), step.value()))
                .flatMap(signed -> QueueLog.valueOf(seen.job(), step.name(), signed));
        if (found.isEmpty() && JobSnapshot.find(seen.log(), job).isPresent()) {
            throw new CallException(
                    "content-missing", "the node does not show a step of job " + job + ": check the node");
        }
        return found.map(value -> StoredQuestion.of(job, step.name(), value.type(), value.bytes())
                .map(question -> question.terms().text().getBytes(StandardCharsets.UTF_8))
                .or(() -> answerOf(seen, value))
                .map(text -> new QueueContent(MessageType.TEXT, text))
                .orElse(value));
    }

    private static Optional<byte[]> answerOf(JobSnapshot seen, QueueContent value) {
        try {
            return value.type().equals(QuestionDecision.TYPE)
                            && QuestionDecision.of(value.bytes()) instanceof QuestionDecision.Answered answered
                    ? answered.among(seen.signals())
                            .flatMap(seen::read)
                            .map(signed -> ((QueueRecord.Signal) signed.record())
                                    .content()
                                    .bytes())
                    : Optional.empty();
        } catch (MalformedException e) {
            return Optional.empty(); // the step of another kind of wait
        }
    }
}
