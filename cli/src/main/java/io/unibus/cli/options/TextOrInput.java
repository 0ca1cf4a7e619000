package io.unibus.cli.options;

import io.unibus.cli.terminal.InheritedInput;
import io.unibus.cli.terminal.TerminalProbe;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Checks each command whose content is an optional TEXT, or else standard input, for signs that the other one was meant. */
public final class TextOrInput {
    private TextOrInput() {}

    /** Warns of a doubtful source, and refuses a dash that may stand for standard input. */
    public static void check(ParseResult parsed) {
        if (parsed.isUsageHelpRequested()) {
            return;
        }
        if (parsed.hasSubcommand()) {
            check(parsed.subcommand());
            return;
        }
        parsed.commandSpec().positionalParameters().stream()
                .filter(text -> text.paramLabel().equals("TEXT") && text.arity().min() == 0)
                .forEach(text -> check(parsed, text.originalStringValues()));
    }

    private static void check(ParseResult parsed, List<String> words) {
        CommandLine command = parsed.commandSpec().commandLine();
        if (words.equals(List.of("-")) && !parsed.originalArgs().contains("--")) {
            if (!TerminalProbe.isTerminal(TerminalProbe.INPUT) && !InheritedInput.provesEmpty()) {
                throw new ParameterException(
                        command, "TEXT is a dash: leave it out to read standard input, or write `-- -` for a dash");
            }
        } else if (words.isEmpty()) {
            if (isSilentReader(parsed) && InheritedInput.hasBytes() && InheritedInput.isPartlyRead()) {
                warn(command, "without TEXT, this takes the rest of standard input: in a loop, add </dev/null");
            }
        } else if (!isInHandler() && InheritedInput.hasBytes() && !InheritedInput.isPartlyRead()) {
            warn(command, "standard input is ignored, since TEXT is given: leave out TEXT, or add </dev/null");
        }
    }

    /** Returns false if an option names the source, or if the command itself reports what it has read. */
    private static boolean isSilentReader(ParseResult parsed) {
        return Stream.of("--file", "--lines").noneMatch(parsed::hasMatchedOption)
                && parsed.commandSpec().findOption("--empty") == null;
    }

    /** Returns whether this is part of a script under {@code unibus serve}, all of whose commands inherit its request. */
    private static boolean isInHandler() {
        return System.getenv("CALL_SERVICE") != null;
    }

    static void warn(CommandLine command, String message) {
        command.getErr().println("unibus: " + message);
        command.getErr().flush();
    }
}
