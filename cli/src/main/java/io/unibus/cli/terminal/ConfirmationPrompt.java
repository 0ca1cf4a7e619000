package io.unibus.cli.terminal;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import picocli.CommandLine.Option;

/** Asks for confirmation before something that cannot be undone; {@code --yes} answers in advance. */
public final class ConfirmationPrompt {
    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    /**
     * Asks a question, and returns when the answer is {@code yes}.
     *
     * @throws FatalException when the answer is anything else
     */
    public void require(PrintWriter out, String question) {
        if (yes) {
            return;
        }
        if (!TerminalProbe.isTerminal(TerminalProbe.INPUT)) { // or it would read what a script needs, or wait for ever
            throw new FatalException(ExitCode.USAGE, "this needs a confirmation: give --yes");
        }
        out.print(question + " Type yes: ");
        out.flush();
        if (!"yes".equals(readAnswer())) {
            throw new FatalException(ExitCode.USAGE, "nothing was changed, since the answer was not yes");
        }
    }

    /** Asks like {@link #require} if a person can answer, and lets a script go on. */
    public void askAtTerminal(PrintWriter out, String question) {
        if (TerminalProbe.isTerminal(TerminalProbe.INPUT)) {
            require(out, question);
        }
    }

    private static String readAnswer() {
        try {
            String line = new BufferedReader(new InputStreamReader(System.in, Charset.defaultCharset())).readLine();
            return line == null ? "" : line.strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
