package io.unibus.ordinary;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.PlainQueues;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnibusClientBuilder;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testing.TestBus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs handlers in some setups side by side, prints their verdicts, and fails for each that is not as expected.
 * {@code -Dunibus.language} selects a language, and {@code -Dunibus.handler} a handler. Closing it ends its workers.
 */
final class Judge implements AutoCloseable {
    private static final HistoryPolicy LIMITS = new HistoryPolicy(Duration.ofHours(1), 64 << 20);

    /** The most services that a client may offer in a room. */
    private static final int SERVICES_PER_QUEUE = 32;

    private static final Duration PAUSE_PER_JOB = Duration.ofMillis(20);

    private final TestBus bus;
    private final Path directory;
    private final HandlerSet handlers;
    private final List<Setup> setups;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<WorkerProcess> processes = new CopyOnWriteArrayList<>();

    Judge(TestBus bus, Path directory, HandlerSet handlers, Setup... setups) {
        this.bus = bus;
        this.directory = directory;
        this.handlers = handlers;
        this.setups = List.of(setups);
    }

    static List<Language> selectedLanguages() {
        return Stream.of(Language.values())
                .filter(language -> isSelected("unibus.language", language.name()))
                .toList();
    }

    static boolean isSelected(Expectation line) {
        return isSelected("unibus.handler", line.handler);
    }

    private static boolean isSelected(String property, String name) {
        return System.getProperty(property, name).equalsIgnoreCase(name);
    }

    void assertAsExpected(List<Language> languages, Predicate<Expectation> choice) throws Exception {
        assertThat(handlers.lines()).as("the selected handler").anyMatch(choice);
        // A wait hears only the job's submitter and the owners, and some handlers signal their own jobs.
        UnibusClient owner = bus.connect("worker", UnibusClientBuilder::stateless);
        List<VerdictTable> tables = awaitAll(languages.stream()
                .map(language -> threads.submit(() -> run(owner, language, choice)))
                .toList());

        tables.forEach(table -> System.out.println(table.text()));
        List<String> surprises = tables.stream()
                .flatMap(table -> table.verdicts().stream()
                        .filter(verdict -> !verdict.isAsExpected())
                        .map(verdict -> table.language() + " " + verdict.describe()))
                .toList();
        assertThat(surprises)
                .withFailMessage("%s%nThe logs are in %s", String.join("\n", surprises), directory)
                .isEmpty();
    }

    private VerdictTable run(UnibusClient owner, Language language, Predicate<Expectation> choice) throws Exception {
        Path worlds = Files.createDirectory(directory.resolve(language.name()));
        Map<Version, WorkerProcess> workers = startWorkers(language, worlds);
        Map<Boolean, BusRoom> queues = new HashMap<>();
        List<Future<Verdict>> trials = new ArrayList<>();
        for (Expectation line :
                handlers.linesOf(language).stream().filter(choice).toList()) {
            if (line.blocksWorker) {
                awaitAll(trials);
            }
            for (Setup setup : setups) {
                if (trials.size() % SERVICES_PER_QUEUE == 0) {
                    queues.clear();
                }
                BusRoom queue = queues.computeIfAbsent(
                        setup.turns.contains(Version.RELEASE), isReleased -> createQueue(owner, isReleased));
                String service = String.join("-", line.key(), setup.name(), String.valueOf(trials.size()));
                Path files = worlds.resolve(service.toLowerCase(Locale.ROOT).replace('_', '-'));
                Trial trial = new Trial(new Verdict(line, setup), workers, queue, files);
                long start = System.nanoTime();
                trial.start();
                trials.add(threads.submit(trial::finish));
                pace(line, Duration.ofNanos(System.nanoTime() - start));
            }
        }
        return new VerdictTable(language, setups, awaitAll(trials));
    }

    private BusRoom createQueue(UnibusClient owner, boolean isReleased) {
        return isReleased
                ? PlainQueues.createWithFlows(owner, bus.profile("worker").identity(), LIMITS)
                : owner.createRoom(Optional.empty(), RoomPolicy.DEFAULT.withQueue(LIMITS));
    }

    /** Starts a worker of each version, and checks that its handlers are those of the table. */
    private Map<Version, WorkerProcess> startWorkers(Language language, Path worlds)
            throws IOException, InterruptedException {
        Map<Version, WorkerProcess> workers = new EnumMap<>(Version.class);
        for (Version version : setups.stream()
                .flatMap(setup -> setup.turns.stream())
                .distinct()
                .toList()) {
            WorkerProcess worker = new WorkerLauncher(bus, handlers).start(language, version, worlds);
            processes.add(worker);
            workers.put(version, worker);
        }
        for (WorkerProcess worker : workers.values()) {
            assertThat(worker.handlers())
                    .containsExactlyInAnyOrderElementsOf(handlers.linesOf(language).stream()
                            .map(Expectation::key)
                            .collect(Collectors.toSet()));
        }
        return workers;
    }

    /** Pauses after the start of a backlog, and longer on a busy machine, so that no burst of jobs delays a handler beyond its timers. */
    private static void pace(Expectation line, Duration startTime) throws InterruptedException {
        if (line.jobs > 1) {
            Thread.sleep(PAUSE_PER_JOB
                    .multipliedBy(line.jobs)
                    .plus(startTime.multipliedBy(2))
                    .toMillis());
        }
    }

    private static <T> List<T> awaitAll(List<Future<T>> futures) throws Exception {
        List<T> values = new ArrayList<>();
        for (Future<T> future : futures) {
            values.add(future.get());
        }
        return values;
    }

    @Override
    public void close() {
        threads.shutdownNow();
        processes.forEach(WorkerProcess::close);
    }
}
