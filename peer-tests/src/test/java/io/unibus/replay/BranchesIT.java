package io.unibus.replay;

import static io.unibus.replay.WorkerTrees.THIS_TREE;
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
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests with generated handlers that races, time-outs, locks, semaphores and waits side by side have the effects of one run, also beside released
 * workers. {@code docs/internals/testing.md} lists the properties that select seeds, a language and a family.
 */
final class BranchesIT {
    private static final int QUICK_SEEDS = 32;
    private static final int SEEDS = 2_000;
    private static final int LIMIT_SEEDS = 200;
    private static final int UNRESTRICTED_SEEDS = 1_000;
    private static final int MIXED_SEEDS = 100;
    private static final int DESCRIBED = Integer.getInteger("unibus.traces", 5);

    /** The patience where hangs are expected, and fail no test. */
    private static final Duration SHORT_PATIENCE = Duration.ofSeconds(15);

    @RegisterExtension
    final TestBus bus = new TestBus();

    @AutoClose("shutdownNow")
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    static Stream<Language> languages() {
        return selected("unibus.language")
                .map(name -> Stream.of(Language.valueOf(name)))
                .orElseGet(() -> Stream.of(Language.values()));
    }

    private static Stream<Language> libraries() {
        return languages().filter(language -> language != Language.JAVA);
    }

    @Test
    void aFewHandlersAreRightInEachLanguage() {
        sideBySide(languages(), bench -> bench.checkLaw(QUICK_SEEDS, BranchesIT::familyWithinTheLaw));
    }

    /** Runs one language at a time, since so many handlers keep the cores busy. */
    @ParameterizedTest
    @MethodSource("languages")
    void branchesHaveTheEffectsOfOneRun(Language language) {
        sideBySide(Stream.of(language), bench -> bench.checkLaw(SEEDS, BranchesIT::familyWithinTheLaw));
    }

    /** Runs one language at a time, so that the timers stay ample. */
    @ParameterizedTest
    @MethodSource("languages")
    void noReplayStallsBehindASemaphore(Language language) {
        sideBySide(Stream.of(language), bench -> bench.checkLaw(LIMIT_SEEDS, seed -> Family.LIMITS));
    }

    /** Runs one language at a time, since a busy machine makes timers fire. */
    @ParameterizedTest
    @MethodSource("languages")
    void noHandlerHasAWrongEffect(Language language) {
        sideBySide(Stream.of(language), Bench::checkEverything);
    }

    @ParameterizedTest
    @EnumSource
    void handlersOfAReleaseStayRight(BranchRelease release) {
        sideBySide(libraries(), bench -> bench.checkHandlersOf(release));
    }

    @Test
    void releasedLibraryWorksWithThisGateway() {
        sideBySide(libraries(), bench -> bench.checkLibraryOf(BranchRelease.LAST));
    }

    @Test
    void releasedWorkersTakeTurnsWithNewOnes() {
        sideBySide(libraries(), bench -> bench.checkTurnsWith(BranchRelease.LAST));
    }

    /** Runs a check in several languages at once, since a few hundred handlers spend most of their time waiting to park. */
    private void sideBySide(Stream<Language> languages, Check check) {
        List<Future<?>> checks = new ArrayList<>();
        languages.forEach(language -> checks.add(threads.submit(() -> {
            try (BranchDriver driver = new BranchDriver(bus)) {
                check.run(new Bench(language, driver));
            }
            return true;
        })));
        assertAll(checks.stream().map(each -> each::get));
    }

    private interface Check {
        void run(Bench bench) throws IOException, InterruptedException;
    }

    /** The checks of one language. They have a driver of their own, which tells by their events alone whether jobs hang. */
    private final class Bench {
        private final Language language;
        private final BranchDriver driver;

        Bench(Language language, BranchDriver driver) {
            this.language = language;
            this.driver = driver;
        }

        /** Runs handlers within the law's conditions with a worker that is restarted once. */
        void checkLaw(int seeds, LongFunction<Family> family) throws IOException, InterruptedException {
            List<BranchTrial> trials = trials(language, count(seeds), family);
            try (BranchWorker worker = start()) {
                driver.run(trials, List.of(worker, worker), BranchDriver.PATIENCE);
            }
            requireRight(language + " within the law", trials);
        }

        /** Runs handlers of which a few may fail or stay stuck, but none may have a wrong effect or hang. */
        void checkEverything() throws IOException, InterruptedException {
            List<BranchTrial> trials = trials(language, count(UNRESTRICTED_SEEDS), seed -> Family.EVERYTHING);
            try (BranchWorker worker = start()) {
                driver.run(trials, List.of(worker, worker), BranchDriver.PATIENCE);
            }
            BranchCounts counts = new BranchCounts(trials);
            System.out.print(language + ": " + counts.describe());
            System.out.println(describe(trials.size() == 1 ? trials : counts.loud()));
            System.out.println(describe(counts.wrong()));
            assertThat(counts.wrong().stream().map(BranchTrial::headline))
                    .as("the wrong handlers")
                    .isEmpty();
            assertThat(counts.loudShare())
                    .as("the share of the handlers that follow the guide, but fail or stay stuck")
                    .isLessThan(0.01);
        }

        /** Finds handlers that are right with a release. Runs them with this tree, and once more with an upgrade while they wait. */
        void checkHandlersOf(BranchRelease release) throws IOException, InterruptedException {
            driver.useReleasedQueues();
            int count = count(release.seeds);
            List<BranchTrial> candidates = endlessTrials(language, release::familyOf)
                    .filter(trial -> release.admits(trial.handler))
                    .limit(release.candidatesFor(count))
                    .toList();
            try (BranchWorker old = start(release, treeOf(release));
                    BranchWorker current = start()) {
                driver.run(candidates, List.of(old), SHORT_PATIENCE);
                summarize(language + " with " + release, candidates);
                List<BranchTrial> trials = again(candidates.stream()
                        .filter(BranchTrial::isRight)
                        .limit(count)
                        .toList());
                assertThat(trials.size())
                        .as("the handlers that are right with %s", release)
                        .isEqualTo(count);

                driver.run(trials, List.of(current), BranchDriver.PATIENCE);
                requireRight(language + " of " + release + " with this tree", trials);

                List<BranchTrial> upgraded = driver.upgrade(again(trials), old, current);
                requireRight(language + " upgraded from " + release, upgraded);
                assertThat(upgraded.size())
                        .as("the jobs that waited at the upgrade")
                        .isGreaterThan(count * 4 / 5);
            }
        }

        void checkLibraryOf(BranchRelease release) throws IOException, InterruptedException {
            List<BranchTrial> trials = trials(language, count(MIXED_SEEDS), seed -> Family.LAW);
            try (BranchWorker worker = start(release, THIS_TREE)) {
                driver.run(trials, List.of(worker), BranchDriver.PATIENCE);
            }
            requireRight(language + " of " + release + " with this gateway", trials);
        }

        void checkTurnsWith(BranchRelease release) throws IOException, InterruptedException {
            driver.useReleasedQueues();
            List<BranchTrial> oldFirst = trials(language, count(MIXED_SEEDS), seed -> Family.LAW);
            List<BranchTrial> newFirst = again(oldFirst);
            try (BranchWorker old = start(release, treeOf(release));
                    BranchWorker current = start()) {
                driver.run(oldFirst, List.of(old, current, old, current), BranchDriver.PATIENCE);
                driver.run(newFirst, List.of(current, old, current, old), BranchDriver.PATIENCE);
            }
            requireRight(language + " in turns, " + release + " first", oldFirst);
            requireRight(language + " in turns, " + release + " second", newFirst);
        }

        private BranchWorker start() throws IOException, InterruptedException {
            return language == Language.JAVA
                    ? new JavaBranchWorker(bus.connect("worker"), driver)
                    : launcher(driver).start(language);
        }

        /** Starts a released library. Stalls count only for the last release, since the replays of 0.6.0 are known to have them. */
        private BranchWorker start(BranchRelease release, Path gateway) throws IOException, InterruptedException {
            return launcher((key, run, event, id, outcome) ->
                            event.equals(BranchWorker.STALL) && release != BranchRelease.LAST
                                    ? "-"
                                    : driver.report(key, run, event, id, outcome))
                    .start(language, treeOf(release), gateway);
        }

        private Path treeOf(BranchRelease release) throws IOException, InterruptedException {
            return WorkerTrees.release(release.commit, directory);
        }

        private InterpreterLauncher launcher(Interpreter.World world) {
            return new InterpreterLauncher(bus, directory, InterpreterLauncher.Program.BRANCHES, world);
        }
    }

    private static Family familyWithinTheLaw(long seed) {
        if (seed % 2 == 1) {
            return Family.ERRORS;
        }
        return seed % 8 == 0 ? Family.SEQUENTIAL_TIMERS : Family.LAW;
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
            fail(title + ":\n" + describe(wrong));
        }
        assertThat(new BranchCounts(trials)
                        .loud().stream()
                                .filter(trial -> !trial.breach().equals(Optional.of(EffectJudge.Breach.OVERLOAD)))
                                .map(BranchTrial::headline))
                .as("the handlers of %s that fail or stay stuck", title)
                .hasSizeLessThanOrEqualTo(trials.size() / 100);
    }

    /** Returns the headlines of trials, and then the shortest traces. */
    private static String describe(List<BranchTrial> trials) {
        List<BranchTrial> sorted = trials.stream()
                .sorted(Comparator.comparing(BranchTrial::eventCount))
                .toList();
        return Stream.concat(
                        sorted.stream().map(BranchTrial::headline),
                        sorted.stream().limit(DESCRIBED).map(trial -> "\n" + trial.describe()))
                .collect(Collectors.joining("\n"));
    }

    private static List<BranchTrial> wrongOnes(List<BranchTrial> trials) {
        return trials.stream().filter(BranchTrial::isWrong).toList();
    }
}
