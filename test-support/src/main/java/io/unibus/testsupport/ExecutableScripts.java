package io.unibus.testsupport;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Writes programs that a test runs. */
public final class ExecutableScripts {
    private ExecutableScripts() {}

    /**
     * Writes a script that everyone may run, and returns its path.
     *
     * <p>A child process writes it. If this one did, a program that another thread is starting would inherit the open file for a moment,
     * and Linux would refuse to run the script with "Text file busy".
     */
    public static Path write(Path script, String text) throws IOException {
        Process writer = new ProcessBuilder(
                        "/bin/sh", "-c", "printf %s \"$1\" >\"$0\" && chmod 755 \"$0\"", script.toString(), text)
                .start();
        if (writer.onExit()
                        .orTimeout(HangLimit.SECONDS, TimeUnit.SECONDS)
                        .join()
                        .exitValue()
                != 0) {
            throw new IOException("cannot write the script " + script);
        }
        return script;
    }
}
