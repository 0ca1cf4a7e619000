package io.unibus.cli.job.stats;

import io.unibus.client.internal.inspect.ServiceLoad;
import io.unibus.client.job.OpenQuestion;
import io.unibus.client.job.QueueStats;
import io.unibus.client.job.QueueStats.ServiceStats;
import io.unibus.protocol.Subject;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** Prints the counts of a queue in the text format of Prometheus. Subjects and services have no characters that need an escape. */
public final class QueueMetrics {
    private static final String JOBS = "unibus_queue_jobs";
    private static final String STUCK = "unibus_queue_stuck_jobs";
    private static final String ENDED = "unibus_queue_jobs_ended_total";
    private static final String OLDEST = "unibus_queue_oldest_waiting_seconds";
    private static final String FULLNESS = "unibus_queue_fullness_ratio";
    private static final String CONVERSATIONS = "unibus_queue_conversation_fullness_ratio";
    private static final String ARCHIVE = "unibus_queue_archive_fullness_ratio";
    private static final String KEYS = "unibus_queue_key_fullness_ratio";
    private static final String LOST = "unibus_queue_lost_until_time_seconds";
    private static final String UPGRADED = "unibus_queue_upgraded";
    private static final String PAUSED = "unibus_queue_paused";
    private static final String SLOTS = "unibus_queue_slots";
    private static final String OVERDUE = "unibus_queue_overdue_tick_seconds";
    private static final String QUESTION = "unibus_queue_oldest_question_seconds";
    private static final String TIME = "unibus_queue_stats_time_seconds";

    private final PrintWriter out;
    private final String roomLabel;
    private final QueueStats stats;

    public QueueMetrics(PrintWriter out, Subject room, QueueStats stats) {
        this.out = out;
        this.roomLabel = "room=\"" + room.value() + "\"";
        this.stats = stats;
    }

    public void print(List<ServiceLoad> loads, List<OpenQuestion> questions, Instant now) {
        printCounts(now);
        printRetention();
        family(PAUSED, "gauge", "1 while a service is paused, or else 0.");
        samples(PAUSED, "", service -> service.pause().isPresent() ? 1 : 0);
        family(SLOTS, "gauge", "Jobs that the present workers can run at once; missing while that is unknown.");
        loads.forEach(load -> load.slots().ifPresent(slots -> sample(SLOTS, load.service(), "", slots)));
        family(OVERDUE, "gauge", "Time since the earliest tick of a schedule that has made no job yet, or 0.");
        loads.forEach(load -> sample(OVERDUE, load.service(), "", ageOf(load.overdueTick(), now)));
        family(QUESTION, "gauge", "Time since the oldest open question was asked, or 0.");
        samples(
                QUESTION,
                "",
                service -> ageOf(
                        questions.stream()
                                .filter(question -> question.service().equals(service.service()))
                                .map(OpenQuestion::asked)
                                .min(Comparator.naturalOrder()),
                        now));
        family(TIME, "gauge", "When these metrics were read, in seconds since 1970.");
        sampleOfRoom(TIME, "", now.getEpochSecond());
    }

    public void printConversations(double fullness) {
        family(
                CONVERSATIONS,
                "gauge",
                "Used share of the space for conversations. At 1, new turns fail or drop old ones.");
        sampleOfRoom(CONVERSATIONS, "", fullness);
    }

    private static long ageOf(Optional<Instant> time, Instant now) {
        return Math.max(0, Duration.between(time.orElse(now), now).toSeconds());
    }

    private void printCounts(Instant now) {
        family(JOBS, "gauge", "Jobs that the queue keeps.");
        samples(JOBS, state("waiting"), ServiceStats::waiting);
        samples(JOBS, state("delayed"), ServiceStats::delayed);
        samples(JOBS, state("running"), ServiceStats::running);
        samples(JOBS, state("failed"), ServiceStats::failed);
        family(STUCK, "gauge", "Waiting and delayed jobs whose last replay has diverged.");
        samples(STUCK, "", ServiceStats::stuck);
        family(ENDED, "counter", "Jobs that have ended.");
        samples(ENDED, state("done"), ServiceStats::doneTotal);
        samples(ENDED, state("failed"), ServiceStats::failedTotal);
        samples(ENDED, state("cancelled"), ServiceStats::cancelledTotal);
        family(OLDEST, "gauge", "Time since the oldest job that waits for a worker was submitted or became due, or 0.");
        samples(OLDEST, "", service -> ageOf(service.oldestWaiting(), now));
        family(FULLNESS, "gauge", "Used share of the space for jobs. At 1, new jobs are refused.");
        sampleOfRoom(FULLNESS, "", stats.fullness());
    }

    private void printRetention() {
        QueueStats.Retention retention = stats.retention();
        family(ARCHIVE, "gauge", "Used share of the archive of ended jobs. At 1, the oldest go before their age.");
        sampleOfRoom(ARCHIVE, "", retention.archiveFullness());
        family(KEYS, "gauge", "Share of the memory for keys that must be held. At 1, jobs with a new key are refused.");
        sampleOfRoom(KEYS, "", retention.keyFullness());
        family(
                LOST,
                "gauge",
                "Until when ended jobs or their large values were lost early, in seconds since 1970, or 0.");
        sampleOfRoom(LOST, ",what=\"jobs\"", secondsOf(retention.jobsLostUntil()));
        sampleOfRoom(LOST, ",what=\"values\"", secondsOf(retention.valuesLostUntil()));
        family(UPGRADED, "gauge", "0 while the queue needs `unibus room upgrade`, or else 1.");
        sampleOfRoom(UPGRADED, "", stats.upgradeAdvice().isEmpty() ? 1 : 0);
    }

    private static long secondsOf(Optional<Instant> time) {
        return time.orElse(Instant.EPOCH).getEpochSecond();
    }

    private static String state(String name) {
        return ",state=\"" + name + "\"";
    }

    private void family(String name, String type, String help) {
        out.println("# HELP " + name + " " + help);
        out.println("# TYPE " + name + " " + type);
    }

    private void samples(String name, String moreLabels, ToLongFunction<ServiceStats> value) {
        stats.services().forEach(service -> sample(name, service.service(), moreLabels, value.applyAsLong(service)));
    }

    private void sample(String name, String service, String moreLabels, long value) {
        sampleOfRoom(name, ",service=\"" + service + "\"" + moreLabels, value);
    }

    private void sampleOfRoom(String name, String moreLabels, Number value) {
        out.println(name + "{" + roomLabel + moreLabels + "} " + value);
    }
}
