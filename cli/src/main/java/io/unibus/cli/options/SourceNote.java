package io.unibus.cli.options;

import io.unibus.cli.terminal.TerminalProbe;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** Prints on standard error which node or store a command uses, on a terminal or with {@code --verbose}. */
public final class SourceNote {
    @Option(
            names = {"-v", "--verbose"},
            description = "Print which node or store is used. On a terminal this is the default.")
    private boolean verbose;

    public void tell(CommandSpec command, String message) {
        if (verbose || TerminalProbe.isTerminal(TerminalProbe.ERROR)) {
            command.commandLine().getErr().println("unibus: " + message);
        }
    }
}
