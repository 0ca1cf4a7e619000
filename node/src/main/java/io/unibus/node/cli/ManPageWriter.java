package io.unibus.node.cli;

import io.unibus.cli.program.Version;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Writes man pages in the macros of man(7), from the same model of the commands as {@code --help}. */
public final class ManPageWriter {
    private final StringBuilder page = new StringBuilder();

    private ManPageWriter() {}

    /**
     * Writes the pages, compressed, into a directory. The build runs this for the packages.
     *
     * @param args the directory, which is created if need be
     */
    public static void main(String[] args) throws IOException {
        Path directory = Files.createDirectories(Path.of(args[0]));
        for (Map.Entry<String, String> page : pages().entrySet()) {
            try (OutputStream file =
                    new GZIPOutputStream(Files.newOutputStream(directory.resolve(page.getKey() + ".gz")))) {
                file.write(page.getValue().getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    /** Returns the pages by file name: {@code unibus.1}, and one for each of its commands, like {@code unibus-room.1}. */
    static Map<String, String> pages() {
        CommandLine unibus = RootCommand.commandLine();
        Map<String, String> pages = new TreeMap<>();
        Collection<CommandLine> commands = unibus.getSubcommands().values();
        pages.put("unibus.1", pageOf(unibus, commands));
        commands.forEach(command -> pages.put(nameOf(command) + ".1", pageOf(command, List.of(unibus))));
        return pages;
    }

    private static String pageOf(CommandLine command, Collection<CommandLine> related) {
        ManPageWriter writer = new ManPageWriter();
        writer.write(command, related);
        return writer.page.toString();
    }

    private void write(CommandLine command, Collection<CommandLine> related) {
        CommandSpec spec = command.getCommandSpec();
        String name = nameOf(command);
        macro("TH", name.toUpperCase(Locale.ROOT), "1", "", "unibus " + Version.current(), "unibus");
        line(".nr HY 0");
        line(".ad l");
        macro("SH", "NAME");
        line(escaped(name) + " \\- " + escaped(summaryOf(spec)));
        macro("SH", "SYNOPSIS");
        synopsis(command);
        macro("SH", "DESCRIPTION");
        paragraphs(spec);
        macro("SH", "OPTIONS");
        if (spec.parent() == null) {
            arguments(spec, List.of());
            macro("SH", "COMMANDS");
            related.forEach(other -> item(reference(other), summaryOf(other.getCommandSpec())));
        } else if (command.getSubcommands().isEmpty()) {
            arguments(spec, List.of());
        } else {
            subcommands(command.getSubcommands().values());
        }
        footer(spec.usageMessage().footer());
        macro("SH", "SEE ALSO");
        line(related.stream().map(ManPageWriter::reference).collect(Collectors.joining(", ")));
    }

    /** Writes the options that all subcommands have, and then a subsection for each subcommand with the rest. */
    private void subcommands(Collection<CommandLine> subcommands) {
        List<OptionSpec> shared = subcommands.iterator().next().getCommandSpec().options().stream()
                .filter(option -> subcommands.stream()
                        .allMatch(other -> isAmong(other.getCommandSpec().options(), option)))
                .toList();
        line("Each of the commands below has these options:");
        shared.forEach(this::option);
        macro("SH", "COMMANDS");
        for (CommandLine subcommand : subcommands) {
            CommandSpec spec = subcommand.getCommandSpec();
            macro("SS", spec.qualifiedName());
            synopsis(subcommand);
            line(".PP");
            paragraphs(spec);
            arguments(spec, shared);
        }
    }

    private static boolean isAmong(List<OptionSpec> options, OptionSpec option) {
        return options.stream()
                .anyMatch(other -> other.longestName().equals(option.longestName())
                        && Arrays.equals(other.description(), option.description()));
    }

    private void synopsis(CommandLine command) {
        line(escaped(new CommandLine.Help(
                        command.getCommandSpec(), CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF))
                .synopsis(0)
                .strip()
                .replaceAll("\\s+", " ")));
    }

    private void paragraphs(CommandSpec command) {
        for (String text : command.usageMessage().description()) {
            line(text.isEmpty() ? ".PP" : escaped(text));
        }
    }

    private void arguments(CommandSpec command, List<OptionSpec> shared) {
        command.positionalParameters()
                .forEach(
                        parameter -> item("\\fI" + escaped(parameter.paramLabel()) + "\\fR", descriptionOf(parameter)));
        command.options().stream()
                .filter(option -> !option.hidden() && !isAmong(shared, option))
                .forEach(this::option);
    }

    private void option(OptionSpec option) {
        String names = Arrays.stream(option.names())
                .map(name -> "\\fB" + escaped(name) + "\\fR")
                .collect(Collectors.joining(", "));
        item(
                names + (option.arity().max() > 0 ? " \\fI" + escaped(option.paramLabel()) + "\\fR" : ""),
                descriptionOf(option));
    }

    /** Writes the blocks of a footer: examples as they are, anything else as a note. */
    private void footer(String[] lines) {
        String previous = "";
        for (String text : lines) {
            boolean begins = previous.isEmpty();
            previous = text;
            if (text.matches("Examples?:")) {
                macro("SH", "EXAMPLES");
            } else if (text.startsWith("  ")) {
                line(".EX");
                line(escaped(text.strip()));
                line(".EE");
            } else if (!text.isEmpty()) {
                if (begins) {
                    macro("SH", "NOTES");
                }
                line(escaped(text));
            }
        }
    }

    private void item(String term, String description) {
        line(".TP");
        line(term);
        line(escaped(description));
    }

    private void macro(String name, String... arguments) {
        line("." + name
                + Arrays.stream(arguments)
                        .map(text -> " \"" + escaped(text) + "\"")
                        .collect(Collectors.joining()));
    }

    private void line(String text) {
        page.append(text).append('\n');
    }

    private static String reference(CommandLine command) {
        return "\\fB" + escaped(nameOf(command)) + "\\fR(1)";
    }

    private static String nameOf(CommandLine command) {
        return command.getCommandSpec().qualifiedName("-");
    }

    private static String summaryOf(CommandSpec command) {
        String text = command.usageMessage().description()[0];
        int end = text.indexOf(". ");
        return (end < 0 ? text : text.substring(0, end)).replaceAll("\\.$", "");
    }

    private static String descriptionOf(ArgSpec argument) {
        return String.join(" ", argument.description());
    }

    /** Returns text in which nothing is a request or an escape, and that can be copied as ASCII. */
    private static String escaped(String text) {
        StringBuilder escaped = new StringBuilder(text.startsWith(".") || text.startsWith("'") ? "\\&" : "");
        text.codePoints().forEach(character -> {
            switch (character) {
                case '\\' -> escaped.append("\\e");
                case '-' -> escaped.append("\\-");
                case '\'' -> escaped.append("\\(aq");
                case '"' -> escaped.append("\\(dq");
                case '`' -> escaped.append("\\(ga");
                case '^' -> escaped.append("\\(ha");
                case '~' -> escaped.append("\\(ti");
                default -> {
                    if (character < 128) {
                        escaped.appendCodePoint(character);
                    } else {
                        escaped.append(String.format(Locale.ROOT, "\\[u%04X]", character));
                    }
                }
            }
        });
        return escaped.toString();
    }
}
