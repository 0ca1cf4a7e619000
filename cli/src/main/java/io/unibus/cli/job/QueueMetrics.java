package io.unibus.cli.job;

import io.unibus.client.job.QueueStats;
import io.unibus.client.job.QueueStats.ServiceStats;
import io.unibus.protocol.Subject;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.function.ToLongFunction;

/** Prints the counts of a queue in the text format of Prometheus. Subjects and services have no characters that need an escape. */
final class QueueMetrics {
    private static final String JOBS = "unibus_queue_jobs";
    private static final String ENDED = "unibus_queue_jobs_ended_total";
    private static final String OLDEST = "unibus_queue_oldest_waiting_seconds";
    private static final String FULLNESS = "unibus_queue_fullness_ratio";

    private final PrintWriter out;
    private final String roomLabel;
    private final QueueStats stats;

    QueueMetrics(PrintWriter out, Subject room, QueueStats stats) {
        this.out = out;
        this.roomLabel = "room=\"" + room.value() + "\"";
        this.stats = stats;
    }

    void print(Instant now) {
        family(JOBS, "gauge", "Jobs that the queue keeps.");
        samples(JOBS, state("waiting"), ServiceStats::waiting);
        samples(JOBS, state("delayed"), ServiceStats::delayed);
        samples(JOBS, state("running"), ServiceStats::running);
        samples(JOBS, state("failed"), ServiceStats::failed);
        family(ENDED, "counter", "Jobs that have ended.");
        samples(ENDED, state("done"), ServiceStats::doneTotal);
        samples(ENDED, state("failed"), ServiceStats::failedTotal);
        samples(ENDED, state("cancelled"), ServiceStats::cancelledTotal);
        family(OLDEST, "gauge", "Time since the oldest waiting job became due, or 0.");
        samples(
                OLDEST,
                "",
                service -> Math.max(
                        0,
                        Duration.between(service.oldestWaiting().orElse(now), now)
                                .toSeconds()));
        family(FULLNESS, "gauge", "Used share of the space for jobs. At 1, new jobs are refused.");
        out.println(FULLNESS + "{" + roomLabel + "} " + stats.fullness());
    }

    private static String state(String name) {
        return ",state=\"" + name + "\"";
    }

    private void family(String name, String type, String help) {
        out.println("# HELP " + name + " " + help);
        out.println("# TYPE " + name + " " + type);
    }

    private void samples(String name, String moreLabels, ToLongFunction<ServiceStats> value) {
        for (ServiceStats service : stats.services()) {
            out.println(name + "{" + roomLabel + ",service=\"" + service.service() + "\"" + moreLabels + "} "
                    + value.applyAsLong(service));
        }
    }
}
