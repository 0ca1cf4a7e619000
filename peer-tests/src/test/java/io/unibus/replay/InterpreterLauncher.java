package io.unibus.replay;

import io.unibus.client.NpmDirectory;
import io.unibus.testing.TestBus;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Starts interpreters in Python and TypeScript as the user {@code worker}, with the library and the gateway of this tree or of a release. */
final class InterpreterLauncher {
    static final Path THIS_TREE = Path.of("..").toAbsolutePath().normalize();

    private static final Duration BUILD_LIMIT = Duration.ofMinutes(15);

    /** The programs that interpret handlers, with their files in each language. */
    enum Program {
        REPLAYS("replay_interpreter.py", "interpreter.js"),
        BRANCHES("branch_interpreter.py", "branches.js");

        private final String python;
        private final String typeScript;

        Program(String python, String typeScript) {
            this.python = python;
            this.typeScript = typeScript;
        }
    }

    private final TestBus bus;
    private final Path directory;
    private final Program program;
    private final Interpreter.World world;

    InterpreterLauncher(TestBus bus, Path directory, Program program, Interpreter.World world) {
        this.bus = bus;
        this.directory = directory;
        this.program = program;
        this.world = world;
    }

    /** Returns the tree of a release, which the first caller builds. */
    Path release(String commit) throws IOException, InterruptedException {
        List<String> lines = new NpmDirectory(directory, Optional.empty())
                .run(BUILD_LIMIT, List.of(THIS_TREE.resolve("dev/build-release").toString(), commit))
                .lines()
                .toList();
        return Path.of(lines.get(lines.size() - 1));
    }

    ProcessInterpreter start(Language language) throws IOException, InterruptedException {
        return start(language, THIS_TREE, THIS_TREE);
    }

    /** Starts an interpreter with the library of one tree, and a private gateway of another. */
    ProcessInterpreter start(Language language, Path library, Path gateway) throws IOException, InterruptedException {
        Path home = Files.createTempDirectory(directory, "interpreter");
        List<String> command = new ArrayList<>(commandOf(language, library, home));
        command.add(
                gateway.equals(THIS_TREE)
                        ? writeLauncher(home)
                        : gateway.resolve("bin/unibus").toString());
        return launch(command, library, home);
    }

    ProcessInterpreter startWithSharedGateway(Language language) throws IOException, InterruptedException {
        Path home = Files.createTempDirectory(directory, "interpreter");
        List<String> command = new ArrayList<>(List.of(writeLauncher(home), "gateway", "--"));
        command.addAll(commandOf(language, THIS_TREE, home));
        command.add("/absent");
        return launch(command, THIS_TREE, home);
    }

    private List<String> commandOf(Language language, Path library, Path home)
            throws IOException, InterruptedException {
        if (language == Language.PYTHON) {
            return List.of(
                    "python3",
                    "-B",
                    THIS_TREE.resolve("sdk/python/tests/" + program.python).toString());
        }
        NpmDirectory tools = new NpmDirectory(THIS_TREE.resolve("sdk/typescript"), Optional.empty());
        tools.installOnce();
        compile(tools, library.resolve("sdk/typescript/tsconfig.json"), home.resolve("dist"));
        compile(tools, tools.directory().resolve("tsconfig.test.json"), home.resolve("build"));
        Files.copy(library.resolve("sdk/typescript/package.json"), home.resolve("package.json"));
        return List.of(
                "node", home.resolve("build/test/replay/" + program.typeScript).toString());
    }

    private static void compile(NpmDirectory tools, Path project, Path target)
            throws IOException, InterruptedException {
        tools.run(
                HangLimit.DURATION,
                List.of(
                        "node_modules/.bin/tsc",
                        "--noCheck",
                        "--types",
                        "",
                        "-p",
                        project.toString(),
                        "--outDir",
                        target.toString()));
    }

    /** Writes a command {@code unibus} that runs the classes of this test. */
    private static String writeLauncher(Path home) throws IOException {
        Path unibus = Files.writeString(
                home.resolve("unibus"),
                "#!/bin/sh\nexec \"$JAVA_HOME/bin/java\" $COMPILER_OPTIONS -XX:+UseSerialGC io.unibus.node.cli.Main \"$@\"\n");
        return Files.setPosixFilePermissions(unibus, PosixFilePermissions.fromString("rwx------"))
                .toString();
    }

    private ProcessInterpreter launch(List<String> command, Path library, Path home) throws IOException {
        ProcessBuilder process = new ProcessBuilder(command);
        process.environment().keySet().removeIf(name -> name.startsWith("UNIBUS_"));
        process.environment().put("UNIBUS_PROFILE", bus.profile("worker").file().toString());
        process.environment().put("JAVA_HOME", System.getProperty("java.home"));
        process.environment().put("COMPILER_OPTIONS", System.getProperty("unibus.compiler.options", ""));
        process.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        process.environment()
                .put("PYTHONPATH", library.resolve("sdk/python/src").toString());
        return ProcessInterpreter.start(process, home.resolve("interpreter.log"), world);
    }
}
