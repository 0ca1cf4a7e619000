package io.unibus.testing;

import io.unibus.client.CallException;
import io.unibus.client.ProblemException;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobResult;
import io.unibus.client.job.JobSignal;
import io.unibus.client.job.LiveOutput;
import io.unibus.client.job.OpenQuestion;
import io.unibus.client.job.SignalOutcome;
import io.unibus.protocol.frame.MessageType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** The submitter's view of a job of a {@link FakeQueue}. Thread-safe. */
record FakeHandle(FakeEntry entry, boolean isDuplicate, FakeBacklog backlog) implements JobHandle {
    @Override
    public String id() {
        return entry.job().id();
    }

    @Override
    public JobInfo info() {
        return entry.info();
    }

    /** Runs the open jobs if this is one of them, since nobody else would. */
    @Override
    public JobResult await(Duration limit) {
        FakeEntry last = entry.latest();
        if (last.isOpen()) {
            backlog.runOpen();
            last = entry.latest();
        }
        if (last.isOpen()) {
            throw new CallException(
                    CallException.DEADLINE,
                    "the job of " + last.request().service()
                            + " is still open in the fake queue: give its service a handler"
                            + " with work, and give it and the earlier jobs of its group what they wait for");
        }
        last.takeFailure(); // it is thrown here, and so not by the next drain
        try {
            return last.result().join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof CallException failure ? failure : e;
        }
    }

    @Override
    public CompletableFuture<JobResult> result() {
        return entry.result();
    }

    @Override
    public Optional<JobRequest> request() {
        return Optional.of(entry.request());
    }

    @Override
    public boolean cancel() {
        return entry.cancel();
    }

    @Override
    public SignalOutcome signal(String name, MessageType type, byte[] bytes) {
        if (!entry.isOpen()) {
            throw new ProblemException(409, "job-ended", "The job has ended, so it takes no signal.");
        }
        FakeJob job = entry.job();
        job.signal(new JobSignal(name, job.submitter(), job.submitterName(), JobContent.of(type, bytes)));
        entry.noteSignal();
        return SignalOutcome.PENDING;
    }

    @Override
    public JobDetails details() {
        throw FakeLimits.unsupported("details");
    }

    @Override
    public boolean forceCancel() {
        throw FakeLimits.unsupported("forceCancel");
    }

    @Override
    public boolean runNow() {
        throw FakeLimits.unsupported("runNow");
    }

    @Override
    public boolean acceptNewPath() {
        throw FakeLimits.unsupported("acceptNewPath");
    }

    @Override
    public boolean retry() {
        throw FakeLimits.unsupported("retry");
    }

    @Override
    public boolean forget() {
        throw FakeLimits.unsupported("forget");
    }

    @Override
    public LiveOutput output() {
        throw FakeLimits.unsupported("output");
    }

    @Override
    public List<OpenQuestion> questions() {
        throw FakeLimits.unsupported("questions");
    }

    @Override
    public Optional<OpenQuestion> question() {
        throw FakeLimits.unsupported("question");
    }

    @Override
    public boolean answer(String text, Optional<String> comment, Optional<String> question) {
        throw FakeLimits.unsupported("answer");
    }

    @Override
    public void askAgain(Optional<String> question) {
        throw FakeLimits.unsupported("askAgain");
    }

    @Override
    public Optional<JobContent> stepValue(String name) {
        throw FakeLimits.unsupported("stepValue");
    }
}
