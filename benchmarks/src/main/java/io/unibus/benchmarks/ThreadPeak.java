package io.unibus.benchmarks;

import java.io.File;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Samples the number of threads of a process, and keeps the highest. The creator closes it. */
final class ThreadPeak implements AutoCloseable {
    private static final long INTERVAL_MILLIS = 100;

    private final AtomicInteger peak = new AtomicInteger();
    private final ScheduledExecutorService sampler =
            Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "thread-peak"));

    private ThreadPeak() {}

    static ThreadPeak start(long pid) {
        ThreadPeak threads = new ThreadPeak();
        var unused = threads.sampler.scheduleWithFixedDelay(
                () -> threads.sample(pid), 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        return threads;
    }

    private void sample(long pid) {
        String[] tasks = new File("/proc/" + pid + "/task").list();
        if (tasks != null) {
            peak.accumulateAndGet(tasks.length, Math::max);
        }
    }

    int count() {
        return peak.get();
    }

    @Override
    public void close() {
        sampler.shutdownNow();
    }
}
