package io.unibus.client;

import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.runtime.RetryCauses;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** One run of a client in simulated time: it can be paused or killed, its handlers can be busy, and its clock wrong. */
public final class SimulatedProcess implements ClientRuntime {
    private static final Duration LONGEST_WAIT_FOR_THREAD = Duration.ofMillis(2);

    private final SimulatedTime time;
    private final RetryCauses retries = new RetryCauses();
    private final List<Runnable> held = new ArrayList<>();
    private final Runnable onFatal;
    private Duration clockError = Duration.ZERO;
    private long busyUntil;
    private long sleptNanos;
    private long pausedAt;
    private long pausedNanos;
    private boolean isPaused;
    private boolean hasEnded;

    /** @param onFatal called when the client ends itself after a fault */
    public SimulatedProcess(SimulatedTime time, Runnable onFatal) {
        this.time = time;
        this.onFatal = onFatal;
    }

    public void pause() {
        pausedAt = isPaused ? pausedAt : time.nanos();
        isPaused = true;
    }

    public void resume() {
        pausedNanos += isPaused ? time.nanos() - pausedAt : 0;
        isPaused = false;
        held.forEach(task -> schedule(Duration.ZERO, task));
        held.clear();
    }

    /** Returns the time of a monotonic clock that stands still during pauses. Call it while the process runs. */
    public long runningNanos() {
        return time.nanos() - pausedNanos;
    }

    /** Lets time pass as on a host that sleeps, whose monotonic clock stands still. */
    public void sleep(Duration duration) {
        pause();
        time.pass(duration);
        sleptNanos += duration.toNanos();
        resume();
    }

    public boolean isRunning() {
        return !isPaused && !hasEnded;
    }

    /** Occupies the threads of handlers for some time. */
    public void keepBusy(Duration duration) {
        busyUntil = time.nanos() + duration.toNanos();
    }

    public void setClockError(Duration error) {
        clockError = error;
    }

    /** Runs a task now, or when the pause has ended. */
    void run(Runnable task) {
        if (isPaused) {
            held.add(task);
        } else if (!hasEnded) {
            task.run();
        }
    }

    @Override
    public Instant instant() {
        return time.instant().plus(clockError);
    }

    @Override
    public long nanoTime() {
        return time.nanos() - sleptNanos;
    }

    @Override
    public RetryCauses retries() {
        return retries;
    }

    @Override
    public double jitter() {
        return time.random().nextDouble();
    }

    @Override
    public Executor executor(Work work) {
        return task -> {
            long busy = work == Work.HANDLERS ? Math.max(0, busyUntil - time.nanos()) : 0;
            schedule(
                    time.upTo(LONGEST_WAIT_FOR_THREAD).plusNanos(busy),
                    work == Work.CALLS ? () -> time.runApart(task, this::isRunning) : task);
        };
    }

    @Override
    public void runApart(Runnable task) {
        onFatal.run();
        schedule(Duration.ZERO, task);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        time.after(delay, () -> run(task));
    }

    @Override
    public boolean await(BooleanSupplier condition, Duration limit) {
        return time.passUntil(condition, limit);
    }

    @Override
    public void signal() {}

    @Override
    public void shutDown(Duration limit) {
        hasEnded = true;
    }
}
