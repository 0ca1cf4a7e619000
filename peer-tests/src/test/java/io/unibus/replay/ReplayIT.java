package io.unibus.replay;

import static org.junit.jupiter.api.Assertions.fail;

import io.unibus.testing.TestBus;
import io.unibus.testsupport.FullTier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests with generated handlers that a replay is invisible, in each language, in a fake job and in a real queue. {@code -Dunibus.seed=N} runs and
 * prints one handler, and {@code -Dunibus.seeds=K} runs the K handlers from N on.
 */
final class ReplayIT {
    private static final int SEEDS = FullTier.size(50, 2_000);
    private static final int SHARED_SEEDS = 300;
    private static final int DESCRIBED = 5;

    /** A rare seed, whose retry spawns children anew before it reaches a wait that has timed out. */
    private static final long RESPAWN_BEFORE_WAIT = 196;

    @RegisterExtension
    final TestBus bus = new TestBus();

    @AutoClose
    private final ReplayDriver driver = new ReplayDriver(bus);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void replayIsInvisibleInJava() {
        check(new JavaInterpreter(bus.connect("worker"), driver), SEEDS);
    }

    @Test
    void replayIsInvisibleInPython() throws IOException, InterruptedException {
        check(launcher().start(Language.PYTHON), SEEDS);
    }

    @Test
    void replayIsInvisibleInPythonWithASharedGateway() throws IOException, InterruptedException {
        check(launcher().startWithSharedGateway(Language.PYTHON), SHARED_SEEDS);
    }

    @Test
    void replayIsInvisibleInTypeScript() throws IOException, InterruptedException {
        check(launcher().start(Language.TYPESCRIPT), SEEDS);
    }

    @Test
    void replayIsInvisibleInTypeScriptWithASharedGateway() throws IOException, InterruptedException {
        check(launcher().startWithSharedGateway(Language.TYPESCRIPT), SHARED_SEEDS);
    }

    private InterpreterLauncher launcher() {
        return new InterpreterLauncher(bus, directory, InterpreterLauncher.Program.REPLAYS, driver);
    }

    private static LongStream seeds(int count) {
        Long first = Long.getLong("unibus.seed");
        return first == null
                ? LongStream.concat(LongStream.rangeClosed(1, count), LongStream.of(RESPAWN_BEFORE_WAIT))
                        .distinct()
                : LongStream.range(first, first + Long.getLong("unibus.seeds", 1));
    }

    private void check(Interpreter interpreter, int count) {
        List<Long> seeds = seeds(count).boxed().toList();
        List<Trial> trials = new ArrayList<>();
        try (interpreter) {
            trials.addAll(driver.runAsFakes(interpreter, seeds));
            trials.addAll(driver.runInQueues(interpreter, seeds));
        }
        for (String event : List.of(
                "a run begins",
                "the job is retried",
                "a question is answered",
                "the job is done",
                "a follower has missed nothing",
                "a follower has a gap")) {
            System.out.println(event + ": "
                    + trials.stream().mapToInt(trial -> trial.countOf(event)).sum() + " times");
        }
        List<Trial> failed = trials.stream()
                .filter(Trial::hasFailed)
                .sorted(Comparator.comparing(Trial::eventCount))
                .toList();
        if (!failed.isEmpty()) {
            fail(failed.stream()
                            .map(Trial::headline)
                            .collect(Collectors.joining("\n", "These handlers break the law:\n", "\n\n"))
                    + failed.stream().limit(DESCRIBED).map(Trial::describe).collect(Collectors.joining("\n")));
        } else if (seeds.size() == 1) {
            trials.forEach(trial -> System.out.println(trial.describe()));
        }
    }
}
