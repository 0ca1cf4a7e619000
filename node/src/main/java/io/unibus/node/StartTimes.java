package io.unibus.node;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Measures how long the parts of a start take, for the log. Parts may overlap. Thread-safe. */
final class StartTimes {
    private final LongSupplier nanoTime;
    private final long begin;
    private final Map<String, Duration> parts = new ConcurrentSkipListMap<>();
    private volatile Duration beforeBegin = Duration.ZERO;

    /** Starts the measurement. */
    StartTimes(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.begin = nanoTime.getAsLong();
    }

    <T> T measure(String part, Supplier<T> work) {
        long start = nanoTime.getAsLong();
        T result = work.get();
        parts.put(part, since(start));
        return result;
    }

    void measure(String part, Runnable work) {
        long start = nanoTime.getAsLong();
        work.run();
        parts.put(part, since(start));
    }

    /** Adds the time before the measurement, in which the JVM started and the configuration was read. Takes 20 ms. */
    void addJvmStart() {
        beforeBegin = Duration.ofMillis(ManagementFactory.getRuntimeMXBean().getUptime())
                .minus(since(begin));
        parts.put("java", beforeBegin);
    }

    /** Returns the time since the start of the JVM. */
    Duration total() {
        return beforeBegin.plus(since(begin));
    }

    private Duration since(long start) {
        return Duration.ofNanos(nanoTime.getAsLong() - start);
    }

    /** Returns a line such as {@code start took 532 ms: http 31, java 215, nats-server 230, routes 60, store 104}. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("start took " + total().toMillis() + " ms");
        String separator = ": ";
        for (Map.Entry<String, Duration> part : parts.entrySet()) {
            text.append(separator)
                    .append(part.getKey())
                    .append(' ')
                    .append(part.getValue().toMillis());
            separator = ", ";
        }
        return text.toString();
    }
}
