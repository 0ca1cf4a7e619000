package io.unibus.client.internal.queue.metrics;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.CallException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Counts the attempts of this client in one queue, and measures their times. Its memory is bounded. Thread-safe. */
public final class AttemptMeter {
    /** The most error codes of a service that have a label of their own, since a handler may put an id into its code. */
    static final int MAX_CODES = 20;

    /** The ways in which a run of a handler ends. */
    public enum Outcome {
        DONE,
        /** It has failed, and its job gets another attempt. */
        RETRIED,
        /** It has failed, and so has its job. */
        FAILED,
        /** Its job sleeps or waits, and goes on in a later run. */
        PARKED,
        /** Its job was cancelled, handed back or lost. */
        INTERRUPTED,
        /** It has run the undos of its job. */
        UNDONE
    }

    private record Ending(Outcome outcome, String code) {}

    private static final class ServiceCounts {
        final Map<Ending, Long> endings = new LinkedHashMap<>();
        final Set<String> codes = new HashSet<>(List.of(CallException.FAILED));
        final TimeHistogram waits = new TimeHistogram();
        final TimeHistogram runs = new TimeHistogram();

        ServiceCounts() {
            endings.put(new Ending(Outcome.DONE, ""), 0L);
            endings.put(new Ending(Outcome.RETRIED, CallException.FAILED), 0L);
            endings.put(new Ending(Outcome.FAILED, CallException.FAILED), 0L);
        }

        String labelOf(String code) {
            return code.isEmpty() || codes.contains(code) || (codes.size() < MAX_CODES && codes.add(code))
                    ? code
                    : MetricsText.OTHER;
        }
    }

    @GuardedBy("this")
    private final Map<String, ServiceCounts> services = new LinkedHashMap<>();

    /** Begins the series of a service at 0, since Prometheus sees no increase in the first value of a series. */
    public synchronized void offered(String service) {
        countsOf(service);
    }

    /** Notes for how long a job was due before it started. */
    public synchronized void waited(String service, long millis) {
        countsOf(service).waits.add(Math.max(0, millis) / 1e3);
    }

    /**
     * Notes the end of a run.
     *
     * @param code empty unless it has failed
     */
    public synchronized void ended(String service, Outcome outcome, String code, long nanos) {
        ServiceCounts counts = countsOf(service);
        counts.endings.merge(new Ending(outcome, counts.labelOf(code)), 1L, Long::sum);
        counts.runs.add(nanos / 1e9);
    }

    @GuardedBy("this")
    private ServiceCounts countsOf(String service) {
        boolean hasLabel = services.size() < MetricsText.MAX_SERVICES || services.containsKey(service);
        return services.computeIfAbsent(hasLabel ? service : MetricsText.OTHER, first -> new ServiceCounts());
    }

    synchronized String textFor(String room) {
        MetricsText text = new MetricsText(room);
        text.family("unibus_worker_attempts_total", "counter", "Runs of this worker's handlers that have ended.");
        services.forEach((service, counts) -> counts.endings.forEach((ending, count) -> text.sample(
                count,
                "service",
                service,
                "outcome",
                ending.outcome().name().toLowerCase(Locale.ROOT),
                "code",
                ending.code())));
        text.family("unibus_worker_wait_seconds", "histogram", "Time for which a job was due before it started here.");
        services.forEach((service, counts) -> counts.waits.writeTo(text, service));
        text.family("unibus_worker_run_seconds", "histogram", "Time from the start of a run to its end.");
        services.forEach((service, counts) -> counts.runs.writeTo(text, service));
        return text.toString();
    }
}
