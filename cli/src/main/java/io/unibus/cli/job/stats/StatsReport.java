package io.unibus.cli.job.stats;

import io.unibus.cli.job.table.JobCells;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.cli.terminal.TableWidth;
import io.unibus.cli.terminal.TextTable;
import io.unibus.client.internal.inspect.QueueAdmin;
import io.unibus.client.internal.inspect.ServiceLoad;
import io.unibus.client.internal.inspect.SpaceUse;
import io.unibus.client.internal.inspect.StartObstacle;
import io.unibus.client.job.JobQueue;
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
        QueueStats stats, List<ServiceLoad> loads, List<SpaceUse> space, Optional<Instant> endedSince) {
    private static final double LEAST_SHARE = 0.01;

    public static StatsReport read(JobQueue jobs) {
        QueueStats stats = jobs.stats();
        QueueAdmin admin = QueueAdmin.of(jobs);
        List<SpaceUse> space = admin.spaceUses();
        return new StatsReport(stats, admin.loads(), space, admin.stories().endedSince());
    }

    public JsonMap toJson() {
        return JobViews.stats(stats)
                .with("loads", JsonViews.list(loads, AdminViews::load))
                .with("space", JsonViews.list(space, AdminViews::space))
                .withOptional("ended_since", endedSince.map(Instant::toString));
    }

    /** @param room its name in the advice */
    public void print(PrintWriter out, String room, Instant now) {
        printCounts(out, now);
        out.println();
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
        printRetention(out);
        out.println("The queue is " + percent(stats.fullness()) + " full.");
        printSpace(out, room);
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
