package io.unibus.cli.options;

import io.unibus.cli.program.ProcessArguments;
import io.unibus.cli.terminal.InheritedInput;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Checks each command whose content is the words of TEXT, or else standard input, for signs that the other one was meant. */
public final class TextOrInput {
    private TextOrInput() {}

    /** Refuses a command that would ignore its own input, take that of a loop, or send a changed text. */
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
        if (words.isEmpty()) {
            if (!namesSource(parsed) && InheritedInput.hasBytes() && InheritedInput.isPartlyRead()) {
                throw new ParameterException(
                        command,
                        "without TEXT, this would take the rest of standard input, as of a loop: add </dev/null, or"
                                + " write `cat |` before the command if the rest is its content");
            }
            return;
        }
        if (words.equals(List.of("-")) && !parsed.originalArgs().contains("--")) {
            throw new ParameterException(
                    command, "TEXT is a dash: leave it out to read standard input, or write `-- -` for a dash");
        }
        if (hasOwnInput()) {
            throw new ParameterException(
                    command, "both TEXT and standard input are given: leave out TEXT, or add </dev/null");
        }
        Optional<String> doubt = ProcessArguments.doubt();
        if (doubt.isPresent()) {
            throw new ParameterException(command, doubt.get());
        }
    }

    /** Returns whether there is input, or a program that may still write some, that belongs neither to a loop nor to a handler. */
    private static boolean hasOwnInput() {
        if (isInHandler()) {
            return false;
        }
        if (InheritedInput.length() > 0) {
            return !InheritedInput.isPartlyRead();
        }
        // In this order, a program that writes and exits meanwhile is not missed.
        return InheritedInput.isOwnPipe() && (InheritedInput.isOutputOfAProgram() || InheritedInput.hasBytes());
    }

    /** Returns whether an option says where the content comes from. */
    private static boolean namesSource(ParseResult parsed) {
        return Stream.of("--file", "--lines", "--empty", "--stdin").anyMatch(parsed::hasMatchedOption);
    }

    /** Returns whether this is part of a script under {@code unibus serve}, all of whose commands inherit its request. */
    private static boolean isInHandler() {
        return System.getenv("CALL_SERVICE") != null;
    }
}
