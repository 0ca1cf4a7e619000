package io.unibus.node.cli;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Writes the completion script of the fish shell, which picocli does not support. */
final class FishCompletion {
    private static final String LONG = "--";

    private final String program;
    private final StringBuilder script = new StringBuilder();

    private FishCompletion(String program) {
        this.program = program;
    }

    /** Returns the script: one line for each command and option. */
    static String of(CommandLine program) {
        FishCompletion completion = new FishCompletion(program.getCommandName());
        completion.add(program, List.of());
        return completion.script.toString();
    }

    /** @param path the words after the program's name that lead to the command */
    private void add(CommandLine command, List<String> path) {
        Collection<String> words = command.getSubcommands().keySet();
        String condition = String.join(
                "; and ",
                Stream.concat(
                                path.stream().map(word -> "__fish_seen_subcommand_from " + word),
                                words.stream()
                                        .limit(1)
                                        .map(first -> "not __fish_seen_subcommand_from " + String.join(" ", words)))
                        .toList());
        command.getCommandSpec().options().stream()
                .filter(option -> !option.hidden())
                .forEach(option -> line(condition, option));
        command.getSubcommands().forEach((word, subcommand) -> {
            line(condition, "-f -a " + word, describe(subcommand.getCommandSpec()));
            add(subcommand, Stream.concat(path.stream(), Stream.of(word)).toList());
        });
    }

    private void line(String condition, OptionSpec option) {
        String name = option.longestName();
        if (name.startsWith(LONG)) {
            String value = option.arity().max() > 0 ? " -r" : "";
            line(condition, "-l " + name.substring(LONG.length()) + value, firstOf(option.description()));
        }
    }

    private void line(String condition, String what, String description) {
        script.append(
                "complete -c %s -n %s %s -d %s\n".formatted(program, quoted(condition), what, quoted(description)));
    }

    private static String describe(CommandSpec command) {
        return firstOf(command.usageMessage().description());
    }

    private static String firstOf(String[] lines) {
        return lines.length == 0 ? "" : lines[0];
    }

    private static String quoted(String text) {
        return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
    }
}
