package io.unibus.client.internal.run;

import io.unibus.client.job.ChildJob;
import io.unibus.client.job.ChildOutcome;
import io.unibus.client.job.JobAnswer;
import io.unibus.client.job.JobFailureException;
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
import java.util.function.Supplier;

/** The host of a replay that only looks for undos. It stores nothing, and each wait that had no outcome stays pending. Thread-safe. */
final class UndoReplayHost implements RunHost {
    private final RunHost host;

    private volatile UndoPast past = UndoPast.of(List.of());
    private volatile Set<String> ended = Set.of();
    private volatile boolean hasOperations;

    private volatile boolean isSearching = true;

    /** The thread that runs the undos. */
    private volatile Optional<Thread> undoer = Optional.empty();

    UndoReplayHost(RunHost host) {
        this.host = host;
    }

    void load() {
        past = UndoPast.of(host.past());
        ended = past.ended();
    }

    List<RunEvent> eventsOfUndos() {
        return past.ofUndos();
    }

    boolean hasOperations() {
        return hasOperations;
    }

    /** Ends the search, and returns false if another thread has done so. */
    synchronized boolean claimUndos() {
        if (!isSearching) {
            return false;
        }
        isSearching = false;
        undoer = Optional.of(Thread.currentThread());
        host.setHeld(false);
        return true;
    }

    boolean isSearching() {
        return isSearching;
    }

    void endUndos() {
        undoer = Optional.empty();
    }

    @Override
    public void checkBeginning(String name) {
        hasOperations = true;
        if (undoer.filter(Thread.currentThread()::equals).isPresent()) {
            throw JobFailureException.permanent(
                    RunUndos.INVALID,
                    "'" + name + "' begins inside an undo, which can use no steps, children or waits");
        }
    }

    @Override
    public List<RunEvent> past() {
        return past.forward();
    }

    @Override
    public List<String> steps(int from) {
        return host.steps(from);
    }

    @Override
    public void note(List<RunEvent> events) {}

    @Override
    public void save(List<String> withdrawn) {}

    @Override
    public CompletableFuture<Wake> watch(List<String> waits, State state) {
        CompletableFuture<Wake> wake = new CompletableFuture<>();
        if (state == State.RESUMING) {
            wake.complete(new Wake(List.of(), false));
        } else if (state == State.IDLE) {
            threads().schedule(past.patience(), () -> wake.complete(Wake.PARK));
        }
        return wake;
    }

    @Override
    public void park(List<String> waits) {}

    @Override
    public void restart() {}

    @Override
    public void stick(String reason) {}

    private <T> Optional<Ended<T>> repeat(String name, Supplier<Optional<Ended<T>>> poll) {
        return isSearching() && ended.contains(name) ? poll.get() : Optional.empty();
    }

    @Override
    public Optional<Ended<Boolean>> sleep(String name, Duration duration) {
        return repeat(name, () -> host.sleep(name, duration));
    }

    @Override
    public long millis() {
        return host.millis();
    }

    @Override
    public Optional<Ended<Boolean>> pause(String name, long untilMillis) {
        return Optional.empty();
    }

    @Override
    public Optional<Ended<List<ChildJob>>> spawn(String name, Map<String, JobRequest> children) {
        return repeat(name, () -> host.spawn(name, children));
    }

    @Override
    public Optional<Ended<List<ChildOutcome>>> join(String name, List<String> children, Optional<Duration> timeout) {
        return repeat(name, () -> host.join(name, children, timeout));
    }

    @Override
    public Optional<Ended<Optional<JobSignal>>> signal(String name, SignalWait wait) {
        return repeat(name, () -> host.signal(name, wait));
    }

    @Override
    public Optional<Ended<Optional<JobAnswer>>> ask(String name, JobQuestion question, boolean inTurn) {
        return repeat(name, () -> host.ask(name, question, inTurn));
    }

    @Override
    public void setHeld(boolean isHeld) {
        host.setHeld(isHeld && isSearching());
    }

    @Override
    public void abandon(RuntimeException error) {
        host.abandon(error);
    }

    @Override
    public RunThreads threads() {
        return host.threads();
    }
}
