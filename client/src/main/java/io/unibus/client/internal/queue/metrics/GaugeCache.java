package io.unibus.client.internal.queue.metrics;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.ClientException;
import io.unibus.client.internal.runtime.ClientLog;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The latest reading of a queue's gauges. A reading visits each job with the ledger's monitor, and so holds up the worker. Scrapes
 * therefore share it, and the longer the backlog, the longer they do. Thread-safe.
 */
final class GaugeCache {
    /** Many times what a reading takes for a job. The longest backlog is then read every two minutes. */
    private static final long REUSE_NANOS_PER_JOB = 100_000;

    /** The age up to which a reading stands in for a late one, since a gap would start the waits of all alerts anew. */
    private static final long MAX_AGE = Duration.ofMinutes(3).toNanos();

    /** @param jobs the number of jobs that were visited */
    record Gauges(String text, int jobs) {}

    private final Supplier<Gauges> source;
    private final Executor executor;
    private final LongSupplier nanoTime;

    @GuardedBy("this")
    private CompletableFuture<?> reading = CompletableFuture.completedFuture(true);

    @GuardedBy("this")
    private Gauges latest = new Gauges("", 0);

    @GuardedBy("this")
    private long readAt;

    /** @param source may wait for a node */
    GaugeCache(Supplier<Gauges> source, Executor executor, LongSupplier nanoTime) {
        this.source = source;
        this.executor = executor;
        this.nanoTime = nanoTime;
        this.readAt = nanoTime.getAsLong();
    }

    /** Begins a reading if one is due, and returns the event that none is under way. */
    synchronized CompletableFuture<?> refresh() {
        if (reading.isDone() && nanoTime.getAsLong() - readAt >= latest.jobs() * REUSE_NANOS_PER_JOB) {
            reading = CompletableFuture.runAsync(this::read, executor);
        }
        return reading;
    }

    private void read() {
        try {
            keep(source.get());
        } catch (ClientException e) { // the client itself reports an outage, or its end
            ClientLog.debug("the metrics of a queue cannot be read: {0}", e.getMessage());
        } catch (RuntimeException e) {
            ClientLog.warn("the metrics of a queue cannot be read", e);
        }
    }

    private synchronized void keep(Gauges gauges) {
        latest = gauges;
        readAt = nanoTime.getAsLong();
    }

    /** Returns the latest gauges, or none if they are so old that they would mislead. */
    synchronized String text() {
        return nanoTime.getAsLong() - readAt <= MAX_AGE ? latest.text() : "";
    }
}
