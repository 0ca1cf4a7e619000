package io.unibus.cli.program;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The installation or source tree whose launcher has started this process. */
public record Installation(Path home) {
    private static final Pattern WHEEL =
            Pattern.compile("(.*)/lib(?:64)?/(python3[\\w.]*)/(?:site|dist)-packages/unibus_bundle");

    /** Returns empty unless the launcher has named it, as it does for the commands that start a worker. */
    public static Optional<Installation> ofProcess() {
        return Optional.ofNullable(System.getProperty("unibus.home")).map(home -> new Installation(Path.of(home)));
    }

    public Path launcher() {
        return home.resolve("bin/unibus");
    }

    /** Returns the directory of the Python library, if this is a source tree. */
    public Optional<Path> pythonSources() {
        return Optional.of(home.resolve("sdk/python/src")).filter(Files::isDirectory);
    }

    /** Returns the interpreter of the environment into which pip has installed this, whether or not that is activated. */
    public Optional<Path> python() {
        Matcher wheel = WHEEL.matcher(home.toString());
        return wheel.matches()
                ? Optional.of(Path.of(wheel.group(1) + "/bin", wheel.group(2))).filter(Files::isExecutable)
                : Optional.empty();
    }
}
