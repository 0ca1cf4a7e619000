package io.unibus.client.internal.queue.metrics;

import io.unibus.client.internal.inspect.FailureGroup;
import io.unibus.client.internal.inspect.ServiceLoad;
import io.unibus.client.job.OpenQuestion;
import io.unibus.client.job.QueueStats;
import io.unibus.client.job.QueueStats.ServiceStats;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** The metrics that each member of a queue reads alike. Used once. */
public final class QueueGauges {
    /**
     * The state of a queue at one moment.
     *
     * @param conversations the used share of the space for conversations
     */
    public record Reading(
            QueueStats stats,
            List<ServiceLoad> loads,
            List<FailureGroup> failures,
            List<OpenQuestion> questions,
            double conversations,
            Instant time) {}

    private final MetricsText text;
    private final Reading reading;
    private final QueueStats stats;

    /** The services that have a label of their own. Those with workers come first, since any submitter can invent names. */
    private final Set<String> labelled;

    private QueueGauges(String room, Reading reading) {
        this.text = new MetricsText(room);
        this.reading = reading;
        this.stats = reading.stats();
        this.labelled = reading.loads().stream()
                .sorted(Comparator.comparing(load -> load.slots().orElse(0) == 0))
                .limit(MetricsText.MAX_SERVICES)
                .map(ServiceLoad::service)
                .collect(Collectors.toSet());
    }

    public static String textOf(String room, Reading reading) {
        QueueGauges gauges = new QueueGauges(room, reading);
        gauges.writeCounts();
        gauges.writeWaits();
        gauges.writeSpace();
        gauges.text
                .family(
                        "unibus_queue_stats_time_seconds",
                        "gauge",
                        "When these metrics were read, in seconds since 1970.")
                .sample(reading.time().getEpochSecond());
        return gauges.text.toString();
    }

    private void writeCounts() {
        text.family("unibus_queue_jobs", "gauge", "Jobs that the queue keeps.");
        writeState("waiting", ServiceStats::waiting);
        writeState("delayed", ServiceStats::delayed);
        writeState("running", ServiceStats::running);
        writeState("failed", ServiceStats::failed);
        text.family("unibus_queue_retrying_jobs", "gauge", "Waiting and delayed jobs whose last attempt has failed.");
        write(orZero(merged(reading.failures(), FailureGroup::service, FailureGroup::retrying, Long::sum)));
        text.family("unibus_queue_stuck_jobs", "gauge", "Waiting and delayed jobs whose last replay has diverged.");
        write(ofServices(ServiceStats::stuck, Long::sum));
        text.family("unibus_queue_jobs_ended_total", "counter", "Jobs that have ended.");
        writeState("done", ServiceStats::doneTotal);
        writeState("failed", ServiceStats::failedTotal);
        writeState("cancelled", ServiceStats::cancelledTotal);
    }

    private void writeWaits() {
        text.family(
                "unibus_queue_oldest_waiting_seconds",
                "gauge",
                "Time since the oldest job that waits for a worker was submitted or became due, or 0.");
        write(ofServices(service -> ageOf(service.oldestWaiting()), Math::max));
        text.family("unibus_queue_paused", "gauge", "1 while a service is paused, or else 0.");
        write(ofServices(service -> service.pause().isPresent() ? 1 : 0, Math::max));
        text.family(
                "unibus_queue_slots",
                "gauge",
                "Jobs that the present workers can run at once; missing while that is unknown.");
        List<ServiceLoad> known = reading.loads().stream()
                .filter(load -> load.slots().isPresent())
                .toList();
        write(merged(known, ServiceLoad::service, load -> load.slots().orElseThrow(), Long::sum));
        text.family(
                "unibus_queue_overdue_tick_seconds",
                "gauge",
                "Time since the earliest tick of a schedule that has made no job yet, or 0.");
        write(merged(reading.loads(), ServiceLoad::service, load -> ageOf(load.overdueTick()), Math::max));
        text.family(
                "unibus_queue_oldest_question_seconds",
                "gauge",
                "Time since the oldest open question was asked, or 0.");
        write(orZero(merged(
                reading.questions(), OpenQuestion::service, open -> ageOf(Optional.of(open.asked())), Math::max)));
    }

    private void writeSpace() {
        QueueStats.Retention retention = stats.retention();
        text.family(
                        "unibus_queue_fullness_ratio",
                        "gauge",
                        "Used share of the space for jobs. At 1, new jobs are refused.")
                .sample(stats.fullness());
        text.family(
                        "unibus_queue_conversation_fullness_ratio",
                        "gauge",
                        "Used share of the space for conversations. At 1, new turns fail or drop old ones.")
                .sample(reading.conversations());
        text.family(
                        "unibus_queue_archive_fullness_ratio",
                        "gauge",
                        "Used share of the archive of ended jobs. At 1, the oldest go before their age.")
                .sample(retention.archiveFullness());
        text.family(
                        "unibus_queue_key_fullness_ratio",
                        "gauge",
                        "Share of the memory for keys that must be held. At 1, jobs with a new key are refused.")
                .sample(retention.keyFullness());
        text.family(
                        "unibus_queue_lost_until_time_seconds",
                        "gauge",
                        "Until when ended jobs or their large values were lost early, in seconds since 1970, or 0.")
                .sample(secondsOf(retention.jobsLostUntil()), "what", "jobs")
                .sample(secondsOf(retention.valuesLostUntil()), "what", "values");
        text.family("unibus_queue_upgraded", "gauge", "0 while the queue needs `unibus room upgrade`, or else 1.")
                .sample(stats.upgradeAdvice().isEmpty() ? 1 : 0);
    }

    private void writeState(String state, ToLongFunction<ServiceStats> count) {
        ofServices(count, Long::sum)
                .forEach((service, value) -> text.sample(value, "service", service, "state", state));
    }

    private void write(Map<String, Long> values) {
        values.forEach((service, value) -> text.sample(value, "service", service));
    }

    private Map<String, Long> ofServices(ToLongFunction<ServiceStats> value, BinaryOperator<Long> merge) {
        return merged(stats.services(), ServiceStats::service, value, merge);
    }

    /** Returns one value for each label of a service. */
    private <T> Map<String, Long> merged(
            List<T> items, Function<T, String> service, ToLongFunction<T> value, BinaryOperator<Long> merge) {
        Map<String, Long> values = new TreeMap<>();
        items.forEach(item -> values.merge(labelOf(service.apply(item)), value.applyAsLong(item), merge));
        return values;
    }

    private Map<String, Long> orZero(Map<String, Long> values) {
        stats.services().forEach(service -> values.putIfAbsent(labelOf(service.service()), 0L));
        return values;
    }

    private String labelOf(String service) {
        return labelled.size() < MetricsText.MAX_SERVICES || labelled.contains(service) ? service : MetricsText.OTHER;
    }

    private long ageOf(Optional<Instant> time) {
        Instant now = reading.time();
        return Math.max(0, Duration.between(time.orElse(now), now).toSeconds());
    }

    private static long secondsOf(Optional<Instant> time) {
        return time.orElse(Instant.EPOCH).getEpochSecond();
    }
}
