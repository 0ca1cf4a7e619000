package io.unibus.client.internal.queue.worker;

import io.unibus.client.call.CallPart;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.question.QuestionDecision;
import io.unibus.client.internal.queue.question.StoredQuestion;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.protocol.frame.MessageType;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.function.ToIntFunction;

/** The steps in which waits store their deadlines and decisions. The ledger only counts arrivals, so a late one would change a replay. */
final class WaitSteps {
    static final String JOIN = "join ";

    private static final MessageType TYPE = QuestionDecision.TYPE;
    private static final String DEADLINE = StoredQuestion.DEADLINE;

    private final AttemptWaits waits;
    private final IncomingJob steps;

    WaitSteps(AttemptWaits waits, IncomingJob steps) {
        this.waits = waits;
        this.steps = steps;
    }

    /** Returns whether a step makes the waits before it final. All do, except questions, deadlines and time-outs. */
    static boolean isAction(QueueRecord.Step step) {
        if (step.value().type().equals(StoredQuestion.TYPE)) {
            return false;
        }
        return !step.value().type().equals(TYPE)
                || (!step.name().startsWith(DEADLINE)
                        && !step.name().startsWith(JOIN)
                        && read(step.value().bytes()).flag());
    }

    static BinaryInput read(byte[] value) {
        return new BinaryInput(ByteBuffer.wrap(value));
    }

    /** Leaves the poll as pending, unless the deadline of the decision with this name has passed. */
    void leaveUnlessLate(
            String step, Optional<Duration> timeout, String awaited, ToIntFunction<LedgerJob> lacking, String label) {
        long now = waits.now();
        long deadline = timeout.map(limit -> storeDeadline(
                        step, now + QueueLimits.requireDelay(limit).toMillis()))
                .orElse(QueueRecord.Wait.ENDLESS);
        if (deadline > now) {
            throw PendingWait.of(awaited, deadline, lacking, label);
        }
    }

    /** Returns the deadline that counts. */
    long storeDeadline(String step, long planned) {
        return read(store(DEADLINE + step, new BinaryOutput().number(planned).toBytes()))
                .time();
    }

    Optional<Long> deadlineOf(String step) {
        return find(DEADLINE + step).map(value -> read(value).time());
    }

    Optional<byte[]> find(String step) {
        return steps.findStep(step).map(value -> bytesOf(step, value));
    }

    byte[] store(String step, byte[] bytes) {
        return bytesOf(step, steps.storeStep(step, TYPE, bytes));
    }

    private static byte[] bytesOf(String step, CallPart value) {
        if (!value.type().equals(TYPE)) {
            throw JobFailureException.permanent(
                    "step-overlap", "a wait needs the name of the step '" + step + "': rename that step");
        }
        return value.bytes();
    }
}
