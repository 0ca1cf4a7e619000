package io.unibus.testing;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.CallException;
import io.unibus.client.job.IfBusy;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobResult;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** One job of a {@link FakeQueue}, from its submission to its end. Thread-safe; no lock is held while a handler runs. */
final class FakeEntry {
    private final JobRequest request;
    private final FakeJob job;
    private final Instant submitted = Instant.now();

    /** A job takes over that of the one it replaces, before anybody else sees it. */
    private volatile CompletableFuture<JobResult> outcome = new CompletableFuture<>();

    @GuardedBy("this")
    private JobPhase phase = JobPhase.WAITING;

    @GuardedBy("this")
    private int attempts;

    @GuardedBy("this")
    private int maxAttempts;

    @GuardedBy("this")
    private int signals;

    @GuardedBy("this")
    private boolean isCancelled;

    @GuardedBy("this")
    private Optional<String> error = Optional.empty();

    @GuardedBy("this")
    private Optional<Exception> unreportedFailure = Optional.empty();

    @GuardedBy("this")
    private Optional<FakeEntry> successor = Optional.empty();

    /** Reads the content at once, as a submission does. */
    FakeEntry(JobRequest given) {
        try (InputStream content = given.content().stream()) {
            request = given.content(JobContent.of(given.content().type(), content.readAllBytes()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        job = FakeJob.of(request);
        maxAttempts = request.attempts();
    }

    JobRequest request() {
        return request;
    }

    FakeJob job() {
        return job;
    }

    synchronized JobPhase phase() {
        return phase;
    }

    synchronized boolean isOpen() {
        return phase == JobPhase.WAITING || phase == JobPhase.RUNNING;
    }

    /** Returns a number that grows with each event after which another job may be able to go on. */
    synchronized long changes() {
        return 1L + signals + (isCancelled ? 1 : 0) + (isOpen() ? 0 : 1);
    }

    CompletableFuture<JobResult> result() {
        return outcome.copy();
    }

    /** Returns the error that has failed the job, but only once. */
    synchronized Optional<Exception> takeFailure() {
        Optional<Exception> failure = unreportedFailure;
        unreportedFailure = Optional.empty();
        return failure;
    }

    synchronized JobInfo info() {
        JobInfo.State state = switch (phase) {
            case WAITING, DELAYED -> JobInfo.State.WAITING;
            case RUNNING -> JobInfo.State.RUNNING;
            case DONE -> JobInfo.State.DONE;
            case FAILED, CANCELLED -> JobInfo.State.FAILED;
        };
        return new JobInfo(
                job.id(),
                request.service(),
                request.key(),
                state,
                attempts,
                maxAttempts,
                submitted,
                job.submitter(),
                job.submitterName(),
                Optional.empty(),
                Optional.empty(),
                error);
    }

    synchronized void noteSignal() {
        signals++;
    }

    /** Lets a later job replace this one, if this has that option too and has neither started nor got a signal. */
    synchronized void offerPlaceTo(FakeEntry later) {
        if (phase == JobPhase.WAITING && attempts == 0 && signals == 0 && request.ifBusy() == IfBusy.REPLACE) {
            phase = JobPhase.CANCELLED;
            error = Optional.of("replaced");
            successor = Optional.of(later);
            later.outcome = outcome;
        }
    }

    /** Returns the job whose result counts for this one. */
    FakeEntry latest() {
        FakeEntry last = this;
        for (Optional<FakeEntry> next = successor(); next.isPresent(); next = last.successor()) {
            last = next.get();
        }
        return last;
    }

    private synchronized Optional<FakeEntry> successor() {
        return successor;
    }

    /** Ends a job that has not started. Any other ends in its next run, which has its undos. */
    boolean cancel() {
        boolean hasStarted;
        synchronized (this) {
            if (!isOpen() || isCancelled) {
                return isOpen();
            }
            isCancelled = true;
            hasStarted = attempts > 0;
            phase = hasStarted ? phase : JobPhase.CANCELLED;
        }
        if (hasStarted) {
            job.cancel();
        } else {
            fail(new CallException(CallException.CANCELLED, "the job was cancelled"));
        }
        return true;
    }

    /** Runs the attempts that the job has left, unless it has ended or runs already. */
    void run(Map<String, JobHandler> handlers, int most) {
        if (!begin(most)) {
            return;
        }
        try {
            int attempt = info().attempts();
            while (!tryOnce(handlers, attempt, attempt >= most)) {
                attempt = nextAttempt();
            }
        } finally {
            release();
        }
    }

    private synchronized boolean begin(int most) {
        if (phase != JobPhase.WAITING) {
            return false;
        }
        phase = JobPhase.RUNNING;
        attempts = Math.max(attempts, 1);
        maxAttempts = most;
        return true;
    }

    private synchronized int nextAttempt() {
        return ++attempts;
    }

    private synchronized void release() {
        phase = phase == JobPhase.RUNNING ? JobPhase.WAITING : phase;
    }

    /** Returns false if another attempt is due. */
    private boolean tryOnce(Map<String, JobHandler> handlers, int attempt, boolean isLast) {
        try {
            job.runInQueue(handlers, attempt, isLast).ifPresent(this::succeed);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            if (!isLast && !job.hasFailed() && !isCancelled()) {
                return false;
            }
            fail(e);
        }
        return true;
    }

    private synchronized boolean isCancelled() {
        return isCancelled;
    }

    private void succeed(JobResult result) {
        synchronized (this) {
            phase = JobPhase.DONE;
        }
        outcome.complete(result);
    }

    private void fail(Exception thrown) {
        boolean isCancel =
                thrown instanceof CallException call && call.code().equals(CallException.CANCELLED) && isCancelled();
        String code = isCancel ? CallException.CANCELLED : FakeChildren.codeOf(thrown);
        synchronized (this) {
            phase = isCancel ? JobPhase.CANCELLED : JobPhase.FAILED;
            error = Optional.of(code);
            unreportedFailure = isCancel ? Optional.empty() : Optional.of(thrown);
        }
        CallException failure = new CallException(code, String.valueOf(thrown.getMessage()));
        failure.initCause(thrown);
        outcome.completeExceptionally(failure);
    }
}
