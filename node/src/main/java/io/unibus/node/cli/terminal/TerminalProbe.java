package io.unibus.node.cli.terminal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Finds out whether an input or output is a terminal. {@code System.console()} does not tell that: it is about input and output together,
 * and differs between versions of Java.
 */
public final class TerminalProbe {
    /** Standard input. */
    public static final int INPUT = 0;
    /** Standard output. */
    public static final int OUTPUT = 1;
    /** Standard error. */
    public static final int ERROR = 2;

    private TerminalProbe() {}

    /** Returns whether a file descriptor of this process is a terminal. */
    public static boolean isTerminal(int descriptor) {
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor))
                    .toString()
                    .matches("/dev/(pts/|tty|console).*");
        } catch (IOException e) {
            return false; // as on systems without /proc
        }
    }

    /** Returns whether standard output is a terminal with colours, and {@code NO_COLOR} is not set. */
    public static boolean showsColours(Map<String, String> environment) {
        return isTerminal(OUTPUT)
                && environment.getOrDefault("NO_COLOR", "").isEmpty()
                && !environment.getOrDefault("TERM", "dumb").equals("dumb");
    }
}
