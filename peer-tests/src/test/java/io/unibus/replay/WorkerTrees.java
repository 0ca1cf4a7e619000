package io.unibus.replay;

import io.unibus.client.NpmDirectory;
import io.unibus.testing.TestBus;
import io.unibus.testsupport.ExecutableScripts;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Prepares the processes of workers that use the library of this source tree, or that of a release. */
public final class WorkerTrees {
    public static final Path THIS_TREE = Path.of("..").toAbsolutePath().normalize();

    private static final Duration BUILD_LIMIT = Duration.ofMinutes(15);

    private WorkerTrees() {}

    /** Returns the tree of a release, which the first caller builds. */
    public static Path release(String commit, Path scratch) throws IOException, InterruptedException {
        List<String> lines = new NpmDirectory(scratch, Optional.empty())
                .run(BUILD_LIMIT, List.of(THIS_TREE + "/dev/build-release", commit))
                .lines()
                .toList();
        return Path.of(lines.get(lines.size() - 1));
    }

    /** Compiles the TypeScript library of a tree and the tests of this one, and returns the directory of those tests. */
    public static Path compileTypeScript(Path library, Path home) throws IOException, InterruptedException {
        NpmDirectory tools = new NpmDirectory(THIS_TREE.resolve("sdk/typescript"), Optional.empty());
        tools.installOnce();
        compile(tools, library + "/sdk/typescript/tsconfig.json", home + "/dist");
        compile(tools, "tsconfig.test.json", home + "/build");
        Files.copy(library.resolve("sdk/typescript/package.json"), home.resolve("package.json"));
        return home.resolve("build/test");
    }

    private static void compile(NpmDirectory tools, String project, String target)
            throws IOException, InterruptedException {
        tools.run(
                HangLimit.DURATION,
                List.of("node_modules/.bin/tsc", "--noCheck", "--types", "", "-p", project, "--outDir", target));
    }

    /** Writes a command {@code unibus} that runs the classes of this test. */
    public static String writeLauncher(Path home) throws IOException {
        return writeScript(home.resolve("unibus"), "io.unibus.node.cli.Main");
    }

    /** Writes a command that runs a class from the {@code CLASSPATH}. */
    public static String writeScript(Path script, String mainClass) throws IOException {
        return ExecutableScripts.write(
                        script,
                        "#!/bin/sh\nexec \"$JAVA_HOME/bin/java\" $COMPILER_OPTIONS -XX:+UseSerialGC %s \"$@\"\n"
                                .formatted(mainClass))
                .toString();
    }

    /** Returns a process of the user {@code worker}, with the Python library of a tree and the classes of this test. */
    public static ProcessBuilder processOf(List<String> command, TestBus bus, Path library) {
        ProcessBuilder process = processOf(command, library);
        process.environment().put("UNIBUS_PROFILE", bus.profile("worker").file().toString());
        return process;
    }

    /** Returns such a process without a user. */
    public static ProcessBuilder processOf(List<String> command, Path library) {
        ProcessBuilder process = new ProcessBuilder(command);
        process.environment().keySet().removeIf(name -> name.startsWith("UNIBUS_"));
        process.environment().put("JAVA_HOME", System.getProperty("java.home"));
        process.environment().put("COMPILER_OPTIONS", System.getProperty("unibus.compiler.options", ""));
        process.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        process.environment()
                .put("PYTHONPATH", library.resolve("sdk/python/src").toString());
        return process;
    }
}
