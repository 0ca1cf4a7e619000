package io.unibus.cli.work;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.unibus.cli.call.ProcessTree;
import io.unibus.cli.program.ChildPrograms;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.program.Installation;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the program that runs the app of a target. */
final class WorkerLanguage {
    /** A file for Node.js, perhaps with the name of an export. */
    private static final Pattern SCRIPT = Pattern.compile("(.*\\.(?:[cm]?[jt]s))(?::[\\w$]+)?");

    private static final String FIND_ENTRY =
            "require('node:module').createRequire(process.argv[1]).resolve('unibus/work')";
    private static final long FIND_SECONDS = 60;

    private WorkerLanguage() {}

    /**
     * Returns the words before the target and its options.
     *
     * @throws FatalException when the interpreter or the npm package is missing
     */
    static List<String> commandFor(String target, Optional<Installation> installation) {
        Matcher script = SCRIPT.matcher(target);
        if (script.matches()) {
            String node = require("node", "Node.js");
            return List.of(node, entryFor(node, Path.of(script.group(1))));
        }
        String python = installation
                .flatMap(Installation::python)
                .map(Path::toString)
                .orElseGet(() -> require("python3", "Python"));
        return List.of(python, "-m", "unibus", "work");
    }

    private static String require(String program, String language) {
        if (ProcessTree.findProgram(program).isEmpty()) {
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    "this app needs " + language + ", but there is no " + program + " on the PATH: install it");
        }
        return program;
    }

    /** Returns the worker of the package that the script itself imports, since no other copy would know its app. */
    private static String entryFor(String node, Path script) {
        try {
            Process finder = ChildPrograms.builder(
                            node,
                            "--input-type=commonjs",
                            "--print",
                            FIND_ENTRY,
                            script.toAbsolutePath().toString())
                    .redirectError(Redirect.DISCARD)
                    .start();
            boolean isFound = finder.onExit()
                            .thenApply(Process::exitValue)
                            .completeOnTimeout(1, FIND_SECONDS, TimeUnit.SECONDS)
                            .join()
                    == 0;
            if (!isFound) {
                finder.destroyForcibly();
                throw new FatalException(
                        ExitCode.CONFIGURATION,
                        "Node.js finds no package unibus with a worker for " + script
                                + ": check that path, and install the package, version 0.8 or later, in its project");
            }
            // A module of NODE_OPTIONS may have printed lines before.
            return new String(finder.getInputStream().readAllBytes(), UTF_8)
                    .lines()
                    .reduce("", (earlier, later) -> later);
        } catch (IOException e) {
            throw new FatalException(ExitCode.CONFIGURATION, "cannot run Node.js: " + e.getMessage(), e);
        }
    }
}
