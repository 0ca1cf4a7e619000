package io.unibus.node.cli;

import io.unibus.cli.options.BaseCommand;
import java.util.stream.Stream;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code unibus completion}: prints the script by which a shell completes commands and options. */
@Command(
        name = "completion",
        description = "Print the script by which a shell completes commands and options.",
        footer = {
            "",
            "Examples:",
            "  unibus completion fish > ~/.config/fish/completions/unibus.fish",
            "  source <(unibus completion bash)"
        })
final class CompletionCommand extends BaseCommand {
    @Parameters(paramLabel = "bash|zsh|fish", converter = ToShell.class, description = "The shell.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String shell;

    static final class ToShell implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            return Stream.of("bash", "zsh", "fish")
                    .filter(text::equalsIgnoreCase)
                    .findFirst()
                    .orElseThrow(() -> new TypeConversionException("there are no completions for '" + text + "'"));
        }
    }

    @Override
    public void run() {
        CommandLine unibus = spec.root().commandLine();
        String script = shell.equals("fish")
                ? FishCompletion.of(unibus)
                : AutoComplete.bash(unibus.getCommandName(), unibus); // which zsh can read
        out().println(script.stripTrailing());
    }
}
