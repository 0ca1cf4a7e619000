package io.unibus.cli.job;

import io.unibus.cli.job.table.JobCells;
import io.unibus.cli.options.JsonOption;
import io.unibus.cli.options.OptionalContent;
import io.unibus.cli.options.TimeConverters;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.job.IfBusy;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobSchedule;
import io.unibus.gateway.view.JobViews;
import java.time.ZoneId;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code unibus job schedule}: stores a cron schedule. */
@Command(
        name = "schedule",
        description = {
            "Store a schedule that creates a job at each time that --cron selects. It replaces a"
                    + " schedule with the same name.",
            "",
            "The body is TEXT, or standard input with --stdin, or else empty. If several of these"
                    + " times pass while no worker is running, only one job is created for them."
        },
        footer = {
            "",
            "Examples:",
            "  unibus job schedule team.jobs weekly --cron '0 9 * * MON' --zone Europe/Berlin report sales",
            "  unibus job schedule team.jobs sync --cron '* * * * *' --if-busy skip sync all"
        })
final class JobScheduleCommand extends JobRoomCommand {
    @Parameters(index = "1", paramLabel = "NAME", description = "The name of the schedule.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String name;

    @Parameters(index = "2", paramLabel = "SERVICE", description = "The service whose workers do the jobs.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String service;

    @Parameters(
            index = "3..*",
            arity = "0..*",
            paramLabel = "TEXT",
            description = "The body; words are joined by a space.")
    private List<String> words = List.of();

    @Option(
            names = "--cron",
            required = true,
            paramLabel = "LINE",
            description = "Minute, hour, day, month and weekday, in quotes. Six fields begin with the second.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String cron;

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            converter = TimeConverters.ToZone.class,
            description = "The time zone of the line, like Europe/Berlin. Default: UTC.")
    private ZoneId zone = ZoneId.of("UTC");

    @Option(
            names = "--if-busy",
            paramLabel = "CHOICE",
            converter = JobOptions.IfBusyConverter.class,
            description =
                    "With skip, leave out a tick while the last job is open. Default: wait, so each tick makes a job.")
    private IfBusy ifBusy = IfBusy.WAIT;

    @Mixin
    private final OptionalContent optional = new OptionalContent();

    @Mixin
    private final JobOptions jobOptions = new JobOptions();

    @Mixin
    private final JsonOption json = new JsonOption();

    @Override
    protected void run(Identity identity, ControlPlaneClient client) {
        JobRequest bare = jobOptions.requestTo(service).ifBusy(ifBusy);
        if (optional.isAbsent(words)) {
            store(identity, bare);
        } else {
            JobOptions.withBody(bare, words, err(), request -> {
                optional.checkInput(words, request.content().size());
                store(identity, request);
            });
        }
    }

    private void store(Identity identity, JobRequest request) {
        withJobs(identity, jobs -> {
            JobSchedule schedule = jobs.schedule(name, cron, zone, request);
            if (json.isSet()) {
                printJson(JobViews.schedule(schedule));
            } else {
                out().println("schedule " + PrintableText.of(name) + " ticks next at " + JobCells.nextTick(schedule));
            }
        });
    }
}
