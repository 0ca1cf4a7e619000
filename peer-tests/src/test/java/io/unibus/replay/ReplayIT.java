package io.unibus.replay;

import static org.junit.jupiter.api.Assertions.fail;

import io.unibus.client.NpmDirectory;
import io.unibus.testing.TestBus;
import io.unibus.testsupport.FullTier;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
    private static final Path SDK = Path.of("..", "sdk").toAbsolutePath();
    private static final Path PYTHON_INTERPRETER = SDK.resolve("python/tests/replay_interpreter.py");
    private static final int SEEDS = FullTier.size(100, 2_000);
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
    void replayIsInvisibleInPython() throws IOException {
        check(start(false, "python3", PYTHON_INTERPRETER), SEEDS);
    }

    @Test
    void replayIsInvisibleInPythonWithASharedGateway() throws IOException {
        check(start(true, "python3", PYTHON_INTERPRETER), SHARED_SEEDS);
    }

    @Test
    void replayIsInvisibleInTypeScript() throws IOException, InterruptedException {
        check(start(false, "node", buildTypeScriptInterpreter()), SEEDS);
    }

    @Test
    void replayIsInvisibleInTypeScriptWithASharedGateway() throws IOException, InterruptedException {
        check(start(true, "node", buildTypeScriptInterpreter()), SHARED_SEEDS);
    }

    private Path buildTypeScriptInterpreter() throws IOException, InterruptedException {
        NpmDirectory library = new NpmDirectory(SDK.resolve("typescript"), Optional.empty());
        library.installOnce();
        for (var project :
                Map.of("tsconfig.json", "dist", "tsconfig.test.json", "build").entrySet()) {
            String target = directory.resolve(project.getValue()).toString();
            library.run(
                    HangLimit.DURATION,
                    List.of("node_modules/.bin/tsc", "--noCheck", "-p", project.getKey(), "--outDir", target));
        }
        Files.copy(library.directory().resolve("package.json"), directory.resolve("package.json"));
        return directory.resolve("build/test/replay/interpreter.js");
    }

    /** Starts an interpreter. Its argument is the command of a private gateway. Each gateway runs the classes of this test. */
    private Interpreter start(boolean isShared, String runtime, Path script) throws IOException {
        Path unibus = Files.writeString(
                directory.resolve("unibus"),
                "#!/bin/sh\nexec \"$JAVA_HOME/bin/java\" $COMPILER_OPTIONS -XX:+UseSerialGC io.unibus.node.cli.Main \"$@\"\n");
        Files.setPosixFilePermissions(unibus, PosixFilePermissions.fromString("rwx------"));
        ProcessBuilder program = isShared
                ? new ProcessBuilder(unibus.toString(), "gateway", "--", runtime, script.toString(), "/absent")
                : new ProcessBuilder(runtime, script.toString(), unibus.toString());
        program.environment().keySet().removeIf(name -> name.startsWith("UNIBUS_"));
        program.environment().put("UNIBUS_PROFILE", bus.profile("worker").file().toString());
        program.environment().put("JAVA_HOME", System.getProperty("java.home"));
        program.environment().put("COMPILER_OPTIONS", System.getProperty("unibus.compiler.options", ""));
        program.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        program.environment().put("PYTHONPATH", SDK.resolve("python/src").toString());
        return ProcessInterpreter.start(program, directory.resolve("interpreter.log"), driver);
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
