package io.unibus.ordinary;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnibusClientBuilder;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testing.TestBus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that ordinary handlers give what {@link Expectations} says: with the last release, with this tree, and across upgrades.
 * {@code -Dunibus.language} selects a language, and {@code -Dunibus.handler} a handler.
 */
final class OrdinaryHandlersIT {
    private static final RoomPolicy QUEUE =
            RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(Duration.ofHours(1), 64 << 20));

    /** The most services that a client may offer in a room. */
    private static final int SERVICES_PER_QUEUE = 32;

    private static final Duration PAUSE_PER_JOB = Duration.ofMillis(20);

    @RegisterExtension
    final TestBus bus = new TestBus();

    @AutoClose("shutdownNow")
    private final ExecutorService threads = Executors.newCachedThreadPool();

    private final Map<Version, WorkerProcess> workers = new EnumMap<>(Version.class);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    static Stream<Language> languages() {
        return Stream.of(Language.values()).filter(language -> isSelected("unibus.language", language.name()));
    }

    @AfterEach
    void endWorkers() {
        workers.values().forEach(WorkerProcess::close);
    }

    @ParameterizedTest
    @MethodSource("languages")
    void handlersDifferOnlyAsListed(Language language) throws Exception {
        WorkerLauncher launcher = new WorkerLauncher(bus, directory);
        for (Version version : Version.values()) {
            workers.put(version, launcher.start(language, version));
        }
        List<Verdict> verdicts = run(expectations(language));

        System.out.println(tabulate(language, verdicts));
        List<String> surprises = verdicts.stream()
                .filter(verdict -> !verdict.isAsExpected())
                .map(Verdict::describe)
                .toList();
        assertThat(surprises)
                .withFailMessage("%s%nThe logs are in %s", String.join("\n", surprises), directory)
                .isEmpty();
    }

    /** Returns the selected lines of a language, after checking that they are those of its handlers. */
    private List<Expectation> expectations(Language language) {
        List<Expectation> lines = Expectations.ALL.stream()
                .filter(line -> line.existsIn(language))
                .toList();
        Set<String> keys = lines.stream().map(Expectation::key).collect(Collectors.toSet());
        for (WorkerProcess worker : workers.values()) {
            assertThat(worker.handlers()).containsExactlyInAnyOrderElementsOf(keys);
        }
        assertThat(Expectations.ALL).as("the selected handler").anyMatch(OrdinaryHandlersIT::isSelected);
        return lines.stream().filter(OrdinaryHandlersIT::isSelected).toList();
    }

    private static boolean isSelected(Expectation line) {
        return isSelected("unibus.handler", line.handler);
    }

    private static boolean isSelected(String property, String name) {
        return System.getProperty(property, name).equalsIgnoreCase(name);
    }

    /** Runs the trials side by side. Each setup has queues of its own. */
    private List<Verdict> run(List<Expectation> lines) throws Exception {
        // A wait hears only the job's submitter and the owners, and some handlers signal their own jobs.
        UnibusClient owner = bus.connect("worker", UnibusClientBuilder::stateless);
        Map<Setup, BusRoom> queues = new EnumMap<>(Setup.class);
        List<Future<Verdict>> trials = new ArrayList<>();
        for (Expectation line : lines) {
            if (line.blocksWorker) {
                awaitAll(trials);
            }
            for (Setup setup : Setup.values()) {
                if (lines.indexOf(line) % SERVICES_PER_QUEUE == 0) {
                    queues.put(setup, owner.createRoom(Optional.empty(), QUEUE));
                }
                String service = String.join("-", line.key(), setup.name(), String.valueOf(trials.size()));
                Path files = directory.resolve(service.toLowerCase(Locale.ROOT).replace('_', '-'));
                Trial trial = new Trial(new Verdict(line, setup), workers, queues.get(setup), files);
                long start = System.nanoTime();
                trial.start();
                trials.add(threads.submit(trial::finish));
                pace(line, Duration.ofNanos(System.nanoTime() - start));
            }
        }
        return awaitAll(trials);
    }

    private static List<Verdict> awaitAll(List<Future<Verdict>> trials) throws Exception {
        List<Verdict> verdicts = new ArrayList<>();
        for (Future<Verdict> trial : trials) {
            verdicts.add(trial.get());
        }
        return verdicts;
    }

    /** Pauses after the start of a trial, and longer on a busy machine, so that no burst of jobs delays a handler beyond its timers. */
    private static void pace(Expectation line, Duration startTime) throws InterruptedException {
        Thread.sleep(PAUSE_PER_JOB
                .multipliedBy(line.jobs)
                .plus(startTime.multipliedBy(2))
                .toMillis());
    }

    /** Returns a row for each handler and a column for each setup, and below them the reasons of the known differences. */
    private static String tabulate(Language language, List<Verdict> verdicts) {
        StringBuilder table = new StringBuilder();
        table.append(row(language.name(), Stream.of(Setup.values()).map(setup -> setup.title), "known causes"));
        for (int start = 0; start < verdicts.size(); start += Setup.values().length) {
            List<Verdict> cells = verdicts.subList(start, start + Setup.values().length);
            String causes = causesOf(cells).map(Cause::name).collect(Collectors.joining(", "));
            table.append(row(cells.get(0).expectation.title(), cells.stream().map(Verdict::summary), causes));
        }
        causesOf(verdicts).forEach(cause -> table.append("\n%-18s %s".formatted(cause, cause.reason)));
        return table.toString();
    }

    private static Stream<Cause> causesOf(List<Verdict> verdicts) {
        return verdicts.stream()
                .flatMap(verdict -> verdict.cause().stream())
                .distinct()
                .sorted();
    }

    private static String row(String title, Stream<String> cells, String causes) {
        String middle = cells.map(cell -> "%-20s".formatted(cell)).collect(Collectors.joining(" | "));
        return "%-31s | %s | %s%n".formatted(title, middle, causes);
    }
}
