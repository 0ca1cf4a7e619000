package io.unibus.replay;

import io.unibus.client.ProblemException;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.OpenQuestion;
import io.unibus.replay.BranchOp.Cause;
import io.unibus.replay.EffectJudge.Breach;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Plays the people around the job of one {@link BranchTrial}: it sends each signal and answer at its cue. One thread advances it. */
final class BranchJob {
    /** The time after which a wait gets what was meant for a parked job. A step behind a lock keeps its job from parking. */
    private static final long PARKING_LIMIT_MILLIS = 8_000;

    /** A job stays stuck if so many of its runs have diverged for good. A busy machine can cause one or two. */
    private static final int STUCK_RUNS = 3;

    /** No handler plans an error so often. The pauses between further attempts would look like a hang. */
    private static final int MAX_FAILURES = 12;

    final BranchTrial trial;
    final JobHandle handle;
    private final Executor people;
    private final List<BranchOp.Cued> waits;

    /** For each wait, whether its signal or answer has been stored. */
    private final Map<Integer, CompletableFuture<Boolean>> sendings = new HashMap<>();

    /** The ids of the open questions, by their names. */
    private final Map<String, String> listed = new HashMap<>();

    private final Set<String> everListed = new HashSet<>();
    private final Set<Instant> endsOfStuckPauses = new HashSet<>();
    private JobPhase phase = JobPhase.WAITING;

    BranchJob(BranchTrial trial, JobHandle handle, Executor people) {
        this.trial = trial;
        this.handle = handle;
        this.people = people;
        this.waits = trial.handler.find(BranchOp.Cued.class).toList();
    }

    /**
     * Does what is due, and returns whether the trial is over.
     *
     * @param isHeld whether the job must be left in one of its first three waits
     */
    boolean advance(List<OpenQuestion> questions, boolean isHeld) {
        JobDetails now = handle.details();
        if (now.phase() != phase) {
            phase = now.phase();
            trial.tell(
                    "the job is " + phase,
                    judge -> now.errors()
                            .forEach(error ->
                                    judge.attemptFailed(error.code(), error.text(), System.currentTimeMillis())));
        }
        if (now.stuck().isPresent() && now.due().filter(endsOfStuckPauses::add).isPresent()) {
            trial.tell("the job is stuck: " + now.stuck().get(), EffectJudge::diverged);
            if (endsOfStuckPauses.size() == STUCK_RUNS) {
                trial.fail(Breach.STUCK, now.stuck().get());
            }
        }
        long failures = now.errors().stream()
                .filter(error -> error.code().equals("planned"))
                .count();
        if (failures > MAX_FAILURES) {
            trial.fail(Breach.FAILURE, "the attempts fail again and again");
        }
        if (phase == JobPhase.FAILED) {
            trial.fail(
                    Breach.FAILURE,
                    "the job has failed as " + now.info().error().orElseThrow());
        }
        if (phase == JobPhase.DONE || !trial.isRight()) {
            return true;
        }
        see(questions);
        sendings.values().removeIf(sending -> !sending.getNow(true));
        for (BranchOp.Cued wait : waits) {
            boolean isKeptBack = isHeld && (wait.cue().cause() == Cause.PARKING || sendings.size() >= trial.seed % 3);
            if (!isKeptBack && !sendings.containsKey(wait.id()) && isDue(wait)) {
                Optional<String> question = Optional.ofNullable(listed.get("n" + wait.id()));
                sendings.put(wait.id(), CompletableFuture.supplyAsync(() -> send(wait.id(), question), people));
            }
        }
        return false;
    }

    private void see(List<OpenQuestion> questions) {
        Map<String, String> before = Map.copyOf(listed);
        listed.clear();
        questions.forEach(question -> listed.put(question.name(), question.id()));
        everListed.addAll(listed.keySet());
        if (!listed.equals(before)) {
            trial.note("the open questions are " + listed.keySet());
        }
    }

    private boolean isDue(BranchOp.Cued wait) {
        if (wait instanceof BranchOp.Ask && !listed.containsKey("n" + wait.id())) {
            return false;
        }
        int argument = wait.cue().argument();
        return switch (wait.cue().cause()) {
            case TIME -> hasLasted(wait, argument);
            case PARKING -> hasLasted(wait, phase == JobPhase.DELAYED ? 0 : PARKING_LIMIT_MILLIS);
            case WORK -> trial.ask(judge -> judge.hasWorked(argument));
            case LISTING -> everListed.contains("n" + argument);
            case CLOSING -> hasLasted(wait, 0) && !listed.containsKey("n" + argument);
            case NEVER -> false;
        };
    }

    private boolean hasLasted(BranchOp.Cued wait, long millis) {
        return trial.ask(judge -> judge.hasLasted(wait.id(), millis, System.currentTimeMillis()));
    }

    private boolean send(int id, Optional<String> question) {
        trial.tell("#" + id + " is sent", judge -> judge.sending(id));
        try {
            if (question.isPresent()) {
                handle.answer("v" + id, Optional.empty(), question);
            } else {
                handle.signal("n" + id, "v" + id);
            }
            return true;
        } catch (ProblemException e) {
            if (!e.hasCode("job-ended") && !e.hasCode("question-closed")) { // which the loser of a race may meet
                trial.fail(Breach.FAILURE, "#" + id + " is refused: " + e);
            }
            return false;
        }
    }

    void giveUp() {
        JobDetails now = handle.details();
        trial.fail(
                Breach.HANG, now.phase() + " for " + now.waitsFor() + " until " + now.due() + " with " + now.steps());
    }
}
