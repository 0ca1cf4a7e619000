package io.unibus.client.internal.queue.metrics;

import java.util.List;

/** Counts durations in fixed buckets, from a quick handler to a backlog of a day. Guarded by its owner. */
final class TimeHistogram {
    private static final List<String> LABELS = List.of(
            "0.005", "0.025", "0.1", "0.25", "0.5", "1", "2.5", "5", "10", "30", "60", "300", "900", "3600", "14400",
            "86400");
    private static final double[] BOUNDS =
            LABELS.stream().mapToDouble(Double::parseDouble).toArray();

    private final long[] counts = new long[BOUNDS.length + 1];
    private double sum;

    void add(double seconds) {
        int bucket = 0;
        while (bucket < BOUNDS.length && seconds > BOUNDS[bucket]) {
            bucket++;
        }
        counts[bucket]++;
        sum += seconds;
    }

    void writeTo(MetricsText text, String service) {
        long total = 0;
        for (int i = 0; i < counts.length; i++) {
            total += counts[i];
            text.part("_bucket", total, "service", service, "le", i < BOUNDS.length ? LABELS.get(i) : "+Inf");
        }
        text.part("_sum", sum, "service", service).part("_count", total, "service", service);
    }
}
