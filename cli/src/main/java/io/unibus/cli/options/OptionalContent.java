package io.unibus.cli.options;

import io.unibus.cli.terminal.InheritedInput;
import io.unibus.cli.terminal.TerminalProbe;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options of a command that needs no content. It takes standard input only when asked, since that may belong to a loop. */
public final class OptionalContent {
    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec command;

    @Option(names = "--empty", description = "Give it no content, and do not read standard input.")
    private boolean isEmpty;

    @Option(names = "--stdin", description = "Take its content from standard input.")
    private boolean isInput;

    /** Returns whether there is no content, given the words of TEXT. Refuses input that is ready, and takes none of it. */
    public boolean isAbsent(List<String> words) {
        if (Stream.of(isEmpty, isInput, !words.isEmpty()).filter(given -> given).count() > 1) {
            throw new ParameterException(command.commandLine(), "give only one of TEXT, --stdin and --empty");
        }
        if (isUnnamed(words) && InheritedInput.hasBytes()) {
            throw refusal();
        }
        return isEmpty || (isUnnamed(words) && TerminalProbe.isTerminal(TerminalProbe.INPUT));
    }

    /** Refuses a content of this size if it has come late from standard input, and nobody has asked for that. */
    public void checkInput(List<String> words, long bytes) {
        if (isUnnamed(words) && bytes > 0) {
            throw refusal();
        }
    }

    private boolean isUnnamed(List<String> words) {
        return words.isEmpty() && !isEmpty && !isInput;
    }

    private ParameterException refusal() {
        return new ParameterException(
                command.commandLine(),
                "standard input may be that of a loop, so nothing was done: give --stdin if it is the content, or else"
                        + " --empty");
    }
}
