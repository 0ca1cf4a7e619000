package io.unibus.ordinary;

import io.unibus.client.job.JobRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

/** One line of {@link Expectations} or {@link NaturalExpectations}: how a handler is run, and what each of its jobs must give. */
final class Expectation {
    final String handler;
    final List<String> effects = new ArrayList<>();
    int jobs = 2;
    int slots = 16;
    boolean parksAtOnce;
    boolean blocksWorker;
    boolean leavesWaitOpen;
    boolean fails;
    boolean isRetriedByHand;
    String result = "ok";
    int leastAttempts = 1;
    int mostAttempts = 1;
    List<String> errorWords = List.of();

    private final List<Difference> differences = new ArrayList<>();
    private List<Language> languages = List.of(Language.values());
    private Optional<Duration> timeLimit = Optional.empty();

    private Expectation(String handler) {
        this.handler = handler;
    }

    static Expectation handler(String name) {
        return new Expectation(name);
    }

    Expectation onlyIn(Language... chosen) {
        languages = List.of(chosen);
        return this;
    }

    Expectation backlog(int jobs, int slots) {
        this.jobs = jobs;
        this.slots = slots;
        return this;
    }

    Expectation parkAtOnce() {
        parksAtOnce = true;
        return this;
    }

    /** Starts its trials only when the earlier ones have ended, whose timers it would delay. */
    Expectation blocksWorker() {
        blocksWorker = true;
        return this;
    }

    /** Gives its jobs no {@linkplain Setup#stops stops}, since a parked job would show the signal of that wait in their place. */
    Expectation leavesWaitOpen() {
        leavesWaitOpen = true;
        return this;
    }

    Expectation timeLimit(int seconds) {
        timeLimit = Optional.of(Duration.ofSeconds(seconds));
        return this;
    }

    /** Sets the result, in which {@code #} stands for the job's text. */
    Expectation result(String text) {
        result = text;
        return this;
    }

    /** Says that the handler ends with an error after its effects, also in one uninterrupted run. */
    Expectation fails() {
        fails = true;
        return this;
    }

    /** Lets the submitter retry a failed job once. */
    Expectation retriedByHand() {
        isRetriedByHand = true;
        return this;
    }

    Expectation effects(String... names) {
        effects.addAll(List.of(names));
        return this;
    }

    /** Adds effects that are numbered from 0. */
    Expectation effects(int count, String name) {
        IntStream.range(0, count).forEach(i -> effects.add(name + " " + i));
        return this;
    }

    /** Sets the attempts that a job needs. It gets no more. */
    Expectation attempts(int least, int most) {
        leastAttempts = least;
        mostAttempts = most;
        return this;
    }

    /** Sets words that the error of a job must have if it fails or is stuck in this tree. */
    Expectation errorNames(String... words) {
        errorWords = List.of(words);
        return this;
    }

    Expectation but(Difference difference) {
        differences.add(difference);
        return this;
    }

    boolean existsIn(Language language) {
        return languages.contains(language);
    }

    /** Returns the name by which a worker knows the handler. */
    String key() {
        return handler.toLowerCase(Locale.ROOT);
    }

    String title() {
        return parksAtOnce ? handler + ", parking at once" : handler;
    }

    JobRequest request(String service, int number) {
        JobRequest request = JobRequest.to(service)
                .text(String.valueOf(number))
                .attempts(mostAttempts)
                .backoff(Duration.ofMillis(100));
        return timeLimit.map(request::timeLimit).orElse(request);
    }

    /** Returns the differences that may show in a setup. */
    List<Difference> differences(Setup setup) {
        return differences.stream().filter(known -> known.mayShowIn(setup)).toList();
    }
}
