package io.unibus.cli.job;

import io.unibus.cli.job.stats.StatsReport;
import io.unibus.cli.options.JsonOption;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.internal.inspect.QueueAdmin;
import io.unibus.client.job.JobQueue;
import java.time.Clock;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code unibus job stats}: counts the jobs of a queue. */
@Command(
        name = "stats",
        description =
                "Count the jobs of each service and their errors, and show why they wait, what holds the space, and how long ended jobs stay.",
        footer = {"", "Examples:", "  unibus job stats team.jobs", "  unibus job stats team.jobs --prometheus"})
final class JobStatsCommand extends JobRoomCommand {
    /** Early enough for one who looks once a day at a queue that takes four days to fill. */
    private static final double NEARLY_FULL = 0.7;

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
            JobQueue jobs = room.jobs();
            if (prometheus) {
                out().print(QueueAdmin.of(jobs).metrics());
                out().flush();
            } else if (json.isSet()) {
                printJson(StatsReport.read(jobs).toJson());
            } else {
                StatsReport report = StatsReport.read(jobs);
                report.print(out(), roomName(), Clock.systemUTC().instant());
                if (Math.max(report.stats().fullness(), conversationFullness(jobs)) >= NEARLY_FULL) {
                    out().println();
                    out().println("To make more space, " + QueueAdmin.of(jobs).growthAdvice() + ".");
                }
            }
        });
    }

    private static double conversationFullness(JobQueue jobs) {
        return jobs.hasFlows() ? jobs.conversations().fullness() : 0;
    }
}
