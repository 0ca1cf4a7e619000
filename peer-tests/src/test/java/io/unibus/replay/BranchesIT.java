package io.unibus.replay;

import static io.unibus.replay.InterpreterLauncher.THIS_TREE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.fail;

import io.unibus.testing.TestBus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests with generated handlers that races, time-outs, locks and waits side by side have the effects of one run, also beside released
 * workers. {@code docs/internals/testing.md} lists the properties that select seeds, a language and a family.
 */
final class BranchesIT {
    private static final String RELEASE_0_4 = "7d03c53";
    private static final String RELEASE_0_5 = "e022c526";
    private static final int QUICK_SEEDS = 32;
    private static final int SEEDS = 2_000;
    private static final int RELEASE_SEEDS = 300;
    private static final int MIXED_SEEDS = 100;
    private static final int TIMER_SEEDS = 300;
    private static final int DESCRIBED = Integer.getInteger("unibus.traces", 5);

    /** The patience where hangs are expected, and fail no test. */
    private static final Duration SHORT_PATIENCE = Duration.ofSeconds(15);

    @RegisterExtension
    final TestBus bus = new TestBus();

    @AutoClose
    private final BranchDriver driver = new BranchDriver(bus);

    @AutoClose("shutdownNow")
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    static Stream<Language> languages() {
        return selected("unibus.language")
                .map(name -> Stream.of(Language.valueOf(name)))
                .orElseGet(() -> Stream.of(Language.values()));
    }

    static Stream<Language> libraries() {
        return languages().filter(language -> language != Language.JAVA);
    }

    /** Runs the languages side by side, since a few handlers spend most of their time waiting to park. */
    @Test
    void aFewHandlersAreRightInEachLanguage() throws Exception {
        List<Future<?>> checks = new ArrayList<>();
        for (Language language : languages().toList()) {
            BranchWorker worker = start(language);
            checks.add(threads.submit(() -> checkLaw(language, worker, QUICK_SEEDS)));
        }
        assertAll(checks.stream().map(check -> check::get));
    }

    @ParameterizedTest
    @MethodSource("languages")
    void branchesHaveTheEffectsOfOneRun(Language language) throws Exception {
        checkLaw(language, start(language), SEEDS);
    }

    @ParameterizedTest
    @MethodSource("languages")
    void nativeTimersInBranchesAreCounted(Language language) throws Exception {
        int count = count(TIMER_SEEDS);
        List<BranchTrial> trials = endlessTrials(language, seed -> Family.BRANCHED_TIMERS)
                .filter(trial -> BranchGenerator.hasTimerInBranch(trial.handler))
                .limit(count)
                .toList();
        try (BranchWorker worker = start(language)) {
            driver.run(trials, List.of(worker), SHORT_PATIENCE);
        }
        summarize(language + " with native timers in branches", trials);
        wrongOnes(trials).forEach(trial -> System.out.println(trial.headline()));
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("libraries")
    void handlersOfRelease04StayRight(Language language) throws Exception {
        checkRelease(language, RELEASE_0_4, Family.RELEASE_0_4);
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("libraries")
    void handlersOfRelease05StayRight(Language language) throws Exception {
        checkRelease(language, RELEASE_0_5, Family.RELEASE_0_5);
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("libraries")
    void releasedLibraryWorksWithThisGateway(Language language) throws Exception {
        List<BranchTrial> trials = trials(language, count(MIXED_SEEDS), seed -> Family.ONE_WAIT);
        try (BranchWorker worker = launcher().start(language, launcher().release(RELEASE_0_5), THIS_TREE)) {
            driver.run(trials, List.of(worker), BranchDriver.PATIENCE);
        }
        requireRight(language + " of 0.5.0 with this gateway", trials);
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("libraries")
    void releasedWorkersTakeTurnsWithNewOnes(Language language) throws Exception {
        Path release = launcher().release(RELEASE_0_5);
        List<BranchTrial> oldFirst = trials(language, count(MIXED_SEEDS), seed -> Family.ONE_WAIT);
        List<BranchTrial> newFirst = again(oldFirst);
        try (BranchWorker old = launcher().start(language, release, release);
                BranchWorker current = start(language)) {
            driver.run(oldFirst, List.of(old, current, old, current), BranchDriver.PATIENCE);
            driver.run(newFirst, List.of(current, old, current, old), BranchDriver.PATIENCE);
        }
        requireRight(language + " in turns, 0.5.0 first", oldFirst);
        requireRight(language + " in turns, 0.5.0 second", newFirst);
    }

    /** Runs handlers within the law's conditions with a worker that is restarted once, and closes it. */
    private void checkLaw(Language language, BranchWorker worker, int seeds) {
        try (worker) {
            List<BranchTrial> trials =
                    trials(language, count(seeds), seed -> seed % 8 == 0 ? Family.SEQUENTIAL_TIMERS : Family.LAW);
            driver.run(trials, List.of(worker, worker), BranchDriver.PATIENCE);
            requireRight(language + " within the law", trials);
        }
    }

    /**
     * Finds handlers that are right with a release. Runs them with this tree, and once more with an upgrade while they wait. They have no
     * races, which a release stores nothing about, and gets right only by chance.
     */
    private void checkRelease(Language language, String commit, Family family) throws Exception {
        Path release = launcher().release(commit);
        int count = count(RELEASE_SEEDS);
        List<BranchTrial> candidates = endlessTrials(language, seed -> family)
                .filter(trial ->
                        trial.handler.find(BranchOp.First.class).findAny().isEmpty())
                .limit(2L * count - 1)
                .toList();
        try (BranchWorker old = launcher().start(language, release, release);
                BranchWorker current = start(language)) {
            driver.run(candidates, List.of(old), SHORT_PATIENCE);
            summarize(language + " with " + commit, candidates);
            List<BranchTrial> trials = again(candidates.stream()
                    .filter(BranchTrial::isRight)
                    .limit(count)
                    .toList());
            assertThat(trials.size())
                    .as("the handlers that are right with %s", commit)
                    .isEqualTo(count);

            driver.run(trials, List.of(current), BranchDriver.PATIENCE);
            requireRight(language + " with this tree", trials);

            List<BranchTrial> upgraded = driver.upgrade(again(trials), old, current);
            requireRight(language + " upgraded from " + commit, upgraded);
            assertThat(upgraded.size())
                    .as("the jobs that waited at the upgrade")
                    .isGreaterThan(count * 4 / 5);
        }
    }

    private BranchWorker start(Language language) throws IOException, InterruptedException {
        return language == Language.JAVA
                ? new JavaBranchWorker(bus.connect("worker"), driver)
                : launcher().start(language);
    }

    private InterpreterLauncher launcher() {
        return new InterpreterLauncher(bus, directory, InterpreterLauncher.Program.BRANCHES, driver);
    }

    private static Optional<String> selected(String property) {
        return Optional.ofNullable(System.getProperty(property)).map(name -> name.toUpperCase(Locale.ROOT));
    }

    private static int count(int usual) {
        return Integer.getInteger("unibus.seeds", selected("unibus.seed").isPresent() ? 1 : usual);
    }

    private static List<BranchTrial> trials(Language language, int count, LongFunction<Family> usual) {
        Optional<Family> family = selected("unibus.family").map(Family::valueOf);
        return endlessTrials(language, seed -> family.orElseGet(() -> usual.apply(seed)))
                .limit(count)
                .toList();
    }

    private static Stream<BranchTrial> endlessTrials(Language language, LongFunction<Family> family) {
        return LongStream.iterate(Long.getLong("unibus.seed", 1), seed -> seed + 1)
                .mapToObj(seed -> new BranchTrial(family.apply(seed), language, seed));
    }

    private static List<BranchTrial> again(List<BranchTrial> trials) {
        return trials.stream().map(BranchTrial::again).toList();
    }

    private static void summarize(String title, List<BranchTrial> trials) {
        System.out.printf(
                "%s: %d of %d handlers are wrong %s, in %d runs%n",
                title,
                wrongOnes(trials).size(),
                trials.size(),
                trials.stream()
                        .flatMap(trial -> trial.breach().stream())
                        .collect(Collectors.groupingBy(breach -> breach, TreeMap::new, Collectors.counting())),
                trials.stream().mapToInt(trial -> trial.ask(EffectJudge::runs)).sum());
        if (trials.size() == 1) {
            System.out.println(trials.get(0).describe());
        }
    }

    private static void requireRight(String title, List<BranchTrial> trials) {
        summarize(title, trials);
        List<BranchTrial> wrong = wrongOnes(trials);
        if (!wrong.isEmpty()) {
            fail(wrong.stream().map(BranchTrial::headline).collect(Collectors.joining("\n", title + ":\n", "\n\n"))
                    + wrong.stream().limit(DESCRIBED).map(BranchTrial::describe).collect(Collectors.joining("\n")));
        }
    }

    /** Returns the trials with a breach, those with the shortest traces first. */
    private static List<BranchTrial> wrongOnes(List<BranchTrial> trials) {
        return trials.stream()
                .filter(trial -> !trial.isRight())
                .sorted(Comparator.comparing(BranchTrial::eventCount))
                .toList();
    }
}
