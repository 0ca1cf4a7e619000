package io.unibus.node.activity;

import io.unibus.node.bus.system.AccountTraffic;
import io.unibus.protocol.JsonWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** Turns readings of a node's counters into samples, and keeps those of the last 15 minutes. Thread-safe. */
final class ActivityWindow {
    static final Duration LENGTH = Duration.ofMinutes(15);
    static final Duration INTERVAL = Duration.ofSeconds(5);

    private final Deque<Sample> samples = new ArrayDeque<>();
    private Reading last;

    /** @param start the time at which all counters were zero, by the monotonic clock */
    ActivityWindow(long start) {
        this.last = new Reading(start, 0, 0, Optional.of(AccountTraffic.NONE));
    }

    /**
     * The counters at one moment of the monotonic clock, which keeps rates right when the host's clock is set.
     *
     * @param bus empty if the nats-server did not answer
     */
    record Reading(long nanos, long requests, long refusals, Optional<AccountTraffic> bus) {}

    /** The growth of the counters in the {@code seconds} that end at {@code nanos}. */
    private record Sample(long nanos, long seconds, long requests, long refusals, Optional<AccountTraffic> bus) {}

    synchronized void add(Reading now) {
        Reading before = last;
        last = now;
        samples.add(new Sample(
                now.nanos(),
                Math.max(1, Math.round((now.nanos() - before.nanos()) / 1e9)),
                now.requests() - before.requests(),
                now.refusals() - before.refusals(),
                now.bus().flatMap(traffic -> before.bus().map(traffic::since))));
        samples.removeIf(sample -> now.nanos() - sample.nanos() >= LENGTH.toNanos());
    }

    private synchronized List<Sample> samples() {
        return List.copyOf(samples);
    }

    /** Writes the samples, oldest first; {@code now} and {@code nanos} are the same moment by both clocks. */
    void writeFields(JsonWriter json, Instant now, long nanos) {
        json.field("interval_seconds", INTERVAL.toSeconds());
        json.field("window_seconds", LENGTH.toSeconds());
        json.field("now", now.truncatedTo(ChronoUnit.MILLIS));
        json.array("samples", samples(), (sample, fields) -> {
            fields.field("time", now.minusNanos(nanos - sample.nanos()).truncatedTo(ChronoUnit.MILLIS));
            fields.field("seconds", sample.seconds());
            fields.field("requests", sample.requests());
            fields.field("refusals", sample.refusals());
            sample.bus().ifPresent(bus -> writeTraffic(bus, fields));
        });
    }

    private static void writeTraffic(AccountTraffic bus, JsonWriter json) {
        json.field("messages_in", bus.messagesIn());
        json.field("messages_out", bus.messagesOut());
        json.field("bytes_in", bus.bytesIn());
        json.field("bytes_out", bus.bytesOut());
        json.field("connections", bus.connections());
    }
}
