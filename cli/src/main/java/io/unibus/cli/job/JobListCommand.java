package io.unibus.cli.job;

import io.unibus.cli.job.table.JobCells;
import io.unibus.cli.options.ArgumentConverters;
import io.unibus.cli.options.JsonOption;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.cli.terminal.TextTable;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQueue;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.view.JobViews;
import io.unibus.gateway.view.JsonViews;
import io.unibus.protocol.MemberRoom;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code unibus job list}: lists the jobs of a room. */
@Command(
        name = "list",
        preprocessor = PhaseArguments.class,
        description = {
            "List the open and the failed jobs of a queue, oldest first.",
            "",
            "Done and cancelled jobs are listed only on request, the latest first. A room with history lists all its jobs."
        },
        footer = {
            "",
            "Examples:",
            "  unibus job list --identity alice.seed team.jobs",
            "  unibus job list team.jobs --state failed --json",
            "  unibus job list team.jobs --state done,cancelled --limit 20"
        })
final class JobListCommand extends JobRoomCommand {
    private static final Set<JobPhase> USUAL_PHASES =
            Set.of(JobPhase.WAITING, JobPhase.DELAYED, JobPhase.RUNNING, JobPhase.FAILED);
    private static final int USUAL_LIMIT_OF_ENDED = 1_000;
    private static final List<String> HEADINGS =
            List.of("JOB", "SERVICE", "STATE", "ATTEMPTS", "SUBMITTED", "BY", "WORKER");
    private static final List<String> FLOW_HEADINGS = List.of("PARENT", "CHILDREN", "SIGNALS", "WAITS FOR");

    @Option(
            names = "--phase",
            paramLabel = "STATE",
            split = ",",
            converter = PhaseArguments.class,
            description = "List only jobs that are " + PhaseArguments.NAMES
                    + ". --state with one of these words does the same.")
    private List<JobPhase> states = List.of();

    @Option(
            names = "--limit",
            paramLabel = "N",
            converter = ArgumentConverters.ToCount.class,
            description = "List at most this many. Default: all, or 1000 with done or cancelled jobs.")
    private @Nullable Long limit;

    @Mixin
    private final JsonOption json = new JsonOption();

    @Override
    protected void run(Identity identity, ControlPlaneClient client) {
        refuseMistypedState(identity, client);
        withJobs(identity, jobs -> {
            if (jobs.isQueue() || !states.isEmpty() || limit != null) {
                listQueue(jobs);
            } else {
                print(jobs.list(), JsonViews::job, HEADINGS, job -> row(job, JobCells.state(job)));
            }
        });
    }

    /** Keeps {@code --state faild} from creating a directory and listing all jobs of a queue. */
    private void refuseMistypedState(Identity identity, ControlPlaneClient client) {
        for (String value : spec.findOption("--state").originalStringValues()) {
            if (PhaseArguments.isMereWord(value)
                    && client.roomsOf(identity.endpoint()).stream().anyMatch(this::isNamedQueue)) {
                throw new ParameterException(
                        spec.commandLine(),
                        "--state: it must be " + PhaseArguments.NAMES + "; for a new state directory, write ./"
                                + value);
            }
        }
    }

    private boolean isNamedQueue(MemberRoom room) {
        return room.policy().isQueue()
                && List.of(room.subject().value(), room.roomId().value()).contains(roomName());
    }

    private void listQueue(JobQueue jobs) {
        Set<JobPhase> phases = states.isEmpty() ? USUAL_PHASES : Set.copyOf(states);
        long usual = USUAL_PHASES.containsAll(phases) ? Long.MAX_VALUE : USUAL_LIMIT_OF_ENDED;
        int most = (int) Math.min(limit == null ? usual : limit, Integer.MAX_VALUE - 1);
        List<JobDetails> found = jobs.list(phases, most + 1);
        List<JobDetails> shown = found.stream().limit(most).toList();
        if (jobs.hasFlows()) {
            print(
                    shown,
                    JobViews::job,
                    Stream.concat(HEADINGS.stream(), FLOW_HEADINGS.stream()).toList(),
                    JobListCommand::flowRow);
        } else {
            print(shown, JobViews::job, HEADINGS, job -> row(job.info(), JobCells.state(job)));
        }
        if (found.size() > most) {
            notices().tell("there are more than these " + most + " jobs: a higher --limit lists them");
        }
    }

    private <T> void print(List<T> jobs, Function<T, Json> view, List<String> headings, Function<T, List<String>> row) {
        if (json.isSet()) {
            out().print('[');
            for (int i = 0; i < jobs.size(); i++) { // one by one, since the views of a long backlog would fill the heap
                out().print((i == 0 ? "" : ",")
                        + PrintableText.ofJson(view.apply(jobs.get(i)).toBytes()));
            }
            out().println(']');
        } else {
            TextTable table = new TextTable(headings.toArray(String[]::new));
            jobs.forEach(job -> table.row(row.apply(job).toArray()));
            table.print(out());
        }
    }

    private static List<String> flowRow(JobDetails job) {
        List<String> cells = new ArrayList<>(row(job.info(), JobCells.state(job)));
        cells.add(job.parent().orElse("-"));
        cells.add(JobCells.children(job));
        cells.add(job.signals().isEmpty() ? "-" : Integer.toString(job.signals().size()));
        cells.add(JobCells.awaited(job).orElse("-"));
        return cells;
    }

    private static List<String> row(JobInfo job, String state) {
        return List.of(
                job.id(),
                job.service(),
                state,
                JobCells.attempts(job),
                JobCells.time(job.submitted()),
                JobCells.submitter(job),
                JobCells.worker(job));
    }
}
