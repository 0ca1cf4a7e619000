package io.unibus.ordinary;

import io.unibus.client.BusRoom;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobPhase;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Takes the jobs of one handler to their ends in one setup, in a service of their own. */
final class Trial {
    private static final String SIGNAL = "go";
    private static final Polling POLLING = Polling.everyMillis(250);

    private final Expectation expectation;
    private final Setup setup;
    private final Map<Version, WorkerProcess> workers;
    private final BusRoom room;
    private final Path directory;
    private final String service;
    private final Verdict verdict;
    private List<JobHandle> jobs = List.of();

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
                        .mapToObj(number -> expectation.request(service, number))
                        .toList());
        work(setup.first);
    }

    Verdict finish() throws IOException {
        if (awaitAll(job -> hasEnded(job) || awaitedSignal(job).equals(Optional.of(SIGNAL)))) {
            if (setup.last != setup.first) {
                workers.get(setup.first).stop(service);
                work(setup.last);
            }
            jobs.forEach(job -> job.signal(SIGNAL, ""));
            awaitAll(Trial::hasEnded);
        }
        judge();
        jobs.forEach(JobHandle::cancel);
        return verdict;
    }

    private void work(Version version) {
        boolean parksAtOnce = expectation.parksAtOnce && version.hasTodaysRules();
        workers.get(version).work(service, room.id().value(), expectation.key(), expectation.slots, parksAtOnce);
    }

    /** Waits until each job meets a condition. Returns false if one hangs. */
    private boolean awaitAll(Predicate<JobDetails> condition) {
        for (JobHandle job : jobs) {
            boolean isInTime = POLLING.holdsWithin(HangLimit.DURATION, () -> {
                JobDetails details = job.details();
                return condition.test(details) || isStuck(details);
            });
            JobDetails details = job.details();
            if (!isInTime || isStuck(details)) {
                verdict.add(
                        Symptom.HANGS, "a job is %s after the steps %s".formatted(details.phase(), details.steps()));
                return false;
            }
        }
        return true;
    }

    /** Returns whether a job has parked for a signal that nobody will send, or for longer than any test. */
    private static boolean isStuck(JobDetails job) {
        return job.phase() == JobPhase.DELAYED
                && !job.awaitedSignal().equals(Optional.of(SIGNAL))
                && job.due()
                        .filter(Instant.now().plus(Duration.ofHours(1))::isAfter)
                        .isEmpty();
    }

    private static Optional<String> awaitedSignal(JobDetails job) {
        return job.phase() == JobPhase.DELAYED ? job.awaitedSignal() : Optional.empty();
    }

    private static boolean hasEnded(JobDetails job) {
        return job.ended().isPresent();
    }

    private List<String> lostPatience(Version version) throws IOException {
        return workers.get(version)
                .lostPatience(service, jobs.stream().map(JobHandle::id).toList());
    }

    private void judge() throws IOException {
        for (Version version : Version.values()) {
            Symptom symptom = version.hasTodaysRules() ? Symptom.STALLS_NOW : Symptom.STALLS;
            lostPatience(version).forEach(warning -> verdict.add(symptom, warning));
        }
        for (int number = 0; number < jobs.size(); number++) {
            JobDetails details = jobs.get(number).details();
            if (details.phase() == JobPhase.DONE) {
                judgeDone(number, details);
            } else if (hasEnded(details)) {
                judgeFailed(details);
            }
        }
    }

    private void judgeDone(int number, JobDetails details) throws IOException {
        String result = jobs.get(number).await(HangLimit.DURATION).text();
        if (!result.equals(expectation.result.replace("#", String.valueOf(number)))) {
            verdict.add(Symptom.RESULT, "job " + number + " has the result " + result);
        }
        Path file = directory.resolve(number + ".effects");
        List<String> effects = Files.exists(file) ? Files.readAllLines(file) : List.of();
        if (!sorted(effects).equals(sorted(expectation.effects))) {
            verdict.add(Symptom.EFFECTS, "job " + number + " has the effects " + effects);
        }
        int attempts = details.info().attempts();
        if (attempts < expectation.leastAttempts || attempts > expectation.mostAttempts) {
            verdict.add(Symptom.ATTEMPTS, "job " + number + " took " + attempts + " attempts: " + errorsOf(details));
        }
    }

    private void judgeFailed(JobDetails details) {
        List<String> errors = errorsOf(details);
        verdict.add(Symptom.FAILS, "a job has failed: " + errors);
        if (setup.last == Version.THIS_TREE && !errors.get(errors.size() - 1).contains(expectation.errorWords)) {
            verdict.add(Symptom.UNCLEAR_ERROR, "its last error does not name " + expectation.errorWords);
        }
    }

    private static List<String> errorsOf(JobDetails job) {
        return job.errors().stream()
                .map(error -> error.code() + ": " + error.text())
                .toList();
    }

    private static List<String> sorted(List<String> effects) {
        return effects.stream().sorted().toList();
    }
}
