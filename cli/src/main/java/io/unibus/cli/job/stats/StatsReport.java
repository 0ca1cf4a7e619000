package io.unibus.cli.job.stats;

import io.unibus.cli.job.table.JobCells;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.cli.terminal.ShellWords;
import io.unibus.cli.terminal.TableWidth;
import io.unibus.cli.terminal.TextTable;
import io.unibus.client.internal.inspect.FailureGroup;
import io.unibus.client.internal.inspect.QueueAdmin;
import io.unibus.client.internal.inspect.ServiceLoad;
import io.unibus.client.internal.inspect.SpaceUse;
import io.unibus.client.internal.inspect.StartObstacle;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobSchedule;
import io.unibus.client.job.QueueStats;
import io.unibus.client.job.QueueStats.ServiceStats;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.view.AdminViews;
import io.unibus.gateway.view.JobViews;
import io.unibus.gateway.view.JsonViews;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The state of a queue, for people and as JSON.
 *
 * @param endedSince the time from which on the queue has all done and cancelled jobs; empty if it has dropped none
 */
public record StatsReport(
        QueueStats stats,
        List<ServiceLoad> loads,
        List<FailureGroup> failures,
        List<JobSchedule> schedules,
        List<SpaceUse> space,
        Optional<Instant> endedSince) {
    private static final double LEAST_SHARE = 0.01;
    private static final int MAX_ERRORS = 20;

    /** The time after which a tick is overdue, and not just being written. */
    private static final Duration TICK_TIME = Duration.ofSeconds(5);

    public static StatsReport read(JobQueue jobs) {
        QueueStats stats = jobs.stats();
        QueueAdmin admin = QueueAdmin.of(jobs);
        List<SpaceUse> space = admin.spaceUses();
        List<FailureGroup> failures = admin.failures();
        return new StatsReport(
                stats,
                admin.loads(),
                failures,
                jobs.schedules(),
                space,
                admin.stories().endedSince());
    }

    public JsonMap toJson() {
        return JobViews.stats(stats)
                .with("loads", JsonViews.list(loads, AdminViews::load))
                .with("failures", JsonViews.list(failures, AdminViews::failure))
                .with("space", JsonViews.list(space, AdminViews::space))
                .withOptional("ended_since", endedSince.map(Instant::toString));
    }

    /** @param room its name in the advice */
    public void print(PrintWriter out, String room, Instant now) {
        printCounts(out, now);
        out.println();
        printFailures(out, room, now);
        stats.services().stream()
                .filter(service -> service.stuck() > 0)
                .forEach(service -> out.println("Stuck jobs of " + service.service() + ": " + service.stuck()
                        + ". Their replays diverge: `unibus job list " + room
                        + "` marks them, and `unibus job show` says why."));
        stats.services()
                .forEach(service -> service.pause()
                        .ifPresent(pause -> out.println(PrintableText.of("The service " + service.service()
                                + " was paused "
                                + JobCells.pause(pause) + ": `unibus job resume " + room + " " + service.service()
                                + "` ends that."))));
        loads.forEach(load -> load.obstacle()
                .filter(obstacle -> obstacle.kind() != StartObstacle.Kind.PAUSED)
                .ifPresent(obstacle -> out.println(
                        PrintableText.of("Work for " + load.service() + " is waiting: " + obstacle.text() + "."))));
        printOverdue(out, room, now);
        printRetention(out);
        out.println("The queue is " + percent(stats.fullness()) + " full.");
        printSpace(out, room);
    }

    private void printFailures(PrintWriter out, String room, Instant now) {
        if (failures.isEmpty()) {
            return;
        }
        TextTable table = new TextTable("SERVICE", "FAILED", "RETRYING", "LATEST", "LATEST JOB", "LAST ERROR");
        failures.stream()
                .limit(MAX_ERRORS)
                .forEach(group -> table.row(
                        group.service(),
                        group.failed(),
                        group.retrying(),
                        TableWidth.age(Duration.between(group.latest(), now)),
                        group.example(),
                        group.error()));
        table.print(out);
        if (failures.size() > MAX_ERRORS) {
            out.println("Rarer errors, which --json has: " + (failures.size() - MAX_ERRORS) + ".");
        }
        out.println("`unibus job list " + room + " --error TEXT` finds the jobs with an error.");
        out.println();
    }

    private void printOverdue(PrintWriter out, String room, Instant now) {
        schedules.stream()
                .filter(schedule -> schedule.next().plus(TICK_TIME).isBefore(now))
                .forEach(schedule -> out.println(PrintableText.of("The schedule '" + schedule.name()
                        + "' is overdue since " + JobCells.time(schedule.next()) + ". It needs a worker of "
                        + schedule.service() + ", and space in the queue. If no program has it any more, remove it with"
                        + " `unibus job unschedule " + room + " " + ShellWords.quote(schedule.name()) + "`.")));
    }

    private void printRetention(PrintWriter out) {
        QueueStats.Retention retention = stats.retention();
        out.println(endedSince
                .map(time -> "Done and cancelled jobs reach back to " + JobCells.time(time) + ".")
                .orElse("Done and cancelled jobs reach back to the start of the queue."));
        out.println(stats.upgradeAdvice()
                .orElseGet(() -> "Their archive is " + percent(retention.archiveFullness())
                        + " full, and the memory for keys " + percent(retention.keyFullness()) + "."));
        retention.warnings().forEach(out::println);
    }

    private void printCounts(PrintWriter out, Instant now) {
        Map<String, String> slots = new HashMap<>();
        loads.forEach(load -> load.slots().ifPresent(count -> slots.put(load.service(), Integer.toString(count))));
        TextTable table = new TextTable(
                "SERVICE", "WAITING", "DELAYED", "RUNNING", "FAILED", "DONE", "CANCELLED", "OLDEST WAITING", "SLOTS");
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
                            .orElse("-"),
                    slots.getOrDefault(service.service(), "?"));
        }
        table.print(out);
    }

    private void printSpace(PrintWriter out, String room) {
        List<SpaceUse> large =
                space.stream().filter(use -> use.share() >= LEAST_SHARE).toList();
        if (!large.isEmpty()) {
            TextTable table = new TextTable("SPACE", "HELD BY", "COUNT", "FREED BY");
            large.forEach(use -> table.row(
                    percent(use.share()),
                    JsonViews.word(use.holder())
                            + use.service().map(name -> " jobs of " + name).orElse(""),
                    use.count(),
                    remedyFor(use, room)));
            out.println();
            table.print(out);
        }
    }

    private static String remedyFor(SpaceUse use, String room) {
        String filter = " --state " + JsonViews.word(use.holder()) + " --service "
                + use.service().orElse("");
        return switch (use.holder()) {
            case TURNS -> "their expiry, or a program that deletes conversations";
            case VALUES -> "unibus value delete " + room + " NAME";
            case SCHEDULES -> "unibus job unschedule " + room + " NAME";
            case RUNNING, WAITING -> "their workers";
            case DELAYED -> "their end, or unibus job cancel " + room + filter;
            case FAILED -> "unibus job forget " + room + filter;
        };
    }

    private static String percent(double share) {
        return Math.round(100 * share) + "%";
    }
}
