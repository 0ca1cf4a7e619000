package io.unibus.client.internal.run;

import io.unibus.client.job.ChildJob;
import io.unibus.client.job.ChildOutcome;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobAnswer;
import io.unibus.client.job.JobQuestion;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobSignal;
import io.unibus.client.job.SignalWait;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The host for a job that has only the {@code store} methods. Each of its waits may end the run, so it is sent when the run is idle. Thread-safe. */
final class DeferringHost implements RunHost {
    private final IncomingJob job;
    private final Set<String> due = ConcurrentHashMap.newKeySet();

    DeferringHost(IncomingJob job) {
        this.job = job;
    }

    @Override
    public List<RunEvent> past() {
        return List.of();
    }

    @Override
    public List<String> steps(int from) {
        return List.of();
    }

    @Override
    public void note(List<RunEvent> events) {}

    @Override
    public void save(List<String> withdrawn) {}

    @Override
    public CompletableFuture<Wake> watch(List<String> waits, State state) {
        if (state == State.BUSY) {
            return new CompletableFuture<>();
        }
        List<String> ready = state == State.IDLE ? waits.subList(0, 1) : List.of();
        due.addAll(ready);
        return CompletableFuture.completedFuture(new Wake(ready, false));
    }

    @Override
    public void park(List<String> waits) {
        throw new IllegalStateException("this host never asks a run to park");
    }

    private <T> Optional<Ended<T>> poll(String name, Supplier<T> wait) {
        return due.remove(name) ? Optional.of(new Ended<>(wait.get(), 0)) : Optional.empty();
    }

    @Override
    public Optional<Ended<Boolean>> sleep(String name, Duration duration) {
        return poll(name, () -> {
            job.storeSleep(name, duration);
            return true;
        });
    }

    @Override
    public Optional<Ended<List<ChildJob>>> spawn(String name, Map<String, JobRequest> children) {
        return poll(name, () -> job.storeChildren(children));
    }

    @Override
    public Optional<Ended<List<ChildOutcome>>> join(String name, List<String> children, Optional<Duration> timeout) {
        return poll(name, () -> job.storeJoin(name, children, timeout));
    }

    @Override
    public Optional<Ended<Optional<JobSignal>>> signal(String name, SignalWait wait) {
        return poll(name, () -> job.storeSignalWait(name, wait));
    }

    @Override
    public Optional<Ended<Optional<JobAnswer>>> ask(String name, JobQuestion question, boolean inTurn) {
        return poll(name, () -> job.storeQuestion(name, question));
    }
}
