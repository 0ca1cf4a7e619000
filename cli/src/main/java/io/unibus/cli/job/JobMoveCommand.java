package io.unibus.cli.job;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.ConfirmationPrompt;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.cli.terminal.TextTable;
import io.unibus.client.BusRoom;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobSchedule;
import io.unibus.client.job.RoomValues;
import io.unibus.client.job.SharedValue;
import java.io.IOException;
import java.io.InputStream;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code unibus job move}: takes the schedules and the values of a queue to another. */
@Command(
        name = "move",
        description = {
            "Move the schedules of a queue to another, and copy its values.",
            "",
            "Open jobs stay, so keep their workers until they have ended. You must own ROOM, and become the submitter of the schedules. Nothing in NEW is overwritten, so you can repeat the command. The exit code is 1 if a schedule stays behind."
        },
        footer = {
            "",
            "Examples:",
            "  unibus room create team.jobs2 --queue --flows --history-bytes 256M",
            "  unibus job move team.jobs team.jobs2"
        })
final class JobMoveCommand extends JobRoomCommand {
    private enum Fate {
        COPIED,
        ALREADY_THERE,
        LEFT_OUT
    }

    @Parameters(index = "1", paramLabel = "NEW", description = "The queue that takes over.")
    private String targetName = "";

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
            move(room, schedules, target.jobs());
        });
    }

    private void move(BusRoom old, List<JobSchedule> schedules, JobQueue target) {
        List<JobSchedule> taken = target.schedules();
        List<RoomValues.ValueInfo> values = old.jobs().hasFlows() ? old.values().list("") : List.of();
        if (!values.isEmpty() && !target.hasFlows()) {
            throw new ProblemException(
                    409,
                    "queue-not-upgraded",
                    "The new queue cannot take the values yet. Run `unibus room upgrade " + targetName + "` first.");
        }
        confirm(schedules, values.size());
        // The values come first, since the jobs of a moved schedule may read them.
        List<Fate> ofValues = values.stream()
                .flatMap(value -> old.values().get(value.name()).stream())
                .map(value -> copy(value, target.values()))
                .toList();
        List<Fate> ofSchedules = schedules.stream()
                .map(schedule -> moveSchedule(schedule, old, target, taken))
                .toList();
        TextTable table = new TextTable("WHAT", "COPIED", "ALREADY THERE", "LEFT OUT");
        addRow(table, "values", ofValues);
        addRow(table, "schedules", ofSchedules);
        table.print(out());
        long open = old.jobs().stats().services().stream()
                .mapToLong(service -> service.waiting() + service.delayed() + service.running())
                .sum();
        out().println("Open jobs in " + roomName() + ": " + open);
        if (ofSchedules.contains(Fate.LEFT_OUT)) {
            throw new FatalException(
                    ExitCode.UNEXPECTED,
                    "some schedules stay behind: store them anew if you need them, and run "
                            + commandText("unschedule", "NAME"));
        }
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

    private static void addRow(TextTable table, String what, List<Fate> fates) {
        table.row(
                what,
                Collections.frequency(fates, Fate.COPIED),
                Collections.frequency(fates, Fate.ALREADY_THERE),
                Collections.frequency(fates, Fate.LEFT_OUT));
    }

    private Fate copy(SharedValue value, RoomValues target) {
        try {
            long unused = target.put(
                    value.name(), value.content().type(), value.content().bytes(), OptionalLong.of(RoomValues.ABSENT));
            return Fate.COPIED;
        } catch (ProblemException e) {
            if (!e.hasCode("value-changed")) {
                throw e;
            }
        }
        if (target.get(value.name())
                .filter(there -> isSame(there.content(), value.content()))
                .isPresent()) {
            return Fate.ALREADY_THERE;
        }
        notices().tell("value '" + value.name() + "' differs between the queues, and " + targetName + " keeps its own");
        return Fate.LEFT_OUT;
    }

    /** Stores the copy before it removes the schedule, so that an interruption loses none. */
    private Fate moveSchedule(JobSchedule schedule, BusRoom old, JobQueue target, List<JobSchedule> taken) {
        String name = schedule.name();
        if (!old.rights().of(schedule.submitter()).mayCall(schedule.service())) {
            return leave(name, "its submitter lacks the right call:" + schedule.service());
        }
        Optional<JobRequest> request = old.jobs().scheduledRequest(name);
        if (request.isEmpty()) {
            return leave(name, "its content is lost");
        }
        Optional<JobSchedule> namesake =
                taken.stream().filter(other -> other.name().equals(name)).findAny();
        if (namesake.isEmpty()) {
            JobSchedule unused = target.schedule(name, schedule.cron(), ZoneId.of(schedule.zone()), request.get());
        } else if (!namesake.get().cron().equals(schedule.cron())
                || !namesake.get().zone().equals(schedule.zone())
                || target.scheduledRequest(name)
                        .filter(there -> isSame(there, request.get()))
                        .isEmpty()) {
            return leave(name, targetName + " has another one of this name");
        }
        boolean unused = old.jobs().unschedule(name);
        return namesake.isEmpty() ? Fate.COPIED : Fate.ALREADY_THERE;
    }

    private Fate leave(String schedule, String reason) {
        notices().tell("schedule '" + schedule + "' stays, since " + reason);
        return Fate.LEFT_OUT;
    }

    private static boolean isSame(JobRequest one, JobRequest other) {
        return optionsOf(one).equals(optionsOf(other)) && isSame(one.content(), other.content());
    }

    private static boolean isSame(JobContent one, JobContent other) {
        try (InputStream first = one.stream();
                InputStream second = other.stream()) {
            boolean isSame = one.size() == other.size() && one.type().equals(other.type());
            for (long at = 0; isSame && at < one.size(); at += JobRequest.MAX_BYTES) {
                isSame = Arrays.equals(first.readNBytes(JobRequest.MAX_BYTES), second.readNBytes(JobRequest.MAX_BYTES));
            }
            return isSame;
        } catch (IOException e) {
            throw new FatalException(
                    ExitCode.TRY_AGAIN,
                    PrintableText.of("cannot read the content of a schedule: " + e.getMessage()),
                    e);
        }
    }

    private static List<Object> optionsOf(JobRequest job) {
        return List.of(
                job.service(),
                job.lease(),
                job.attempts(),
                job.priority(),
                job.group(),
                job.timeLimit(),
                job.backoff(),
                job.headers());
    }
}
