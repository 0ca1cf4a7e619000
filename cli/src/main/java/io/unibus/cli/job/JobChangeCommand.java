package io.unibus.cli.job;

import io.unibus.cli.job.table.JobCells;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQueue;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.IExitCodeGenerator;
import picocli.CommandLine.Parameters;

/** A command that changes jobs of a queue. A job that cannot be changed is reported, and does not hold up the others. */
abstract class JobChangeCommand extends JobRoomCommand implements IExitCodeGenerator {
    private static final String WHO = "Only a job's submitter and the owners of the queue may do this.";

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "ID",
            description = "A job's id, or its first six or more characters.")
    private List<String> ids = List.of();

    private ExitCode exitCode = ExitCode.OK;

    /** Changes a job, and returns what has become of it. */
    abstract String change(JobHandle job);

    @Override
    protected final void run(Identity identity, ControlPlaneClient client) {
        withJobs(identity, jobs -> ids.forEach(id -> changeOrReport(jobs, id)));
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
            description = {"Cancel jobs that wait or run.", "", WHO},
            footer = {"", "Examples:", "  unibus job cancel team.jobs 3fa9c1"})
    static final class Cancel extends JobChangeCommand {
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
            description = {
                "Give failed jobs all their attempts again.",
                "",
                "A job keeps its id, its steps and its errors. " + WHO
            },
            footer = {"", "Examples:", "  unibus job retry team.jobs 3fa9c1 77b02e"})
    static final class Retry extends JobChangeCommand {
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
            description = {"Drop failed jobs, and free their keys and their space.", "", WHO},
            footer = {"", "Examples:", "  unibus job forget team.jobs 3fa9c1"})
    static final class Forget extends JobChangeCommand {
        @Override
        String change(JobHandle job) {
            if (!job.forget()) {
                throw refusal(job, "only a failed job that the queue still keeps can be forgotten");
            }
            return "is forgotten";
        }
    }
}
