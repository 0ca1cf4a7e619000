package io.unibus.client.internal.queue.worker;

import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerSignal;
import io.unibus.client.internal.queue.record.QueueRecord;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * A wait that cannot end yet. Use it with the ledger's monitor.
 *
 * @param awaited what the job waits for, such as "its children"
 * @param lacking returns how many arrivals it needs at least; 0 if another poll may end it, and {@link #NO_ARRIVAL} if none can
 * @param label is empty for a sleep
 * @param question the step of its question; empty for other waits
 */
record PendingWait(String awaited, long due, ToIntFunction<LedgerJob> lacking, String label, String question) {
    static final int NO_ARRIVAL = Integer.MAX_VALUE;

    /** Leaves the poll of a wait that is pending. */
    static final class PendingException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        final transient PendingWait pending;

        PendingException(PendingWait pending) {
            super(null, null, false, false);
            this.pending = pending;
        }
    }

    static PendingException of(String awaited, long due, ToIntFunction<LedgerJob> lacking, String label) {
        return new PendingException(new PendingWait(awaited, due, lacking, label, ""));
    }

    /** Returns the need for a signal with a certain name, after those that a poll has seen. */
    static ToIntFunction<LedgerJob> signalAfter(int seen, Predicate<String> name) {
        return job ->
                job.flow().signals().stream().skip(seen).map(LedgerSignal::name).anyMatch(name) ? 0 : 1;
    }

    /** Returns the record that ends an attempt until the first of some waits can end, or at most until a time. */
    static QueueRecord recordOf(LedgerJob job, Collection<PendingWait> waits, long latest) {
        int lacking = waits.stream()
                .mapToInt(wait -> wait.lacking.applyAsInt(job))
                .min()
                .orElse(0);
        long due = lacking == 0 && PastDue.displacementsIn(latest) == 0
                ? 0
                : waits.stream().mapToLong(PendingWait::due).reduce(latest, Math::min);
        List<String> steps = job.stepNames(0);
        String label = waits.stream()
                .min(Comparator.comparingInt(wait -> wait.rankAmong(steps)))
                .map(PendingWait::label)
                .orElse("");
        return label.isEmpty()
                ? new QueueRecord.Release(job.id(), job.token(), Math.max(PastDue.PARKED, due))
                : new QueueRecord.Wait(
                        job.id(),
                        job.token(),
                        due,
                        lacking == NO_ARRIVAL ? 0 : job.flow().arrivals() + lacking,
                        label);
    }

    /** Orders labels by their use to other members, who find questions and share space by them. */
    private int rankAmong(List<String> steps) {
        if (!question.isEmpty()) {
            return steps.indexOf(question);
        }
        return steps.size()
                + switch (label) {
                    case QueueRecord.Wait.SPACE -> 0;
                    case QueueRecord.Wait.CHILDREN -> 1;
                    case "" -> 3;
                    default -> 2;
                };
    }

    boolean needsSpace() {
        return label.equals(QueueRecord.Wait.SPACE);
    }
}
