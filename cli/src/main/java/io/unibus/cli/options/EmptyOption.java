package io.unibus.cli.options;

import io.unibus.cli.terminal.InheritedInput;
import io.unibus.cli.terminal.TerminalProbe;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The option {@code --empty} of the commands that read nothing at a terminal, and so surprise in a script. */
public final class EmptyOption {
    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec command;

    @Option(names = "--empty", description = "Give it no content, and do not read standard input.")
    private boolean isSet;

    /** Returns whether there is no content, given the words of TEXT. Refuses to read lines that wait for a loop. */
    public boolean appliesTo(List<String> words) {
        if (isSet && !words.isEmpty()) {
            throw new ParameterException(command.commandLine(), "--empty means no content: leave out TEXT");
        }
        if (!isSet && words.isEmpty() && InheritedInput.hasBytes()) {
            refusePipeOfShell();
        }
        return isSet || (words.isEmpty() && TerminalProbe.isTerminal(TerminalProbe.INPUT));
    }

    private void refusePipeOfShell() {
        if (InheritedInput.isPipeOfShell()) {
            throw new ParameterException(
                    command.commandLine(),
                    "standard input is that of the shell, as in a loop, so nothing was done: give --empty, or write"
                            + " `cat |` before the command if that input is its content");
        }
    }

    /** Reports a content of this size that has come from standard input, or refuses it if it has come late and is the shell's. */
    public void checkInput(List<String> words, long bytes) {
        if (words.isEmpty() && bytes > 0) {
            refusePipeOfShell();
            TextOrInput.warn(
                    command.commandLine(),
                    "took " + bytes + " bytes of standard input as the content: give --empty if you meant none");
        }
    }
}
