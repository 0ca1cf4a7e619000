package io.unibus.client.internal.run;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.unibus.client.call.CallPart;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobSleepException;
import io.unibus.client.job.StepOption;
import io.unibus.client.job.StepUndo;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The run of a job that is undoing. It replays the handler up to the last step whose undo is due. Inside the call of that step, a second
 * run of steps then runs the undos. Thread-safe.
 */
final class UndoRun {
    /** The run of steps in which the undos take place. */
    interface StepRunner {
        void run(JobHandler handler) throws Exception;

        <T> T step(
                String name,
                StepValue<T> form,
                Optional<StepOption> option,
                Optional<Duration> timeout,
                Callable<T> work)
                throws Exception;

        Optional<String> stepOf(Throwable thrown);
    }

    private final IncomingJob job;
    private final RunHost host;
    private final UndoReplayHost replay;
    private final Function<Supplier<List<RunEvent>>, StepRunner> runnerAfter;

    /** The options of the stored steps that the replay has met, in any order. */
    private final Map<String, StepOption> met = new ConcurrentHashMap<>();

    /** Completes with the error that has ended the undos, if there is one. */
    private final CompletableFuture<Optional<Throwable>> outcome = new CompletableFuture<>();

    private volatile List<String> due = List.of();
    private volatile Optional<StepRunner> undos = Optional.empty();

    /** @param runnerAfter makes a run of steps that has these past events */
    UndoRun(IncomingJob job, RunHost host, Function<Supplier<List<RunEvent>>, StepRunner> runnerAfter) {
        this.runnerAfter = runnerAfter;
        this.job = job;
        this.host = host;
        this.replay = new UndoReplayHost(host);
    }

    RunHost replayHost() {
        return replay;
    }

    /** Returns once all undos are stored. A handler that uses no operation may pass the job to a program, which then runs them. */
    void run(JobHandler handler) throws Exception {
        due = host.dueUndos();
        if (due.isEmpty()) {
            return;
        }
        replay.load();
        Optional<Exception> thrown = Optional.empty();
        try {
            handler.handle(job);
        } catch (Exception e) {
            if (!replay.hasOperations()) {
                throw e;
            }
            thrown = Optional.of(e).filter(error -> !(error instanceof JobSleepException));
        }
        if (!job.isCancelled()) {
            undoOnce(thrown.map(e ->
                            "a replay has ended before it with " + e.getClass().getName())
                    .orElse("a replay does not reach it"));
        }
        if (replay.isSearching()) {
            return;
        }
        boolean unused = outcome.isDone() || host.threads().await(outcome, BoundedWaits.FOR_EVER);
        Throwable error = outcome.join().orElse(null);
        if (error instanceof Error fault) {
            throw fault;
        }
        if (error instanceof Exception failure) {
            throw failure;
        }
    }

    /** Takes a step that has just begun. If it is the last one to look for, this runs the undos, and then ends the replay. */
    void meet(RunOperation step, RunOrder order) {
        if (replay.isSearching() && order.query(run -> run.past().isStored(step))) {
            met.put(step.stored, step.option);
            if (due.contains(step.stored) && met.keySet().containsAll(due) && undoOnce("")) {
                order.failed(step, new JobSleepException("nothing, since it has undone its steps"), "");
            }
        }
    }

    /** Keeps a step pending until the replay ends, unless it only repeats its past. */
    void holdBack(RunOperation step, RunOrder order) {
        if (!replay.isSearching()
                || order.query(run -> !run.past().isStored(step)
                        && run.past().failureOf(step.id).isEmpty())) {
            order.pending(step);
            order.awaitTurn(step);
        }
    }

    Optional<String> stepOf(Throwable thrown) {
        return undos.flatMap(steps -> steps.stepOf(thrown));
    }

    /** Runs the undos on this thread, and returns false if they have begun before. */
    @CanIgnoreReturnValue
    private boolean undoOnce(String whyUnmet) {
        if (!replay.claimUndos()) {
            return false;
        }
        try {
            StepRunner steps = runnerAfter.apply(replay::eventsOfUndos);
            undos = Optional.of(steps);
            steps.run(same -> undoAll(steps, whyUnmet));
            outcome.complete(Optional.empty());
        } catch (Exception | Error e) {
            outcome.complete(Optional.of(e));
        } finally {
            replay.endUndos();
        }
        return true;
    }

    private void undoAll(StepRunner steps, String whyUnmet) throws Exception {
        List<String> stored = host.steps(0);
        List<String> left = host.dueUndos();
        for (int i = stored.size() - 1; i >= 0; i--) {
            String step = stored.get(i);
            Optional<StepOption> option = Optional.ofNullable(met.get(step));
            Optional<StepUndo<CallPart>> undo = option.flatMap(StepOption::undoOfStored);
            if (undo.isPresent()) {
                StepOption tries = StepOption.attempts(
                        option.get().maxAttempts(), option.get().firstPause());
                var unused = steps.step(
                        StepNames.ofUndo(step),
                        StepValue.TEXT,
                        Optional.of(tries.and(StepOption.INDEPENDENT)),
                        Optional.empty(),
                        () -> {
                            undo.get().undo(job.findStep(step).orElseThrow());
                            return "";
                        });
            } else if (left.contains(step)) {
                throw RunUndos.missing(step, option.isPresent() ? "the handler now gives it none" : whyUnmet);
            }
        }
    }
}
