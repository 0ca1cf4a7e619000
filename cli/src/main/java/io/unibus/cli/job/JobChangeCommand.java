package io.unibus.cli.job;

import io.unibus.cli.job.table.JobCells;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.ConfirmationPrompt;
import io.unibus.client.ClientException;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.internal.inspect.JobChange;
import io.unibus.client.internal.inspect.JobSelection;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQueue;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import picocli.CommandLine.Command;
import picocli.CommandLine.IExitCodeGenerator;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** A command that changes jobs of a queue. A job that cannot be changed is reported, and does not hold up the others. */
abstract class JobChangeCommand extends JobRoomCommand implements IExitCodeGenerator {
    private static final String WHO =
            "Only a job's submitter and the owners of the queue may do this. The exit code is 1 if a chosen job is left out.";
    private static final String ASKS =
            "With --state or --service, it counts the jobs, and asks before it changes them. ";

    @Parameters(
            index = "1..*",
            arity = "0..*",
            paramLabel = "ID",
            description = "A job's id, or its first six or more characters.")
    private List<String> ids = List.of();

    @Mixin
    private final JobFilter filter = new JobFilter();

    @Mixin
    private final ConfirmationPrompt confirmation = new ConfirmationPrompt();

    private final JobChange kind;
    private final String pastTense;
    private ExitCode exitCode = ExitCode.OK;

    JobChangeCommand(JobChange kind, String pastTense) {
        this.kind = kind;
        this.pastTense = pastTense;
    }

    /** Changes a job, and returns what has become of it. */
    abstract String change(JobHandle job);

    @Override
    protected final void run(Identity identity, ControlPlaneClient client) {
        filter.check(spec, kind, !ids.isEmpty());
        if (ids.isEmpty()) {
            withJobs(identity, this::changeAll);
        } else {
            withJobs(identity, jobs -> ids.forEach(id -> changeOrReport(jobs, id)));
        }
    }

    private void changeAll(JobQueue jobs) {
        JobSelection chosen = filter.select(jobs, kind);
        filter.doubtIn(jobs).ifPresent(notices()::tell);
        reportLeftOut(chosen.notPermitted(), "only an owner, or a submitter who still has the right, can change a job");
        reportLeftOut(chosen.strandedChildren(), "a child is retried only with its root job");
        if (kind != JobChange.RETRY && chosen.count() > 0) {
            confirm(chosen);
        }
        AtomicInteger changed = new AtomicInteger();
        try {
            changed.set(chosen.apply(changed::set));
        } catch (ClientException e) {
            notices()
                    .tell(pastTense + " at least " + changed + " of " + filter.describe(chosen.count(), kind)
                            + ": repeat the command for the rest");
            throw e;
        }
        out().println(pastTense + " " + filter.describe(changed.get(), kind));
        reportLeftOut(chosen.count() - changed.get(), "the state has changed since the count");
    }

    private void confirm(JobSelection chosen) {
        err().println("This will " + spec.name() + " " + filter.describe(chosen.count(), kind)
                + ", and cannot be undone."
                + (chosen.ofOthers() > 0 ? " Submitted by other members: " + chosen.ofOthers() + "." : "")
                + (chosen.descendants() > 0
                        ? " Further children that go with them: " + chosen.descendants() + "."
                        : ""));
        if (filter.phasesFor(kind).contains(JobPhase.DELAYED)) {
            err().println("Delayed jobs include those that wait for an answer, a signal or children.");
        }
        err().flush();
        confirmation.require(err(), "Go on?");
    }

    private void reportLeftOut(int count, String reason) {
        if (count > 0) {
            report(count + (count == 1 ? " job is" : " jobs are") + " left out: " + reason);
        }
    }

    private void changeOrReport(JobQueue jobs, String id) {
        try {
            JobHandle job = find(jobs, id);
            out().println("job " + job.id() + " " + change(job));
        } catch (FatalException e) {
            report(e.getMessage());
        } catch (ProblemException e) {
            if (!e.hasCode("job-not-yours")
                    && !e.hasCode("job-ambiguous")
                    && !e.hasCode("job-is-child")
                    && !e.hasCode("right-missing")) {
                throw e;
            }
            report("job " + id + ": " + e.detail() + " (" + e.code() + ")");
        }
    }

    private void report(String refusal) {
        notices().tell(refusal);
        exitCode = ExitCode.UNEXPECTED;
    }

    private static FatalException refusal(JobHandle job, String rule) {
        return new FatalException(
                ExitCode.UNEXPECTED, "job " + job.id() + " is " + JobCells.state(job.details()) + ": " + rule);
    }

    @Override
    public final int getExitCode() {
        return exitCode.code();
    }

    @Command(
            name = "cancel",
            preprocessor = PhaseArguments.class,
            description = {"Cancel jobs that wait or run.", "", ASKS + WHO},
            footer = {
                "",
                "Examples:",
                "  unibus job cancel team.jobs 3fa9c1",
                "  unibus job cancel team.jobs --state waiting,delayed --service mail"
            })
    static final class Cancel extends JobChangeCommand {
        Cancel() {
            super(JobChange.CANCEL, "cancelled");
        }

        @Override
        String change(JobHandle job) {
            boolean isAccepted = job.cancel();
            JobPhase phase = job.details().phase();
            if (phase == JobPhase.CANCELLED) {
                return "is cancelled";
            }
            if (!isAccepted || phase == JobPhase.DONE) {
                throw refusal(job, "it has ended before it could be cancelled");
            }
            return "is cancelled as soon as its handler has stopped";
        }
    }

    @Command(
            name = "retry",
            preprocessor = PhaseArguments.class,
            description = {
                "Give failed jobs all their attempts again.",
                "",
                "A job keeps its id, its steps and its errors. " + WHO
            },
            footer = {
                "",
                "Examples:",
                "  unibus job retry team.jobs 3fa9c1 77b02e",
                "  unibus job retry team.jobs --state failed --service mail"
            })
    static final class Retry extends JobChangeCommand {
        Retry() {
            super(JobChange.RETRY, "retried");
        }

        @Override
        String change(JobHandle job) {
            if (!job.retry()) {
                throw refusal(job, "only a failed job that the queue still keeps can be retried");
            }
            return "waits for a worker again";
        }
    }

    @Command(
            name = "forget",
            preprocessor = PhaseArguments.class,
            description = {"Drop failed jobs, and free their keys and their space.", "", ASKS + WHO},
            footer = {
                "",
                "Examples:",
                "  unibus job forget team.jobs 3fa9c1",
                "  unibus job forget team.jobs --state failed"
            })
    static final class Forget extends JobChangeCommand {
        Forget() {
            super(JobChange.FORGET, "forgot");
        }

        @Override
        String change(JobHandle job) {
            if (!job.forget()) {
                throw refusal(job, "only a failed job that the queue still keeps can be forgotten");
            }
            return "is forgotten";
        }
    }
}
