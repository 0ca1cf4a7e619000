package io.unibus.cli.job;

import io.unibus.cli.job.table.JobCells;
import io.unibus.cli.options.JsonOption;
import io.unibus.cli.terminal.TextTable;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.job.JobSchedule;
import io.unibus.gateway.view.JobViews;
import io.unibus.gateway.view.JsonViews;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code unibus job schedules}: lists the schedules of a queue. */
@Command(
        name = "schedules",
        description = {
            "List the schedules of a queue.",
            "",
            "The next tick lies in the past while no worker of the service runs."
        },
        footer = {"", "Examples:", "  unibus job schedules team.jobs"})
final class JobSchedulesCommand extends JobRoomCommand {
    @Mixin
    private final JsonOption json = new JsonOption();

    @Override
    protected void run(Identity identity, ControlPlaneClient client) {
        withJobs(identity, jobs -> {
            if (json.isSet()) {
                printJson(JsonViews.list(jobs.schedules(), JobViews::schedule));
            } else {
                print(jobs.schedules());
            }
        });
    }

    private void print(List<JobSchedule> schedules) {
        TextTable table = new TextTable("NAME", "CRON", "ZONE", "SERVICE", "NEXT", "BY");
        for (JobSchedule schedule : schedules) {
            table.row(
                    schedule.name(),
                    schedule.cron(),
                    schedule.zone(),
                    schedule.service(),
                    JobCells.nextTick(schedule),
                    JobCells.member(schedule.submitter(), schedule.submitterName()));
        }
        table.print(out());
    }
}
