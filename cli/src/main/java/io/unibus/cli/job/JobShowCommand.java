package io.unibus.cli.job;

import io.unibus.cli.call.ReplyPrinter;
import io.unibus.cli.job.table.JobCells;
import io.unibus.cli.job.table.QuestionRows;
import io.unibus.cli.options.ContentJson;
import io.unibus.cli.options.JsonOption;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.cli.terminal.TextTable;
import io.unibus.client.CallException;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.view.FlowViews;
import io.unibus.gateway.view.JobViews;
import io.unibus.gateway.view.JsonViews;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code unibus job show}: prints all that is known of one job. */
@Command(
        name = "show",
        description =
                "Show a job with its progress, its steps and their values, its children and signals, what it waits for or asks, and the error of each attempt.",
        footer = {
            "",
            "Examples:",
            "  unibus job show team.jobs 3fa9c1",
            "  unibus job show team.jobs 3fa9c1 --body > page.png"
        })
final class JobShowCommand extends JobRoomCommand {
    /** The number of oldest jobs among which the head of a group is sought. The details of all could fill the heap. */
    private static final int MOST_SEARCHED = 10_000;

    @Parameters(index = "1", paramLabel = "ID", description = ID_HELP)
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String id;

    @Option(names = "--body", description = "Print only the body that was submitted.")
    private boolean body;

    @Option(names = "--step", paramLabel = "NAME", description = "Print only the whole value of this step.")
    private @Nullable String step;

    @Mixin
    private final JsonOption json = new JsonOption();

    @Override
    protected void run(Identity identity, ControlPlaneClient client) {
        if (body && json.isSet()) {
            throw new ParameterException(spec.commandLine(), "--body and --json are two formats: give one of them");
        }
        if (body && step != null) {
            throw new ParameterException(
                    spec.commandLine(), "--body and --step each print one thing: give one of them");
        }
        withJobs(identity, jobs -> {
            JobHandle job = find(jobs, id);
            if (body) {
                printBody(job);
            } else if (step != null) {
                printStep(job, step);
            } else if (json.isSet()) {
                printJson(jobs.isQueue() ? viewOf(job) : JsonViews.job(job.info()));
            } else if (jobs.isQueue()) {
                details(job, jobs).print(out());
            } else {
                summary(job.info(), JobCells.state(job.info())).print(out());
            }
        });
    }

    private static JsonMap viewOf(JobHandle job) {
        JsonMap view = JobViews.job(job.details());
        return job.question()
                .map(question -> view.with("question", FlowViews.question(question)))
                .orElse(view);
    }

    private void printStep(JobHandle job, String name) {
        JobContent value = job.stepValue(name)
                .orElseThrow(() -> new FatalException(
                        ExitCode.UNEXPECTED,
                        "job " + job.id() + " has no step '" + PrintableText.of(name)
                                + "', or is done or cancelled: see " + commandText("show", job.id())));
        if (json.isSet()) {
            printJson(ContentJson.of(value));
        } else {
            ReplyPrinter.printWhole(value.stream());
        }
    }

    private static void printBody(JobHandle job) {
        JobRequest request = job.request()
                .orElseThrow(() -> new CallException(
                        CallException.EXPIRED, "job " + job.id() + " has ended, and the queue no longer has its body"));
        ReplyPrinter.printWhole(request.content().stream());
    }

    private static TextTable summary(JobInfo job, String state) {
        TextTable table = new TextTable("JOB", job.id());
        table.row("SERVICE", job.service());
        table.row("STATE", state);
        table.row("ATTEMPTS", JobCells.attempts(job));
        table.row("SUBMITTED", JobCells.time(job.submitted()));
        table.row("BY", JobCells.submitter(job));
        table.row("WORKER", JobCells.worker(job));
        job.key().ifPresent(key -> table.row("KEY", key));
        return table;
    }

    private static TextTable details(JobHandle handle, JobQueue jobs) {
        JobDetails job = handle.details();
        TextTable table = summary(job.info(), JobCells.state(job));
        table.row("PRIORITY", job.priority());
        job.group().ifPresent(group -> table.row("GROUP", group));
        headOfGroup(job, jobs).ifPresent(head -> table.row("BEHIND", head.info().id() + " " + JobCells.state(head)));
        job.schedule().ifPresent(schedule -> table.row("SCHEDULE", schedule));
        job.parent().ifPresent(parent -> table.row("PARENT", parent));
        JobCells.awaited(job).ifPresent(awaited -> table.row("WAITS FOR", awaited));
        job.due().ifPresent(due -> table.row("DUE", JobCells.time(due)));
        job.ended().ifPresent(ended -> table.row("ENDED", JobCells.time(ended)));
        job.progress().ifPresent(progress -> table.row("PROGRESS", progress));
        QuestionRows.addSteps(table, handle, job.steps());
        handle.questions().forEach(question -> QuestionRows.addQuestion(table, question));
        job.children().forEach(child -> table.row("CHILD", JobCells.child(child)));
        job.signals()
                .forEach(signal -> table.row(
                        "SIGNAL",
                        "from " + JobCells.member(signal.sender(), signal.senderName()) + ": " + signal.name()
                                + (isUnheard(signal, job)
                                        ? " (not heard by this wait: its sender is not allowed or was removed, or it came too late)"
                                        : "")));
        for (var error : job.errors()) {
            String first =
                    error.text().lines().findFirst().map(line -> ": " + line).orElse("");
            table.row("ATTEMPT " + error.attempt(), JobCells.time(error.time()) + " " + error.code() + first);
            error.text().lines().skip(1).forEach(line -> table.row("", line));
        }
        return table;
    }

    /** Returns whether the handler has passed over a signal. Each one wakes the job, so a job that waits has seen them all. */
    private static boolean isUnheard(JobDetails.SignalInfo signal, JobDetails job) {
        return job.awaitedSignal().equals(Optional.of(signal.name()));
    }

    /** Returns the older job that holds up this one's group. */
    private static Optional<JobDetails> headOfGroup(JobDetails job, JobQueue jobs) {
        if (job.group().isEmpty() || (job.phase() != JobPhase.WAITING && job.phase() != JobPhase.DELAYED)) {
            return Optional.empty();
        }
        return jobs.list(Set.of(JobPhase.WAITING, JobPhase.DELAYED, JobPhase.RUNNING), MOST_SEARCHED).stream()
                .filter(open -> open.group().equals(job.group())
                        && open.info().service().equals(job.info().service()))
                .findFirst()
                .filter(head -> !head.info().id().equals(job.info().id()));
    }
}
