package io.unibus.client.internal.queue.view;

import io.unibus.client.ProblemException;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerSignal;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.ledger.LedgerValue;
import io.unibus.client.internal.queue.ledger.RecordRef;
import io.unibus.client.internal.queue.ledger.RecordVerdict;
import io.unibus.client.internal.queue.log.PendingWrite;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.queue.record.QueueRecord;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Turns the ledger's verdicts on a program's records into answers and errors. */
public final class QueueRefusals {
    private QueueRefusals() {}

    /** Writes one record, and returns whether it had an effect. */
    public static boolean write(QueueLog log, QueueRecord record) {
        return isApplied(log, verdictOn(log, record));
    }

    public static RecordVerdict verdictOn(QueueLog log, QueueRecord record) {
        return log.writer().writeAndAwait(PendingWrite.of(record)).get(0).verdict();
    }

    public static ProblemException noSpaceFor(QueueLog log, String what) {
        return new ProblemException(
                409,
                QueueLimits.QUEUE_FULL,
                "Queue " + log.host().epochs().sealingState().subject() + " has no space for " + what
                        + ". Delete values, drop failed jobs with `unibus job forget ROOM --state failed`, or "
                        + log.host().growthAdvice() + "."
                        + otherUses(log));
    }

    /** Throws {@code queue-full} if the queue holds as many keys as it can, or as it can for a guest of this service. */
    public static void requireSpaceForKeys(QueueLog log, String service) {
        boolean isGuest = !log.host().epochs().ownRights().granted().mayManage(service);
        synchronized (log.live()) {
            LedgerState state = log.live().state();
            if (state.hasSecondRules()
                    && isGuest
                    && state.guestKeysAt(log.host().runtime().millis()) >= state.guestKeyLimit()) {
                throw new ProblemException(
                        409,
                        QueueLimits.QUEUE_FULL,
                        "Queue " + log.host().epochs().sealingState().subject()
                                + " has no space for another key of a member without the right manage. Such members share "
                                + state.guestKeyLimit()
                                + " keys, each until a day after the end of its job. Submit without a key, wait, ask for manage:"
                                + service + ", or " + log.host().growthAdvice() + ".");
            }
            if (state.hasSecondRules() && state.keyCount() >= state.keyLimit()) {
                throw new ProblemException(
                        409,
                        QueueLimits.QUEUE_FULL,
                        "Queue " + log.host().epochs().sealingState().subject()
                                + " has no space for another key. It holds "
                                + state.keyCount()
                                + ", and forgets none that has ended within the last day. Submit without a key, wait, or "
                                + log.host().growthAdvice() + ".");
            }
        }
    }

    public static ProblemException noSpaceForEarlySignal(QueueLog log) {
        return new ProblemException(
                409,
                QueueLimits.QUEUE_FULL,
                "Queue " + log.host().epochs().sealingState().subject()
                        + " is nearly full, and your signals to the jobs of others take more than a sixteenth of it."
                        + " Send this signal when its job waits for it, or "
                        + log.host().growthAdvice() + ".");
    }

    /** Returns sentences about values and signals that take much of the queue, since no worker frees them. */
    private static String otherUses(QueueLog log) {
        long much = log.host().policy().maxBytes() / 8;
        synchronized (log.live()) {
            LedgerState state = log.live().state();
            long values =
                    state.space().chargeOfAll(state.valuesWith("").stream().map(LedgerValue::record));
            String text = values > much ? " Values take " + values + " bytes, which `unibus value delete` frees." : "";
            List<LedgerJob> signalled = state.jobs().stream()
                    .filter(job -> !job.flow().signals().isEmpty())
                    .toList();
            long signals = state.space().chargeOfAll(signalled.stream().flatMap(QueueRefusals::signalsOf));
            if (signals > much) {
                LedgerJob fullest = Collections.max(
                        signalled, Comparator.comparingLong(job -> state.space().chargeOfAll(signalsOf(job))));
                text += " Signals take " + signals + " bytes, and job " + fullest.id() + " has the most. `unibus job "
                        + (fullest.isOpen() ? "cancel" : "forget") + "` frees those.";
            }
            return text;
        }
    }

    private static Stream<RecordRef> signalsOf(LedgerJob job) {
        return job.flow().signals().stream().map(LedgerSignal::record);
    }

    /** @throws ProblemException {@code queue-full} or {@code job-not-yours} */
    public static boolean isApplied(QueueLog log, RecordVerdict verdict) {
        return switch (verdict.kind()) {
            case APPLIED -> true;
            case IGNORED, DUPLICATE -> false;
            case DENIED ->
                throw new ProblemException(
                        403,
                        "job-not-yours",
                        log.host().hasSecondRules()
                                ? "Only its submitter or a manager of its service can change a job or a schedule. An owner grants the right manage with `unibus room allow`."
                                : "Only its submitter or an owner can change a job or a schedule in this queue. Ask one of them, or let an owner run `unibus room upgrade`.");
            case FORBIDDEN -> throw log.host().epochs().ownRights().missing("call for that service");
            case FULL ->
                throw new ProblemException(
                        409,
                        QueueLimits.QUEUE_FULL,
                        "Queue " + log.host().epochs().sealingState().subject()
                                + " has no space for the job: open and failed jobs may fill three quarters of its "
                                + log.host().policy().maxBytes()
                                + " bytes, and number about 2,000 for each MiB. Wait for the workers, drop failed jobs with `unibus job forget ROOM --state failed`, or "
                                + log.host().growthAdvice() + "."
                                + otherUses(log));
        };
    }
}
