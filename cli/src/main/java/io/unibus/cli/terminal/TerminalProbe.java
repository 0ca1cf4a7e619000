package io.unibus.cli.terminal;

import io.unibus.cli.program.OperatingSystem;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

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

    private static final long SHELL_LIMIT_SECONDS = 10;
    private static final Map<Integer, Boolean> known = new ConcurrentHashMap<>();

    private TerminalProbe() {}

    /** Returns whether a standard stream of this process is a terminal. */
    public static boolean isTerminal(int descriptor) {
        return known.computeIfAbsent(
                descriptor,
                unknown -> OperatingSystem.isUnix()
                        ? probe(Path.of("/proc/self/fd"), unknown)
                        : WindowsConsole.isAt(unknown) || (unknown != ERROR && hasConsole()));
    }

    /** Decides by the descriptor's link in a directory if that is conclusive, which saves starting a shell. */
    static boolean probe(Path links, int descriptor) {
        String file;
        try {
            file = Files.readSymbolicLink(links.resolve(Integer.toString(descriptor)))
                    .toString();
        } catch (IOException e) {
            return askShell(descriptor); // as on macOS
        }
        return file.startsWith("/dev/pts/")
                || (file.startsWith("/dev/") && !file.equals("/dev/null") && askShell(descriptor));
    }

    /** Lets a shell test the descriptor, which it inherits. Java 17 has no {@code isatty}. */
    private static boolean askShell(int descriptor) {
        ProcessBuilder test = new ProcessBuilder("/bin/sh", "-c", "test -t " + descriptor).inheritIO();
        test.environment().clear();
        try {
            Process shell = test.start();
            try {
                return shell.onExit()
                                .orTimeout(SHELL_LIMIT_SECONDS, TimeUnit.SECONDS)
                                .join()
                                .exitValue()
                        == 0;
            } finally {
                shell.destroyForcibly();
            }
        } catch (IOException | CompletionException e) {
            return hasConsole();
        }
    }

    /** Returns whether both input and output are a terminal. */
    @SuppressWarnings("SystemConsoleNull") // Java 22 to 24 always have a console, and so it is asked too
    private static boolean hasConsole() {
        Console console = System.console();
        try {
            return console != null
                    && Boolean.TRUE.equals(Console.class.getMethod("isTerminal").invoke(console));
        } catch (ReflectiveOperationException beforeJava22) {
            return true;
        }
    }

    /** Returns whether standard output is a terminal with colours, and {@code NO_COLOR} is not set. */
    public static boolean showsColours(Map<String, String> environment) {
        return isTerminal(OUTPUT)
                && environment.getOrDefault("NO_COLOR", "").isEmpty()
                && !environment.getOrDefault("TERM", "dumb").equals("dumb");
    }
}
