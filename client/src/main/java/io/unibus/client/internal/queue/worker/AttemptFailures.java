package io.unibus.client.internal.queue.worker;

import io.unibus.client.CallException;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.run.JsonValues;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.job.JobFailureException;
import io.unibus.protocol.MalformedException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** Makes the record with which one attempt fails, and decides when its job is tried again. Guarded by the ledger's monitor. */
final class AttemptFailures {
    private static final long LONGEST_BACKOFF = Duration.ofHours(1).toMillis();

    private final ClientRuntime runtime;
    private final LedgerJob job;
    private final long token;

    /** The failed attempts since the job was submitted or retried by hand. */
    private final int earlier;

    private final Supplier<Optional<LedgerJob>> held;
    private long backoff = QueueRecord.Submit.DEFAULT_BACKOFF;

    /** @param held returns the job in the present ledger, if this attempt holds it */
    AttemptFailures(ClientRuntime runtime, LedgerJob job, Supplier<Optional<LedgerJob>> held) {
        this.held = held;
        this.runtime = runtime;
        this.job = job;
        this.token = job.token();
        this.earlier = job.earlierAttempts();
    }

    void setBackoff(long millis) {
        backoff = millis;
    }

    /** Returns a failure that another attempt follows, after the backoff. */
    QueueRecord retried(String code, String text) {
        return failure(code, text, Optional.of(nextBackoff()));
    }

    /** Returns the failure for what a handler has thrown, perhaps after the queue has refused one of its steps. */
    QueueRecord after(HandlerRun.Threw threw, Optional<CallException> refusal) {
        if (threw.thrown() instanceof JobFailureException chosen) {
            return failure(threw.code(), threw.text(), chosen.delay());
        }
        if (refusal.isPresent()) {
            return failure(refusal.get().code(), refusal.get().getMessage(), Optional.empty());
        }
        boolean wouldRecur = (threw.thrown() instanceof MalformedException && !JsonValues.isUnreadable(threw.thrown()))
                || threw.code().equals(CallException.TOO_LARGE);
        return wouldRecur ? failure(threw.code(), threw.text(), Optional.empty()) : retried(threw.code(), threw.text());
    }

    /** Returns the next delay, which ends with the period of the retries at the latest. */
    private Duration nextBackoff() {
        double doubled = Math.min(backoff * Math.pow(2, earlier), (double) Math.max(backoff, LONGEST_BACKOFF));
        long delay = (long) (doubled * (0.75 + runtime.jitter() / 2));
        return Duration.ofMillis(
                Math.min(delay, held.get().orElse(job).retries().leftAfterFailure(runtime.millis())));
    }

    private QueueRecord failure(String code, String text, Optional<Duration> wanted) {
        Optional<Duration> delay = isLast() ? Optional.empty() : wanted;
        long due = delay.map(wait -> runtime.millis() + wait.toMillis()).orElse(0L);
        return new QueueRecord.Fail(job.id(), token, code, text, delay.isEmpty(), due);
    }

    /** Returns whether a failure would end the job now. Its record says so for a salvage, which cannot tell that from a broken log. */
    boolean isLast() {
        return held.get().filter(LedgerJob::isLastAttempt).isPresent();
    }
}
