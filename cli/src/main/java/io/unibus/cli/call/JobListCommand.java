package io.unibus.cli.call;

import io.unibus.cli.options.JsonOption;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.cli.terminal.TextTable;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.job.JobInfo;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.view.JsonViews;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code unibus job list}: lists the jobs in the history of a room. */
@Command(
        name = "list",
        description = "List the jobs in the history of a room, oldest first, with state and attempts.",
        footer = {"", "Examples:", "  unibus job list --identity alice.seed queue", "  unibus job list queue --json"})
final class JobListCommand extends BusRoomCommand {
    @Mixin
    private final JsonOption json = new JsonOption();

    @Override
    protected void run(Identity identity, ControlPlaneClient client) {
        inRoom(identity, notices(), (bus, room) -> {
            List<JobInfo> jobs = room.jobs().list();
            if (json.isSet()) {
                Json views = Json.array(jobs.stream().map(JsonViews::job).toList());
                out().println(PrintableText.ofJson(views.toBytes()));
            } else {
                print(jobs);
            }
        });
    }

    private void print(List<JobInfo> jobs) {
        TextTable table = new TextTable("JOB", "SERVICE", "STATE", "ATTEMPTS", "SUBMITTED", "BY", "WORKER");
        for (JobInfo job : jobs) {
            table.row(
                    job.id(),
                    job.service(),
                    state(job)
                            + job.error()
                                    .filter(code -> !code.equals(state(job)))
                                    .map(code -> " (" + code + ")")
                                    .orElse(""),
                    job.attempts() + "/" + job.maxAttempts(),
                    job.submitted().truncatedTo(ChronoUnit.SECONDS),
                    job.submitterName()
                            .map(MemberName::value)
                            .orElse(job.submitter().nkey()),
                    job.workerName()
                            .map(MemberName::value)
                            .or(() -> job.worker().map(Endpoint::nkey))
                            .orElse("-"));
        }
        table.print(out());
    }

    private static String state(JobInfo job) {
        return job.state().name().toLowerCase(Locale.ROOT);
    }
}
