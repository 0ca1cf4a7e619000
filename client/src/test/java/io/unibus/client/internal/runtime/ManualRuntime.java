package io.unibus.client.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;

/** A runtime without threads: its tasks run, and its time passes, when the test says so or somebody waits. */
public final class ManualRuntime implements ClientRuntime {
    private static final Instant BEGIN = Instant.parse("2026-01-01T00:00:00Z");

    /** The monotonic clock overflows in the first second. */
    private static final long FIRST_NANOS = Long.MAX_VALUE - 1_000_000;

    private static final int MAX_TASKS = 100_000;

    private record Timer(long at, long order, Runnable task) {}

    private final Queue<Runnable> ready = new ArrayDeque<>();
    private final RetryCauses retries = new RetryCauses();
    private final Queue<Timer> timers =
            new PriorityQueue<>(Comparator.comparingLong(Timer::at).thenComparingLong(Timer::order));
    private long elapsed;
    private long scheduled;
    private Duration clockError = Duration.ZERO;
    private boolean isShutDown;

    /** True if the executors throw, as that of a program can. */
    public boolean rejects;

    /** Runs tasks until none is ready. No time passes. */
    public void runReady() {
        await(() -> false, Duration.ZERO);
    }

    /** Lets time pass, and runs what becomes due. */
    public void pass(Duration time) {
        await(() -> false, time);
    }

    /** Sets the clock of the day forward or back, and not the monotonic one. */
    public void shiftClock(Duration by) {
        clockError = clockError.plus(by);
    }

    public Duration elapsed() {
        return Duration.ofNanos(elapsed);
    }

    @Override
    public Instant instant() {
        return BEGIN.plusNanos(elapsed).plus(clockError);
    }

    @Override
    public long nanoTime() {
        return FIRST_NANOS + elapsed;
    }

    /** {@inheritDoc} It is the middle, which leaves a delay as it is. */
    @Override
    public RetryCauses retries() {
        return retries;
    }

    @Override
    public double jitter() {
        return 0.5;
    }

    @Override
    public Executor executor(Work work) {
        return task -> {
            if (rejects) {
                throw new RejectedExecutionException("rejected");
            }
            if (!isShutDown) {
                ready.add(task);
            }
        };
    }

    @Override
    public void runApart(Runnable task) {
        task.run();
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        if (!isShutDown) {
            timers.add(new Timer(elapsed + delay.toNanos(), scheduled++, task));
        }
    }

    @Override
    public boolean await(BooleanSupplier condition, Duration limit) {
        long deadline = elapsed + limit.toNanos();
        for (int tasks = 0; !condition.getAsBoolean(); tasks++) {
            assertThat(tasks).as("tasks that do not come to rest").isLessThan(MAX_TASKS);
            if (!ready.isEmpty()) {
                ready.remove().run();
            } else if (!timers.isEmpty() && timers.element().at() <= deadline) {
                elapsed = Math.max(elapsed, timers.element().at());
                timers.remove().task().run();
            } else {
                elapsed = Math.max(elapsed, deadline);
                return false;
            }
        }
        return true;
    }

    @Override
    public void signal() {}

    /** {@inheritDoc} Like a pool of threads, it finishes the tasks that it has, and takes no others. */
    @Override
    public void shutDown(Duration limit) {
        isShutDown = true;
        timers.clear();
        runReady();
    }
}
