package io.unibus.cli.job;

import io.unibus.cli.options.JsonOption;
import io.unibus.cli.terminal.TableWidth;
import io.unibus.cli.terminal.TextTable;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.job.QueueStats;
import io.unibus.client.job.QueueStats.ServiceStats;
import io.unibus.gateway.view.JobViews;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code unibus job stats}: counts the jobs of a queue. */
@Command(
        name = "stats",
        description = "Count the jobs of each service, and show how full the queue is.",
        footer = {"", "Examples:", "  unibus job stats team.jobs", "  unibus job stats team.jobs --prometheus"})
final class JobStatsCommand extends JobRoomCommand {
    @Option(names = "--prometheus", description = "Print the text format of Prometheus.")
    private boolean prometheus;

    @Mixin
    private final JsonOption json = new JsonOption();

    @Override
    protected void run(Identity identity, ControlPlaneClient client) {
        if (prometheus && json.isSet()) {
            throw new ParameterException(
                    spec.commandLine(), "--json and --prometheus are two formats: give one of them");
        }
        inRoom(identity, notices(), (bus, room) -> {
            QueueStats stats = room.jobs().stats();
            Instant now = Clock.systemUTC().instant();
            if (prometheus) {
                new QueueMetrics(out(), room.subject(), stats).print(now);
            } else if (json.isSet()) {
                printJson(JobViews.stats(stats));
            } else {
                print(stats, now);
            }
        });
    }

    private void print(QueueStats stats, Instant now) {
        TextTable table = new TextTable(
                "SERVICE", "WAITING", "DELAYED", "RUNNING", "FAILED", "DONE", "CANCELLED", "OLDEST WAITING");
        for (ServiceStats service : stats.services()) {
            table.row(
                    service.service(),
                    service.waiting(),
                    service.delayed(),
                    service.running(),
                    service.failed(),
                    service.doneTotal(),
                    service.cancelledTotal(),
                    service.oldestWaiting()
                            .map(due -> TableWidth.age(Duration.between(due, now)))
                            .orElse("-"));
        }
        table.print(out());
        out().println();
        out().println("The queue is " + Math.round(100 * stats.fullness()) + "% full.");
    }
}
