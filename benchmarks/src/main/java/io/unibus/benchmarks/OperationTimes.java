package io.unibus.benchmarks;

import java.util.ArrayList;
import java.util.List;

/** The durations of repeated runs of one operation. */
final class OperationTimes {
    private final List<Double> millis = new ArrayList<>();

    /** Runs an operation and records its duration. */
    void time(Operation operation) throws Exception {
        if (Thread.interrupted()) {
            throw new InterruptedException(); // reading from a socket does not notice
        }
        long begin = System.nanoTime();
        operation.run();
        millis.add((System.nanoTime() - begin) / 1e6);
    }

    /** Discards the recorded durations, for use after a warm-up. */
    void clear() {
        millis.clear();
    }

    /** Returns the median in milliseconds. */
    double p50() {
        return Stats.of(millis).median();
    }

    /** The operation that is timed. */
    interface Operation {
        void run() throws Exception;
    }
}
