package io.unibus.cli.job;

import io.unibus.cli.job.move.QueueMove;
import io.unibus.cli.job.move.QueueMove.Fate;
import io.unibus.cli.job.table.JobCells;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.ConfirmationPrompt;
import io.unibus.cli.terminal.TextTable;
import io.unibus.client.BusRoom;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobSchedule;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code unibus job move}: takes the schedules and the values of a queue to another. */
@Command(
        name = "move",
        description = {
            "Move the schedules of a queue to another, and copy its values.",
            "",
            "Open jobs stay, so keep their workers until they have ended. You must own ROOM, and become the submitter of the schedules. Nothing in NEW is overwritten, so you can repeat the command. The exit code is 1 if a schedule or a value is left out."
        },
        footer = {
            "",
            "Examples:",
            "  unibus room create team.jobs2 --queue --flows --history-bytes 256M",
            "  unibus job move team.jobs team.jobs2"
        })
final class JobMoveCommand extends JobRoomCommand {
    @Parameters(index = "1", paramLabel = "NEW", description = "The queue that takes over.")
    private String targetName = "";

    @Option(
            names = "--allow-open-jobs",
            description =
                    "Copy the values although ROOM has open jobs. Give it only if these write no values. Default: refuse, with exit code 75.")
    private boolean allowsOpenJobs;

    @Mixin
    private final ConfirmationPrompt confirmation = new ConfirmationPrompt();

    @Override
    protected void run(Identity identity, ControlPlaneClient client) {
        inRoom(identity, notices(), (bus, room) -> {
            BusRoom target = bus.room(targetName);
            if (target.id().equals(room.id()) || !target.jobs().isQueue()) {
                throw new ParameterException(
                        spec.commandLine(),
                        "NEW must be another queue: create one with `unibus room create NAME --queue`");
            }
            List<JobSchedule> schedules = room.jobs().schedules();
            if (!room.verify().orElseThrow().state().isOwner(identity.endpoint())) {
                throw new ProblemException(
                        403,
                        "owner-only",
                        "Only an owner of " + roomName() + " may remove all its schedules. Ask one to move it.");
            }
            if (room.hasFlows() && !target.hasFlows()) {
                throw new ProblemException(
                        409,
                        "queue-not-upgraded",
                        "Unlike " + roomName()
                                + ", the new queue has no children, signals or values. Run `unibus room upgrade "
                                + targetName + "` first.");
            }
            QueueMove move = new QueueMove(room, target, notices()::tell);
            int values = move.values().size();
            if (mayFork(values, openJobs(room.jobs()))) {
                throw new FatalException(
                        ExitCode.TRY_AGAIN,
                        "nothing was moved, since open jobs could change the values after their copy: wait until "
                                + commandText("list")
                                + " shows none, or give --allow-open-jobs if they write no values");
            }
            confirm(schedules, values);
            report(move.run(schedules), room.jobs());
        });
    }

    private void report(QueueMove.Outcome outcome, JobQueue old) {
        TextTable table = new TextTable("WHAT", "COPIED", "ALREADY THERE", "LEFT OUT");
        addRow(table, "values", outcome.values());
        addRow(table, "schedules", outcome.schedules());
        table.print(out());
        long open = openJobs(old);
        out().println("Open jobs in " + roomName() + ": " + open);
        if (!outcome.isComplete()) {
            throw new FatalException(
                    ExitCode.UNEXPECTED,
                    "the move is not complete: mend what is left out, or remove it with "
                            + commandText("unschedule", "NAME") + " or `unibus value delete " + roomName()
                            + " NAME`, and run this command again");
        }
        if (mayFork(outcome.values().size(), open)) {
            throw new FatalException(
                    ExitCode.UNEXPECTED,
                    "jobs have arrived during the move, and can still change the old values: run this command again"
                            + " when they have ended, and before you use " + targetName);
        }
    }

    /** Returns whether a value, such as a counter, could go on in both queues. */
    private boolean mayFork(int values, long openJobs) {
        return values > 0 && openJobs > 0 && !allowsOpenJobs;
    }

    private static long openJobs(JobQueue jobs) {
        return jobs.stats().services().stream()
                .mapToLong(service -> service.waiting() + service.delayed() + service.running())
                .sum();
    }

    private void confirm(List<JobSchedule> schedules, int values) {
        if (!schedules.isEmpty()) {
            TextTable table = new TextTable("SCHEDULE", "SERVICE", "BY");
            schedules.forEach(schedule -> table.row(
                    schedule.name(),
                    schedule.service(),
                    JobCells.member(schedule.submitter(), schedule.submitterName())));
            table.print(err());
            err().println("You become the submitter of these schedules.");
        }
        err().println("Values: " + values);
        err().flush();
        confirmation.require(err(), "Move the schedules and copy the values to " + targetName + "?");
    }

    private static void addRow(TextTable table, String what, Collection<Fate> fates) {
        table.row(
                what,
                Collections.frequency(fates, Fate.COPIED),
                Collections.frequency(fates, Fate.ALREADY_THERE),
                Collections.frequency(fates, Fate.LEFT_OUT));
    }
}
