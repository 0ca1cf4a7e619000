package io.unibus.cli.job;

import io.unibus.cli.job.selection.BulkChange;
import io.unibus.cli.job.selection.JobFilter;
import io.unibus.cli.job.selection.PhaseArguments;
import io.unibus.cli.job.table.JobCells;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.ConfirmationPrompt;
import io.unibus.client.BusRoom;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.internal.inspect.JobChange;
import io.unibus.client.internal.inspect.QueueAdmin;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobDetails.UndoState;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQueue;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.IExitCodeGenerator;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A command that changes jobs of a queue. A job that cannot be changed is reported, and does not hold up the others. */
abstract class JobChangeCommand extends JobRoomCommand implements IExitCodeGenerator {
    private static final String WHO =
            "Only a job's submitter and the managers of its service may do this. The exit code is 1 if a chosen job is left out.";
    private static final String ASKS =
            "With --state or --service, it counts the jobs, and asks before it changes them. ";
    private static final Set<String> REFUSALS_OF_ONE_JOB = Set.of(
            "job-not-yours", "job-ambiguous", "job-is-child", "job-undone", "right-missing", "queue-not-upgraded");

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

    private ExitCode exitCode = ExitCode.OK;

    /** Returns the changes that it makes to jobs in different states. The first applies unless a state is given. */
    abstract List<JobChange> changes();

    /** Changes a job, and returns what has become of it. */
    abstract String change(JobQueue jobs, JobHandle job);

    @Override
    protected final void run(Identity identity, ControlPlaneClient client) {
        filter.check(spec, changes(), !ids.isEmpty());
        if (ids.isEmpty()) {
            inRoom(identity, notices(), (bus, room) -> changeAll(room));
        } else {
            withJobs(identity, jobs -> ids.forEach(id -> changeOrReport(jobs, id)));
        }
    }

    private void changeAll(BusRoom room) {
        JobQueue jobs = room.jobs();
        List<BulkChange> counted = filter.chosenAmong(changes()).stream()
                .map(kind -> BulkChange.count(jobs, filter, kind, notices()::tell, this::report))
                .toList();
        filter.doubtIn(jobs).ifPresent(notices()::tell);
        for (BulkChange change : counted) {
            if (change.warn(err(), "In the queue " + room.subject() + " " + onBus())) {
                confirmation.require(err(), "Change the jobs of " + room.subject() + "?");
            }
        }
        counted.forEach(change -> change.apply(out()));
    }

    private void changeOrReport(JobQueue jobs, String id) {
        try {
            JobHandle job = find(jobs, id);
            out().println("job " + job.id() + " " + change(jobs, job));
        } catch (FatalException e) {
            report(e.getMessage());
        } catch (ProblemException e) {
            if (REFUSALS_OF_ONE_JOB.stream().noneMatch(e::hasCode)) {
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
            description = {
                "Cancel jobs that wait or run.",
                "",
                "If a job's steps have undos, it ends when a worker has run those. " + ASKS + WHO
            },
            footer = {
                "",
                "Examples:",
                "  unibus job cancel team.jobs 3fa9c1",
                "  unibus job cancel team.jobs --state waiting,delayed --service mail"
            })
    static final class Cancel extends JobChangeCommand {
        @Option(
                names = "--force",
                description = "Skip the undos, so that the effects of the steps stay. Only for managers.")
        private boolean force;

        @Override
        List<JobChange> changes() {
            return List.of(force ? JobChange.FORCE_CANCEL : JobChange.CANCEL);
        }

        @Override
        String change(JobQueue jobs, JobHandle job) {
            QueueAdmin admin = QueueAdmin.of(jobs);
            boolean skipsUndos = force && admin.hasUndos(job.id());
            boolean isAccepted = force ? job.forceCancel() : job.cancel();
            boolean hasUndos = !force && admin.hasUndos(job.id());
            JobDetails now = job.details();
            if (now.replacedBy().isPresent()) {
                throw refusal(job, "cancel job " + now.replacedBy().get() + ", which has taken its place");
            }
            if (now.undo().equals(Optional.of(UndoState.FAILED))) {
                return outcomeOf(job, now, UndoState.FAILED);
            }
            if (now.phase() != JobPhase.CANCELLED && (!isAccepted || now.phase() == JobPhase.DONE)) {
                throw refusal(job, "it has ended before it could be cancelled");
            }
            if (now.undo().isPresent() && !force) {
                return outcomeOf(job, now, now.undo().get());
            }
            return (now.phase() == JobPhase.CANCELLED
                            ? "is cancelled"
                            : "is cancelled as soon as its handler has stopped")
                    + (hasUndos ? ", and a worker then undoes its steps" : "")
                    + (skipsUndos ? ", and its undos are skipped" : "");
        }

        private String outcomeOf(JobHandle job, JobDetails now, UndoState undo) {
            String cause = now.isCancelling() || now.phase() == JobPhase.CANCELLED ? "is cancelled" : "has failed";
            return switch (undo) {
                case UNDOING -> cause + ", and a worker now undoes its steps";
                case UNDONE -> cause + ", and its steps are undone";
                case SKIPPED -> cause + ", and its undos are skipped";
                case FAILED ->
                    throw refusal(
                            job,
                            commandText("retry", job.id()) + " goes on undoing, and " + commandText("forget", job.id())
                                    + " gives that up");
            };
        }
    }

    @Command(
            name = "retry",
            preprocessor = PhaseArguments.class,
            description = {
                "Give failed jobs all their attempts again, or run delayed jobs now.",
                "",
                "A job keeps its id, its steps and its errors. If an undo has failed, it goes on undoing. --service"
                        + " alone chooses the failed jobs. --state delayed asks first, and leaves out the jobs that sleep"
                        + " or wait for something. " + WHO
            },
            footer = {
                "",
                "Examples:",
                "  unibus job retry team.jobs 3fa9c1 77b02e",
                "  unibus job retry team.jobs --state failed --service mail",
                "  unibus job retry team.jobs --state delayed --service mail"
            })
    static final class Retry extends JobChangeCommand {
        @Override
        List<JobChange> changes() {
            return List.of(JobChange.RETRY, JobChange.RUN_NOW);
        }

        @Override
        String change(JobQueue jobs, JobHandle job) {
            JobDetails before = job.details();
            if (before.stuck().isPresent()) {
                throw refusal(job, "deploy its earlier handler, or see `unibus job unstick --help`");
            }
            if (before.phase() == JobPhase.DELAYED) {
                if (!job.runNow() && job.details().phase() == JobPhase.DELAYED) {
                    throw refusal(job, BulkChange.SLEEP_GOES_ON);
                }
                return "is no longer delayed";
            }
            if (!job.retry()) {
                throw refusal(job, "only a delayed job, or a failed one that the queue still keeps, can be retried");
            }
            return before.undo().equals(Optional.of(UndoState.FAILED))
                    ? "waits for a worker, which goes on undoing its steps"
                    : "waits for a worker again";
        }
    }

    @Command(
            name = "unstick",
            preprocessor = PhaseArguments.class,
            description = {
                "Let stuck jobs take the new path of their handler.",
                "",
                "A job is stuck if a changed handler no longer reaches its stored steps. It then runs the new steps,"
                        + " and the effects of the old ones stay. Check first that no effect can happen twice. " + ASKS
                        + "Only the managers of a job's service may do this. The exit code is 1 if a chosen job is left out."
            },
            footer = {
                "",
                "Examples:",
                "  unibus job unstick team.jobs 3fa9c1",
                "  unibus job unstick team.jobs --service order"
            })
    static final class Unstick extends JobChangeCommand {
        @Override
        List<JobChange> changes() {
            return List.of(JobChange.ACCEPT_NEW_PATH);
        }

        @Override
        String change(JobQueue jobs, JobHandle job) {
            if (!job.acceptNewPath()) {
                throw refusal(job, "it is not stuck");
            }
            return "goes on with the new path of its handler";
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
        @Override
        List<JobChange> changes() {
            return List.of(JobChange.FORGET);
        }

        @Override
        String change(JobQueue jobs, JobHandle job) {
            if (!job.forget()) {
                throw refusal(job, "only a failed job that the queue still keeps can be forgotten");
            }
            return "is forgotten";
        }
    }
}
