package io.unibus.cli.options;

import io.unibus.cli.program.ProcessArguments;
import io.unibus.cli.terminal.InheritedInput;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Checks each command whose content is the words of TEXT, or else standard input, for signs that the other one was meant. */
public final class TextOrInput {
    private TextOrInput() {}

    /** Warns of a doubtful source, and refuses TEXT beside input that is meant for this command. */
    public static void check(ParseResult parsed) {
        if (parsed.isUsageHelpRequested()) {
            return;
        }
        if (parsed.hasSubcommand()) {
            check(parsed.subcommand());
            return;
        }
        parsed.commandSpec().positionalParameters().stream()
                .filter(text -> text.paramLabel().equals("TEXT")
                        && text.isMultiValue()
                        && text.arity().min() == 0)
                .forEach(text -> check(parsed, text.originalStringValues()));
    }

    private static void check(ParseResult parsed, List<String> words) {
        CommandLine command = parsed.commandSpec().commandLine();
        if (!words.isEmpty()) {
            ProcessArguments.doubt().ifPresent(doubt -> warn(command, doubt));
        }
        if (words.isEmpty()) {
            if (isSilentReader(parsed) && InheritedInput.hasBytes() && InheritedInput.isPartlyRead()) {
                warn(command, "without TEXT, this takes the rest of standard input: in a loop, add </dev/null");
            }
        } else if (words.equals(List.of("-")) && !parsed.originalArgs().contains("--")) {
            checkDash(command);
        } else if (hasOwnInput()) {
            throw new ParameterException(
                    command, "both TEXT and standard input have content: leave out TEXT, or add </dev/null");
        }
    }

    private static void checkDash(CommandLine command) {
        String advice = "TEXT is a dash: leave it out to read standard input, or write `-- -` for a dash";
        if (hasOwnInput()) {
            throw new ParameterException(command, advice);
        }
        if (InheritedInput.isOwnPipe()
                || (InheritedInput.hasBytes() && !InheritedInput.isPartlyRead() && !isInHandler())) {
            warn(command, advice);
        }
    }

    /** Returns whether bytes are ready that belong neither to a loop nor to a handler. */
    private static boolean hasOwnInput() {
        return InheritedInput.hasBytes()
                && !isInHandler()
                && (InheritedInput.length() > 0 ? !InheritedInput.isPartlyRead() : InheritedInput.isOwnPipe());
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
