package io.unibus.node.cli;

import io.unibus.cli.options.BaseCommand;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code unibus help COMMAND}: prints the same as {@code unibus COMMAND --help}. */
@Command(
        name = "help",
        description = "Show the help of a command.",
        footer = {"", "Example:", "  unibus help room invite"})
final class HelpCommand extends BaseCommand {
    @Parameters(arity = "0..*", paramLabel = "COMMAND", description = "The command, such as room invite.")
    private List<String> words = List.of();

    @Override
    public void run() {
        CommandLine command = spec.commandLine().getParent();
        for (String word : words) {
            Map<String, CommandLine> subcommands = command.getSubcommands();
            if (!subcommands.containsKey(word)) {
                throw new CommandLine.ParameterException(command, "there is no command '" + word + "'");
            }
            command = subcommands.get(word);
        }
        command.usage(out());
    }
}
