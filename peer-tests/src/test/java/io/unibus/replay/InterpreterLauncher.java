package io.unibus.replay;

import static io.unibus.replay.WorkerTrees.THIS_TREE;

import io.unibus.testing.TestBus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts interpreters in Python and TypeScript as the user {@code worker}, with the library and the gateway of this tree or of a release. */
final class InterpreterLauncher {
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

    ProcessInterpreter start(Language language) throws IOException, InterruptedException {
        return start(language, THIS_TREE, THIS_TREE);
    }

    /** Starts an interpreter with the library of one tree, and a private gateway of another. */
    ProcessInterpreter start(Language language, Path library, Path gateway) throws IOException, InterruptedException {
        Path home = Files.createTempDirectory(directory, "interpreter");
        List<String> command = new ArrayList<>(commandOf(language, library, home));
        command.add(
                gateway.equals(THIS_TREE)
                        ? WorkerTrees.writeLauncher(home)
                        : gateway.resolve("bin/unibus").toString());
        return launch(command, library, home);
    }

    ProcessInterpreter startWithSharedGateway(Language language) throws IOException, InterruptedException {
        Path home = Files.createTempDirectory(directory, "interpreter");
        List<String> command = new ArrayList<>(List.of(WorkerTrees.writeLauncher(home), "gateway", "--"));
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
        return List.of("node", WorkerTrees.compileTypeScript(library, home) + "/replay/" + program.typeScript);
    }

    private ProcessInterpreter launch(List<String> command, Path library, Path home) throws IOException {
        ProcessBuilder process = WorkerTrees.processOf(command, bus, library);
        return ProcessInterpreter.start(process, home.resolve("interpreter.log"), world);
    }
}
