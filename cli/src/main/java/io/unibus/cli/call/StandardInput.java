package io.unibus.cli.call;

import io.unibus.cli.terminal.TerminalProbe;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;

/** The standard input of this process, as the source of a body. */
public final class StandardInput {
    private static final Path PATH = Path.of("/dev/fd/0");

    private StandardInput() {}

    /** Returns it, or an empty stream if it is closed. Tells a person at a terminal that it is awaited. */
    public static InputStream open(PrintWriter err) {
        if (TerminalProbe.isTerminal(TerminalProbe.INPUT)) {
            err.println("unibus: reading the body from the terminal; Ctrl-D ends it");
            err.flush();
        }
        return wasClosed() ? InputStream.nullInputStream() : System.in;
    }

    /** Returns its length if it is a file, and 0 otherwise. */
    static long length() {
        return wasClosed() || !Files.isRegularFile(PATH) ? 0 : PATH.toFile().length();
    }

    /** Returns whether the process began without it. Then the JVM's own class library has taken the free descriptor. */
    private static boolean wasClosed() {
        try {
            return Files.isSameFile(PATH, Path.of(System.getProperty("java.home"), "lib", "modules"));
        } catch (IOException e) {
            return false;
        }
    }
}
