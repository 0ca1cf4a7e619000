package io.unibus.cli.job;

import io.unibus.cli.job.table.JobCells;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.internal.inspect.QueueAdmin;
import io.unibus.client.internal.inspect.ServiceLoad;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.QueueStats.ServiceStats;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A command that pauses or resumes a service of a queue. */
abstract class JobPauseCommand extends JobRoomCommand {
    private static final String WHO =
            "Only the managers of the service may do this. The exit code is 1 if the queue knows no such service.";

    @Parameters(index = "1", paramLabel = "SERVICE", description = "The name of the service.")
    private String service = "";

    /** Makes the change, and returns what has become of the service. */
    abstract String change(JobQueue jobs, String name);

    @Override
    protected final void run(Identity identity, ControlPlaneClient client) {
        withJobs(identity, jobs -> out().println(PrintableText.of(service + " " + change(jobs, service))));
    }

    private static Optional<ServiceStats> countsOf(JobQueue jobs, String name) {
        return jobs.stats().services().stream()
                .filter(counts -> counts.service().equals(name))
                .findAny();
    }

    /** Refuses a name that no job, schedule, worker or pause has. */
    private static void requireKnown(JobQueue jobs, String name, String advice) {
        if (countsOf(jobs, name).isPresent()) {
            return;
        }
        List<String> known =
                QueueAdmin.of(jobs).loads().stream().map(ServiceLoad::service).toList();
        if (!known.contains(name)) {
            throw new FatalException(
                    ExitCode.UNEXPECTED,
                    PrintableText.of("nothing was changed, since the queue knows no service '" + name + "'"
                            + (known.isEmpty() ? "" : ", only " + String.join(", ", known)) + ": " + advice));
        }
    }

    @Command(
            name = "pause",
            description = {
                "Keep all workers from starting the jobs of a service.",
                "",
                "Running jobs finish. Submissions and schedules go on, and their jobs wait. " + WHO
            },
            footer = {"", "Examples:", "  unibus job pause team.jobs mail"})
    static final class Pause extends JobPauseCommand {
        @Option(names = "--force", description = "Pause a service that has no job, schedule or worker yet.")
        private boolean force;

        @Override
        String change(JobQueue jobs, String name) {
            if (!force) {
                requireKnown(jobs, name, "check the name, or give --force to pause it in advance");
            }
            boolean isNew = jobs.pause(name);
            Optional<ServiceStats> counts = countsOf(jobs, name);
            String earlier = counts.flatMap(ServiceStats::pause)
                    .map(pause -> " " + JobCells.pause(pause))
                    .orElse("");
            long running = counts.map(ServiceStats::running).orElse(0L);
            return (isNew ? "is paused" : "was already paused" + earlier) + ", until " + commandText("resume", name)
                    + (running > 0 ? "; jobs that still run: " + running : "");
        }
    }

    @Command(
            name = "resume",
            description = {"End the pause of a service.", "", WHO},
            footer = {"", "Examples:", "  unibus job resume team.jobs mail"})
    static final class Resume extends JobPauseCommand {
        @Override
        String change(JobQueue jobs, String name) {
            if (jobs.resume(name)) {
                return "is resumed";
            }
            requireKnown(jobs, name, commandText("stats") + " shows what is paused");
            return "was not paused";
        }
    }
}
