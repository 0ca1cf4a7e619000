package io.unibus.node.cli;

import static java.util.stream.Collectors.joining;

import io.unibus.cli.options.PeerOptions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Writes the reference of the commands in Markdown, from the same model as {@code --help}. */
final class CommandsDocument {
    private static final String INTRODUCTION = """
            # Commands

            <!-- CommandsDocumentTest writes this page from the commands' help, when it runs with -Dunibus.golden.write=true. -->

            This page has the help of all commands. Each command prints its own with `-h` or `--help`:

            ```sh
            unibus job submit --help
            ```

            Options may follow a TEXT. If the text itself has words that begin with a dash, put `--` before it, as in `unibus send team.chat -- use df -h`.

            Options that many commands have are described once, under [Shared options](#shared-options).
            [Configuration](configuration.md#exit-codes) explains the exit codes.""";

    /** An option is shared if at least this many commands describe it in the same words. */
    private static final int SHARED_FROM = 8;

    /** The parts of a help text that are set as code. */
    private static final Pattern CODE = Pattern.compile(String.join(
            "|",
            "`[^`]*`",
            "(?<![\\w-])--[a-z][\\w-]*", // an option
            "\\$?\\b[A-Z]+_[A-Z_]+[\\w/*=]*", // a variable
            "[\\w.]*<[\\w ]+>", // a placeholder
            "[^\\s(`]*(?:://|[*<>~\\\\])(?:\\S*[^\\s,;.)])?")); // a URL, or a word that Markdown would change

    private final List<String> blocks = new ArrayList<>(List.of(INTRODUCTION));
    private final List<Row> shared;
    private final List<Row> connection;

    private CommandsDocument(List<Row> shared, List<Row> connection) {
        this.shared = shared;
        this.connection = connection;
    }

    static String of(CommandLine unibus) {
        List<CommandSpec> commands = below(unibus.getCommandSpec()).toList();
        List<Row> all = commands.stream()
                .flatMap(command -> optionsOf(command).stream())
                .toList();
        List<Row> connection = optionsOf(CommandSpec.forAnnotatedObject(new PeerOptions()));
        List<Row> frequent = all.stream()
                .filter(row -> Collections.frequency(all, row) >= SHARED_FROM)
                .toList();
        Map<String, Row> shared = new LinkedHashMap<>(); // a name has one meaning there
        Stream.concat(connection.stream(), frequent.stream()).forEach(row -> shared.putIfAbsent(row.name(), row));

        CommandsDocument document = new CommandsDocument(List.copyOf(shared.values()), connection);
        document.addOverview(unibus);
        document.addSharedOptions();
        commands.forEach(document::addCommand);
        return document.blocks.stream().filter(block -> !block.isEmpty()).collect(joining("\n\n", "", "\n"));
    }

    private void addOverview(CommandLine unibus) {
        String overview = Objects.requireNonNull(
                        unibus.getHelpSectionMap().get(UsageMessageSpec.SECTION_KEY_COMMAND_LIST))
                .render(unibus.getHelp());
        blocks.add(overview.strip()
                .replaceAll("(?m)^(\\S.*):$", "| $1 | |\n|---|---|")
                .replaceAll("(?m)^  (\\S+) +(.*)$", "| [`$1`](#unibus-$1) | $2 |"));
    }

    private void addSharedOptions() {
        blocks.add("## Shared options");
        blocks.add("The **connection options** say which node a command asks, and as whom:");
        addTable("option", connection);
        blocks.add("These options also mean the same wherever a command lists them as shared:");
        addTable("option", without(shared, connection));
    }

    private void addCommand(CommandSpec command) {
        blocks.add((command.parent().parent() == null ? "## " : "### ") + command.qualifiedName());
        blocks.add(prose(String.join("\n", command.usageMessage().description())));
        List<Row> options = optionsOf(command);
        if (command.subcommands().isEmpty() || !options.isEmpty()) {
            blocks.add("```text\n" + synopsisOf(command) + "\n```");
        }
        if (command.qualifiedName().equals("unibus node")) {
            blocks.add("[Configuration](configuration.md#options) lists its options.");
        } else {
            addTable(
                    "argument",
                    Stream.concat(
                                    command.positionalParameters().stream().map(Row::ofParameter),
                                    without(options, shared).stream())
                            .toList());
            addSharedNames(options);
        }
        if (!command.subcommands().isEmpty()) {
            blocks.add(subcommandsOf(command)
                    .map(other -> "[`%s`](#%s)".formatted(other.name(), other.qualifiedName("-")))
                    .collect(joining(", ", "Commands: ", ".")));
        }
        Arrays.stream(String.join("\n", command.usageMessage().footer()).strip().split("\n\n", -1))
                .forEach(this::addFooter);
    }

    private void addSharedNames(List<Row> options) {
        boolean connects = options.containsAll(connection);
        List<String> names = new ArrayList<>(connects ? List.of("the connection options") : List.of());
        (connects ? without(options, connection) : options)
                .stream().filter(shared::contains).forEach(row -> names.add("`" + row.name() + "`"));
        if (!names.isEmpty()) {
            blocks.add("[Shared](#shared-options): " + String.join(", ", names) + ".");
        }
    }

    /** Adds a paragraph of a footer. Its indented lines, such as examples, are code. */
    private void addFooter(String paragraph) {
        String[] parts = paragraph.split("(?m)^(?=  )", 2);
        blocks.add(prose(parts[0].strip()));
        if (parts.length > 1) {
            blocks.add("```" + (paragraph.startsWith("Example") ? "sh" : "text") + "\n"
                    + parts[1].stripIndent().replace("%%", "%") + "\n```");
        }
    }

    private void addTable(String heading, List<Row> rows) {
        if (!rows.isEmpty()) {
            blocks.add(rows.stream()
                    .map(Row::markdown)
                    .collect(joining("\n", "| " + heading + " | meaning |\n|---|---|\n", "")));
        }
    }

    private static String synopsisOf(CommandSpec command) {
        List<String> words = new ArrayList<>(List.of(command.qualifiedName()));
        command.options().stream()
                .filter(option -> option.required() && option.group() == null)
                .forEach(option -> words.add(Row.ofOption(option).form()));
        if (!optionsOf(command).isEmpty()) {
            words.add("[OPTIONS]");
        }
        for (PositionalParamSpec parameter : command.positionalParameters()) {
            String label = parameter.paramLabel() + (parameter.isMultiValue() ? "..." : "");
            if (label.equals("COMMAND...") && !command.name().equals("help")) {
                label = "-- " + label; // or unibus would read that command's options
            }
            words.add(parameter.arity().min() == 0 ? "[" + label + "]" : label);
        }
        return String.join(" ", words);
    }

    private static Stream<CommandSpec> below(CommandSpec command) {
        return subcommandsOf(command).flatMap(other -> Stream.concat(Stream.of(other), below(other)));
    }

    private static Stream<CommandSpec> subcommandsOf(CommandSpec command) {
        return command.subcommands().values().stream()
                .distinct()
                .map(CommandLine::getCommandSpec)
                .filter(other -> !other.usageMessage().hidden())
                .sorted(Comparator.comparing(CommandSpec::name));
    }

    private static List<Row> optionsOf(CommandSpec command) {
        return command.options().stream()
                .filter(option -> !option.hidden() && !option.usageHelp())
                .map(Row::ofOption)
                .toList();
    }

    private static List<Row> without(List<Row> rows, List<Row> others) {
        return rows.stream().filter(row -> !others.contains(row)).toList();
    }

    private static String prose(String help) {
        return CODE.matcher(help.replace("%n", "\n").replace("%%", "%"))
                .replaceAll(code -> Matcher.quoteReplacement("`" + code.group().replace("`", "") + "`"));
    }

    /** An option or a parameter in a table. */
    private record Row(String name, String form, String meaning) {
        static Row ofOption(OptionSpec option) {
            String value = option.arity().max() == 0
                    ? ""
                    : option.arity().min() == 0 ? "[=" + option.paramLabel() + "]" : " " + option.paramLabel();
            return new Row(option.longestName(), String.join(", ", option.names()) + value, meaningOf(option));
        }

        static Row ofParameter(PositionalParamSpec parameter) {
            return new Row(parameter.paramLabel(), parameter.paramLabel(), meaningOf(parameter));
        }

        private static String meaningOf(ArgSpec argument) {
            return prose(String.join(" ", argument.description())).replace('\n', ' ');
        }

        String markdown() {
            return "| `" + form.replace("|", "\\|") + "` | " + meaning.replace("|", "\\|") + " |";
        }
    }
}
