package io.unibus.cli.job;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code unibus job unschedule}: removes a schedule. */
@Command(
        name = "unschedule",
        description = "Remove a schedule. The jobs that it has made continue.",
        footer = {"", "Examples:", "  unibus job unschedule team.jobs weekly"})
final class JobUnscheduleCommand extends JobRoomCommand {
    @Parameters(index = "1", paramLabel = "NAME", description = "The name of the schedule.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String name;

    @Override
    protected void run(Identity identity, ControlPlaneClient client) {
        withJobs(identity, jobs -> {
            if (!jobs.unschedule(name)) {
                throw new FatalException(
                        ExitCode.UNEXPECTED,
                        "the queue has no schedule '" + PrintableText.of(name) + "': see " + commandText("schedules"));
            }
            out().println("schedule " + PrintableText.of(name) + " is removed");
        });
    }
}
