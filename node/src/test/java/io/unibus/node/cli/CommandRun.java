package io.unibus.node.cli;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import picocli.CommandLine;

/** The exit code and the output of a command that ran in this process. */
public record CommandRun(int exitCode, String out, String err) {
    /** Runs a command whose words have no spaces. */
    public static CommandRun of(String words) {
        return of(words.isEmpty() ? List.of() : List.of(words.split(" ", -1)));
    }

    /** Runs a command. */
    public static CommandRun of(List<String> words) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine unibus = RootCommand.commandLineFor(words.toArray(String[]::new));
        unibus.setOut(new PrintWriter(out, true));
        unibus.setErr(new PrintWriter(err, true));
        int exitCode = unibus.execute(words.toArray(String[]::new));
        return new CommandRun(exitCode, out.toString(), err.toString());
    }
}
