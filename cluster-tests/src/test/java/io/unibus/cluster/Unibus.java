package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.ChildJava;
import io.unibus.node.cli.CommandRun;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The command {@code bin/unibus} with the jar of this build, on the Java that runs the tests. */
public final class Unibus {
    private static final Path ROOT =
            Path.of(System.getProperty("unibus.root", "..")).toAbsolutePath().normalize();

    private final Path logs;

    /** The Java options of a node whose test waits for a pass of a keeper. */
    public static final String QUICK_KEEPERS = ChildJava.COMPILER_OPTIONS + " -Dunibus.keeper.period-millis=500";

    /** The Java options of a node that checks its disk again and again. */
    static final String QUICK_CHECKS =
            ChildJava.COMPILER_OPTIONS + " -Dunibus.verify.period-millis=" + DamageReports.PERIOD.toMillis();

    /** The {@code --op-timeout} of a node whose test is not about time-outs. The client library gives up after ten seconds. */
    public static final String LONG_OP_TIMEOUT = "9s";

    Unibus(Path logs) {
        this.logs = logs;
    }

    /** Returns the top directory of the repository. */
    public static Path root() {
        return ROOT;
    }

    /** The exit code of a command, and what it printed. */
    public record Result(int exitCode, String output, String errors) {}

    /**
     * Returns the command with these arguments. It does not inherit the variables for unibus in the environment of this
     * process.
     */
    public ProcessBuilder builder(List<String> arguments) {
        List<String> command =
                new ArrayList<>(List.of(ROOT.resolve("bin/unibus").toString()));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command).directory(logs.toFile());
        builder.environment().keySet().removeIf(variable -> variable.startsWith("UNIBUS_"));
        builder.environment().put("UNIBUS_JAR", jar().toString());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("UNIBUS_JAVA_OPTS", ChildJava.COMPILER_OPTIONS);
        return builder;
    }

    public static Path jar() {
        return ROOT.resolve("node/target/unibus.jar");
    }

    /**
     * Runs a command that only prepares a test in this process, requires its success, and returns its output. The command sees the
     * environment of this process, so its arguments must name all paths.
     */
    public static String runInProcess(String... arguments) {
        // A test may have loaded SQLite through its driver, and the command's second copy would crash this process.
        // With a path that has no library, both use the copy of the driver.
        System.getProperties().putIfAbsent("org.sqlite.lib.path", ROOT.toString());
        CommandRun run = CommandRun.of(List.of(arguments));
        assertThat(run.exitCode()).as("%s: %s", List.of(arguments), run.err()).isZero();
        return run.out();
    }

    /** Runs a command to its end. */
    public Result run(String... arguments) {
        return run(builder(List.of(arguments)), HangLimit.DURATION);
    }

    /** Runs a command to its end. */
    public Result run(ProcessBuilder builder, Duration limit) {
        try {
            Path output = Files.createTempFile(logs, "command-", ".out");
            Path errors = Files.createTempFile(logs, "command-", ".err");
            Process process = builder.redirectOutput(output.toFile())
                    .redirectError(errors.toFile())
                    .start();
            process.getOutputStream().close();
            if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                process.destroyForcibly();
                throw new AssertionError(builder.command() + " did not end within " + limit.toMillis()
                        + " ms; it said:\n" + Files.readString(errors));
            }
            return new Result(process.exitValue(), Files.readString(output), Files.readString(errors));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }
}
