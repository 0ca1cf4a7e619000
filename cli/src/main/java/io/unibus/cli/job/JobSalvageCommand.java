package io.unibus.cli.job;

import io.unibus.cli.job.table.JobCells;
import io.unibus.cli.options.JsonOption;
import io.unibus.cli.terminal.ConfirmationPrompt;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.cli.terminal.TextTable;
import io.unibus.client.BusRoom;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobSalvage;
import io.unibus.client.job.JobSchedule;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.view.JsonViews;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code unibus job salvage}: copies what is left of a damaged queue into another. */
@Command(
        name = "salvage",
        description = {
            "Copy the open jobs, the schedules and the values of a damaged queue into another queue.",
            "",
            "It first shows what it has found and what is lost, and asks for confirmation. A copy has another id, has you as its"
                    + " submitter, and repeats its steps. The damaged queue is not changed. If you run the command again, it copies"
                    + " nothing twice."
        },
        footer = {
            "",
            "Examples:",
            "  unibus room create team.jobs2 --queue --flows",
            "  unibus job salvage team.jobs team.jobs2"
        })
final class JobSalvageCommand extends JobRoomCommand {
    @Parameters(index = "1", paramLabel = "NEW", description = "The queue that gets the copies.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String targetName;

    @Mixin
    private final ConfirmationPrompt confirmation = new ConfirmationPrompt();

    @Mixin
    private final JsonOption json = new JsonOption();

    @Override
    protected void run(Identity identity, ControlPlaneClient client) {
        inRoom(identity, notices(), (bus, room) -> {
            BusRoom other = bus.room(targetName);
            if (other.id().equals(room.id())) {
                throw new ParameterException(
                        spec.commandLine(),
                        "NEW must be another queue: create one with `unibus room create NAME --queue --flows`");
            }
            JobQueue target = other.jobs();
            Set<String> taken =
                    target.schedules().stream().map(JobSchedule::name).collect(Collectors.toSet());
            JobSalvage found = room.salvageJobs();
            printFindings(found);
            confirmation.require(err(), "Copy the waiting jobs and the schedules to " + targetName + "?");
            Map<String, JobHandle> copies = found.copyTo(target);
            if (json.isSet()) {
                printJson(found, copies, taken);
            } else {
                printOutcome(found, copies, taken);
            }
        });
    }

    private void printFindings(JobSalvage found) {
        Map<List<String>, Long> counts = found.jobs().stream()
                .collect(Collectors.groupingBy(
                        job -> List.of(job.service(), JobCells.submitter(job), JobCells.state(job)),
                        LinkedHashMap::new,
                        Collectors.counting()));
        TextTable table = new TextTable("SERVICE", "BY", "STATE", "JOBS");
        counts.forEach((kind, count) -> table.row(kind.get(0), kind.get(1), kind.get(2), count));
        table.print(err());
        printNames("Schedules: ", found.schedules());
        printNames("Lost schedules: ", found.lostSchedules());
        if (!found.values().isEmpty()) {
            err().println("Values, which are copied where their names are free: "
                    + found.values().size());
        }
        printNames("Lost values: ", found.lostValues());
        err().println("Lost frames: " + found.lostFrames());
        if (found.lostFrames() > 0) {
            err().println("The jobs that were submitted in lost frames are gone. A job that ended in one runs again.");
        }
        err().println(
                        "Failed jobs are not copied. A copy has another id, has you as its submitter, and repeats its steps.");
        err().println("Stop all programs that use " + roomName() + " first, or its jobs may run in both queues.");
        err().flush();
    }

    private void printNames(String title, List<String> names) {
        if (!names.isEmpty()) {
            err().println(title + PrintableText.of(String.join(", ", names)));
        }
    }

    private void printOutcome(JobSalvage found, Map<String, JobHandle> copies, Set<String> taken) {
        long knownJobs = copies.values().stream().filter(JobHandle::isDuplicate).count();
        long knownSchedules = found.schedules().stream().filter(taken::contains).count();
        TextTable table = new TextTable("WHAT", "COPIED", "ALREADY THERE", "LEFT OUT");
        table.row("jobs", copies.size() - knownJobs, knownJobs, found.jobs().size() - copies.size());
        table.row(
                "schedules",
                found.schedules().size() - knownSchedules,
                knownSchedules,
                found.lostSchedules().size());
        table.print(out());
    }

    private void printJson(JobSalvage found, Map<String, JobHandle> copies, Set<String> taken) {
        JsonMap head = Json.object()
                .with("lost_frames", found.lostFrames())
                .with(
                        "values",
                        JsonViews.list(found.values(), name -> Json.object().with("name", name)))
                .with(
                        "lost_values",
                        JsonViews.list(found.lostValues(), name -> Json.object().with("name", name)))
                .with(
                        "schedules",
                        JsonViews.list(
                                found.schedules(),
                                name -> Json.object().with("name", name).with("duplicate", taken.contains(name))))
                .with(
                        "lost_schedules",
                        JsonViews.list(
                                found.lostSchedules(), name -> Json.object().with("name", name)));
        String fields = PrintableText.ofJson(head.toBytes());
        out().print(fields.substring(0, fields.length() - 1) + ",\"jobs\":[");
        String separator = "";
        for (JobInfo job : found.jobs()) { // one by one, since the views of a long backlog would fill the heap
            JsonMap view = JsonViews.job(job);
            JobHandle copy = copies.get(job.id());
            view = copy == null ? view : view.with("copy", copy.id()).with("duplicate", copy.isDuplicate());
            out().print(separator + PrintableText.ofJson(view.toBytes()));
            separator = ",";
        }
        out().println("]}");
    }
}
