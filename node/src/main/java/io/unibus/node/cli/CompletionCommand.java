package io.unibus.node.cli;

import io.unibus.cli.options.BaseCommand;
import java.util.Arrays;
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
    private Shell shell;

    enum Shell {
        BASH,
        ZSH,
        FISH
    }

    static final class ToShell implements ITypeConverter<Shell> {
        @Override
        public Shell convert(String text) {
            return Arrays.stream(Shell.values())
                    .filter(shell -> shell.name().equalsIgnoreCase(text))
                    .findFirst()
                    .orElseThrow(() -> new TypeConversionException("there are no completions for '" + text + "'"));
        }
    }

    @Override
    public void run() {
        CommandLine unibus = spec.root().commandLine();
        String script = shell == Shell.FISH
                ? FishCompletion.of(unibus)
                : AutoComplete.bash(unibus.getCommandName(), unibus); // which zsh can read
        out().println(script.stripTrailing());
    }
}
