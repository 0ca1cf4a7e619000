package io.unibus.streams.keeper;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/** Creates the chore runners of a node's keepers, and tells when each last succeeded. Thread-safe. */
public final class KeeperServices {
    public static final Duration DEFAULT_PERIOD = Duration.ofSeconds(5);

    private final Duration period;
    private final LongSupplier nanoTime;
    private final Map<String, ChoreRunner> services = new ConcurrentHashMap<>();

    /** @param period the longest pause between two passes of a keeper */
    public KeeperServices(Duration period, LongSupplier nanoTime) {
        this.period = period;
        this.nanoTime = nanoTime;
    }

    public LongSupplier nanoTime() {
        return nanoTime;
    }

    /** Returns a service without a thread so far. Its name appears in those of its threads, and as the label of a metric. */
    public ChoreRunner create(String name, Logger log) {
        ChoreRunner service = new ChoreRunner(name, log, period, nanoTime);
        services.put(name, service);
        return service;
    }

    /** Returns the time since the last success of each keeper that has started, by its name. */
    public Map<String, Duration> sinceSuccess() {
        Map<String, Duration> ages = new TreeMap<>();
        services.forEach((name, service) -> service.sinceSuccess().ifPresent(age -> ages.put(name, age)));
        return ages;
    }
}
