package io.unibus.ordinary;

import io.unibus.client.BusRoom;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobRequest;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Takes the jobs of one handler to their ends in one setup, in a service of their own.
 *
 * <p>When all jobs have parked at a signal that begins with {@code go}, or are stuck, the next worker takes over, and the signal comes.
 * A single job also changes its worker during a backoff or a sleep, and before a retry by hand.
 */
final class Trial {
    private static final Polling POLLING = Polling.everyMillis(250);

    /** Leaves the time to change workers between two attempts. */
    private static final Duration LONG_BACKOFF = Duration.ofSeconds(4);

    private final Expectation expectation;
    private final Setup setup;
    private final Map<Version, WorkerProcess> workers;
    private final BusRoom room;
    private final Path directory;
    private final String service;
    private final Verdict verdict;

    /** The due times at which the worker has changed. */
    private final Set<Instant> usedDelays = new HashSet<>();

    private List<JobHandle> jobs = List.of();
    private int turn;

    Trial(Verdict verdict, Map<Version, WorkerProcess> workers, BusRoom room, Path directory) {
        this.expectation = verdict.expectation;
        this.setup = verdict.setup;
        this.workers = workers;
        this.room = room;
        this.directory = directory;
        this.service = directory.getFileName().toString();
        this.verdict = verdict;
    }

    void start() throws IOException {
        Files.createDirectory(directory);
        jobs = room.jobs()
                .submitAll(IntStream.range(0, expectation.jobs)
                        .mapToObj(this::request)
                        .toList());
        work();
    }

    private JobRequest request(int number) {
        int stops = expectation.leavesWaitOpen ? 0 : setup.stops();
        JobRequest request = expectation.request(service, number).header("stops", String.valueOf(stops));
        return changesWorkersInDelays() ? request.backoff(LONG_BACKOFF) : request;
    }

    Verdict finish() throws IOException {
        List<JobDetails> ends = runToEnd();
        if (expectation.isRetriedByHand && ends.get(0).phase() == JobPhase.FAILED) {
            changeWorkers();
            jobs.forEach(JobHandle::retry);
            ends = runToEnd();
        }
        jobs.forEach(JobHandle::cancel);
        judge(ends);
        return verdict;
    }

    /** Returns the jobs when each has ended, or is stuck with the last worker, or when one hangs. */
    private List<JobDetails> runToEnd() {
        while (true) {
            List<JobDetails> resting = jobs.stream().map(this::awaitRest).toList();
            if (verdict.has(Symptom.HANGS) || resting.stream().allMatch(this::isAtEnd)) {
                return resting;
            }
            changeWorkers();
            for (int number = 0; number < jobs.size(); number++) {
                JobHandle job = jobs.get(number);
                awaitedGo(resting.get(number)).ifPresent(signal -> job.signal(signal, ""));
                resting.get(number).due().ifPresent(usedDelays::add);
            }
        }
    }

    /** Waits until a job has ended or needs this trial. It returns at once if another job hangs. */
    private JobDetails awaitRest(JobHandle job) {
        List<JobDetails> seen = new ArrayList<>(List.of(job.details()));
        boolean isInTime = POLLING.holdsWithin(HangLimit.DURATION, () -> {
            seen.set(0, job.details());
            return verdict.has(Symptom.HANGS) || rests(seen.get(0)) || waitsForEver(seen.get(0));
        });
        JobDetails details = seen.get(0);
        if (!isInTime || waitsForEver(details)) {
            verdict.add(Symptom.HANGS, "a job is %s after the steps %s".formatted(details.phase(), details.steps()));
        }
        return details;
    }

    private boolean rests(JobDetails job) {
        boolean isInNewDelay = job.phase() == JobPhase.DELAYED
                && job.due().filter(due -> !usedDelays.contains(due)).isPresent();
        boolean mayChangeWorkers = changesWorkersInDelays() && hasNextTurn();
        return job.ended().isPresent()
                || awaitedGo(job).isPresent()
                || (isInNewDelay && (mayChangeWorkers || job.stuck().isPresent()));
    }

    private boolean isAtEnd(JobDetails job) {
        return job.ended().isPresent() || (job.stuck().isPresent() && !hasNextTurn());
    }

    /** Returns whether a job has parked for a signal that nobody will send, or for longer than any test. */
    private static boolean waitsForEver(JobDetails job) {
        return job.phase() == JobPhase.DELAYED
                && job.awaitedSignal().filter(Trial::isGo).isEmpty()
                && job.due()
                        .filter(Instant.now().plus(Duration.ofHours(1))::isAfter)
                        .isEmpty();
    }

    /** Returns the signal of this trial that a parked job lacks. */
    private static Optional<String> awaitedGo(JobDetails job) {
        return job.awaitedSignal()
                .filter(name -> job.phase() == JobPhase.DELAYED && isGo(name))
                .filter(name ->
                        job.signals().stream().noneMatch(signal -> signal.name().equals(name)));
    }

    private static boolean isGo(String signal) {
        return signal.startsWith("go");
    }

    private boolean changesWorkersInDelays() {
        return setup.isMixed() && expectation.jobs == 1;
    }

    private boolean hasNextTurn() {
        return turn < setup.turns.size() - 1;
    }

    private void changeWorkers() {
        if (hasNextTurn()) {
            worker().stop(service);
            turn++;
            work();
        }
    }

    private WorkerProcess worker() {
        return workers.get(setup.turns.get(turn));
    }

    private void work() {
        worker().work(service, room.id().value(), expectation.key(), expectation.slots, expectation.parksAtOnce);
    }

    private void judge(List<JobDetails> ends) throws IOException {
        if (setup.turns.contains(Version.THIS_TREE)) {
            workers.get(Version.THIS_TREE)
                    .pacedReplays(service, jobs.stream().map(JobHandle::id).toList())
                    .forEach(warning -> verdict.add(Symptom.PACED, warning));
        }
        for (int number = 0; number < jobs.size(); number++) {
            JobDetails job = ends.get(number);
            boolean isDone = job.phase() == JobPhase.DONE;
            boolean hasFailed = job.phase() == JobPhase.FAILED;
            judgeEffects(number, isDone || (hasFailed && expectation.fails));
            if (isDone) {
                judgeDone(number, job);
            } else if (hasFailed) {
                judgeFailed(job);
            } else if (job.stuck().isPresent()) {
                verdict.add(Symptom.STUCK, "a job is stuck: " + job.stuck().orElseThrow());
                judgeWords(job.stuck().orElseThrow());
            }
        }
    }

    /** Lets a job lack effects only if it has not come to the end of its handler. */
    private void judgeEffects(int number, boolean isComplete) throws IOException {
        List<String> effects = World.effects(directory, String.valueOf(number));
        List<String> missing = new ArrayList<>(expectation.effects);
        if (!effects.stream().allMatch(missing::remove) || (isComplete && !missing.isEmpty())) {
            verdict.add(Symptom.EFFECTS, "job " + number + " has the effects " + effects);
        }
    }

    private void judgeDone(int number, JobDetails job) {
        String result = jobs.get(number).await(HangLimit.DURATION).text();
        if (expectation.fails || !result.equals(expectation.result.replace("#", String.valueOf(number)))) {
            verdict.add(Symptom.RESULT, "job " + number + " has the result " + result);
        }
        int attempts = job.info().attempts();
        int most = expectation.mostAttempts * (expectation.isRetriedByHand ? 2 : 1);
        if (attempts < expectation.leastAttempts || attempts > most) {
            verdict.add(Symptom.ATTEMPTS, "job " + number + " took " + attempts + " attempts: " + errorsOf(job));
        }
    }

    private void judgeFailed(JobDetails job) {
        List<String> errors = errorsOf(job);
        if (!expectation.fails) {
            verdict.add(Symptom.FAILS, "a job has failed: " + errors);
        }
        judgeWords(errors.get(errors.size() - 1));
    }

    private void judgeWords(String error) {
        if (setup.turns.get(turn) == Version.THIS_TREE
                && !expectation.errorWords.stream().allMatch(error::contains)) {
            verdict.add(Symptom.UNCLEAR_ERROR, "'" + error + "' does not name " + expectation.errorWords);
        }
    }

    private static List<String> errorsOf(JobDetails job) {
        return job.errors().stream()
                .map(error -> error.code() + ": " + error.text())
                .toList();
    }
}
