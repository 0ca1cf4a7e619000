package io.unibus.client.internal.queue.worker;

import io.unibus.client.CallException;
import io.unibus.client.ClientClosedException;
import io.unibus.client.ProblemException;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerSignal;
import io.unibus.client.internal.queue.ledger.RecordRef;
import io.unibus.client.internal.queue.log.FrameCache;
import io.unibus.client.internal.queue.log.LiveLedger;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.run.JobLabel;
import io.unibus.client.internal.run.RunThreads;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.job.JobFailureException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The blocking of one handler. Each wait lasts through an outage, and throws once the attempt has ended. Thread-safe. */
final class AttemptWaits implements RunThreads {
    private final QueueLog log;
    private final QueueAttempt attempt;

    AttemptWaits(QueueLog log, QueueAttempt attempt) {
        this.log = log;
        this.attempt = attempt;
    }

    /** Delays the answer that a record is gone until the ledger can tell whether its job has ended meanwhile. */
    static <T> CompletableFuture<Optional<T>> catchUpIfMissing(QueueLog log, CompletableFuture<Optional<T>> read) {
        CompletableFuture<Optional<T>> answer = read.thenCompose(
                found -> found.isPresent() ? read : log.reader().catchUp().thenApply(done -> found));
        var unused = answer.whenComplete((found, failure) -> read.cancel(false));
        return answer;
    }

    static CallException missing(String what) {
        return new CallException(
                QueueAttempt.CONTENT_MISSING, "the node does not show " + what + ": check the node, and retry the job");
    }

    /** Reads the job in the ledger. While that begins anew it waits, since an older state would have a step run twice. */
    <T> T query(Function<LedgerJob, T> query) {
        LiveLedger live = log.live();
        while (true) {
            synchronized (live) {
                requireUndecided();
                if (live.isCurrent()) {
                    return query.apply(attempt.heldOrCancel()
                            .orElseThrow(() -> attempt.run.cancellation().orElseThrow()));
                }
            }
            block(() -> log.host()
                    .runtime()
                    .await(() -> live.isCurrent() || attempt.decided().isDone(), BoundedWaits.TIMEOUT));
        }
    }

    /** Returns whether the job has a step whose value is a file. */
    boolean isFile(String step) {
        return query(job -> job.step(step).flatMap(RecordRef::file).isPresent());
    }

    /** Starts reading a record that the job pins. */
    CompletableFuture<Optional<FrameCache.SignedRecord>> read(RecordRef record) {
        return catchUpIfMissing(log, log.records().readReplayed(attempt.job, record));
    }

    /** Returns a signal only as its sender has signed it for this job. */
    FrameCache.SignedRecord fetch(LedgerSignal signal) {
        return await(read(signal.record()))
                .filter(signed -> QueueLog.isSignal(attempt.job, signal, signed))
                .orElseThrow(() -> notShown("a signal"));
    }

    /** Returns the error for a record that is not shown. It throws another if the job was lost, whose records may then be gone. */
    CallException notShown(String what) {
        return query(job -> missing(what + " of job " + job.id()));
    }

    /** Returns the time in milliseconds since 1970. */
    long now() {
        if (!log.host().knowsTime()) { // the host may have slept, which the next answer of a node tells
            await(log.reader().catchUp());
        }
        return log.host().runtime().millis();
    }

    /** Fails the job unless the queue has flows. */
    void requireFlows(String what) {
        requireUpgrade(() -> log.host().requireFlows(what));
    }

    /** Runs a check, and fails the job if that needs an upgrade of the queue. */
    void requireUpgrade(Runnable check) {
        try {
            check.run();
        } catch (ProblemException e) {
            throw e.hasCode("queue-not-upgraded")
                    ? JobFailureException.permanent(e.code(), e.detail() + " Then retry the job.")
                    : e;
        }
    }

    void pause(Duration time) {
        block(() -> log.host().runtime().await(attempt.decided(), time));
    }

    /** Waits for as long as the attempt lasts. */
    <T> T await(CompletableFuture<T> event) {
        try {
            if (event.isDone()) {
                requireUndecided();
            } else {
                await(event, BoundedWaits.FOR_EVER);
            }
            return BoundedWaits.valueOf(event);
        } finally {
            event.cancel(false);
        }
    }

    @Override
    public boolean await(CompletableFuture<?> event, Duration limit) {
        block(() -> log.host().runtime().await(CompletableFuture.anyOf(event, attempt.decided()), limit));
        return event.isDone();
    }

    @Override
    public long nanoTime() {
        return log.host().runtime().nanoTime();
    }

    @Override
    public Duration turn() {
        return Duration.ofMillis(20);
    }

    @Override
    public void start(Runnable task) {
        log.host().runtime().executor(ClientRuntime.Work.CALLS).execute(task);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        log.host().runtime().schedule(delay, () -> start(task));
    }

    /** Runs a wait, and reports the end of the attempt in place of the interrupt that it causes. */
    private void block(Runnable wait) {
        try {
            wait.run();
        } catch (ClientClosedException e) {
            requireUndecided();
            throw e;
        }
        requireUndecided();
    }

    private void requireUndecided() {
        Optional<CallException> reason = attempt.run.cancellation();
        if (reason.isPresent() || attempt.decided().isDone()) {
            throw reason.orElseGet(() -> new CallException(CallException.ENDED, "the handler of the job has returned"));
        }
    }

    JobLabel label() {
        return attempt.label;
    }
}
