package io.unibus.cli.sharedvalue;

import io.unibus.cli.call.ReplyPrinter;
import io.unibus.cli.call.StandardInput;
import io.unibus.cli.options.BaseCommand;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.cli.terminal.TextTable;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.RoomValues;
import io.unibus.client.job.SharedValue;
import io.unibus.gateway.view.JsonViews;
import io.unibus.protocol.chain.MemberName;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code unibus value}: reads and writes the named values of a queue. */
@Command(
        name = "value",
        description = {
            "Read and write the named values of a queue, such as settings and counters.",
            "",
            "Values need a queue. Each member can read all values."
        },
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            ValueCommand.Put.class,
            ValueCommand.Get.class,
            ValueCommand.Delete.class,
            ValueCommand.ListNames.class,
            ValueWatchCommand.class
        },
        footer = {"", "Examples:", "  unibus value put team.jobs model small", "  unibus value get team.jobs model"})
public final class ValueCommand extends BaseCommand {
    @Command(
            name = "put",
            description = {
                "Store a value, and print its version.",
                "",
                "The value is TEXT, or else standard input. It has at most 64 KiB. You need the right send."
            },
            footer = {
                "",
                "Examples:",
                "  unibus value put team.jobs prompt < prompt.txt",
                "  unibus value put team.jobs counter 1 --if-version 0"
            })
    static final class Put extends ValueSubcommand {
        @Parameters(index = "1", paramLabel = "NAME", description = "The name of the value.")
        private String name = "";

        @Parameters(
                index = "2..*",
                arity = "0..*",
                paramLabel = "TEXT",
                description = "The value; words are joined by a space.")
        private List<String> words = List.of();

        @Mixin
        private final VersionOption expected = new VersionOption();

        @Override
        protected void run(Identity identity, ControlPlaneClient client) {
            JobContent content = StandardInput.smallContent(words, err());
            if (words.isEmpty() && content.size() == 0) {
                throw new ParameterException(
                        spec.commandLine(),
                        "there is neither TEXT nor input, so nothing was stored: for an empty value, give \"\" as TEXT");
            }
            withValues(identity, values -> {
                long stored = expected.apply(version -> values.put(name, content.type(), content.bytes(), version));
                if (json.isSet()) {
                    printJson(view(name, stored));
                } else {
                    out().println(stored);
                }
            });
        }
    }

    @Command(
            name = "get",
            description = {
                "Print a value.",
                "",
                "The exit code is 1 if there is none. --json prints the value together with its version, for --if-version. It prints the version 0 if there is none, and exits with 0."
            },
            footer = {
                "",
                "Examples:",
                "  unibus value get team.jobs prompt",
                "  unibus value get team.jobs counter --json"
            })
    static final class Get extends ValueSubcommand {
        @Parameters(index = "1", paramLabel = "NAME", description = "The name of the value.")
        private String name = "";

        @Override
        protected void run(Identity identity, ControlPlaneClient client) {
            withValues(identity, values -> {
                Optional<SharedValue> value = values.get(name);
                if (json.isSet()) {
                    printJson(view(name, value));
                } else {
                    ReplyPrinter.printWhole(
                            value.orElseThrow(() -> absent(name)).content().bytes());
                }
            });
        }
    }

    @Command(
            name = "delete",
            description = {"Delete a value.", "", "The exit code is 1 if there is none."},
            footer = {"", "Examples:", "  unibus value delete team.jobs prompt"})
    static final class Delete extends ValueSubcommand {
        @Parameters(index = "1", paramLabel = "NAME", description = "The name of the value.")
        private String name = "";

        @Mixin
        private final VersionOption expected = new VersionOption();

        @Override
        protected void run(Identity identity, ControlPlaneClient client) {
            withValues(identity, values -> {
                boolean isDeleted = expected.apply(version -> values.delete(name, version));
                if (!isDeleted) {
                    throw absent(name);
                }
                if (json.isSet()) {
                    printJson(view(name, RoomValues.ABSENT));
                } else {
                    out().println("value " + PrintableText.of(name) + " is deleted");
                }
            });
        }
    }

    @Command(
            name = "list",
            description = "List the names of the values, with their versions and writers.",
            footer = {"", "Examples:", "  unibus value list team.jobs settings/"})
    static final class ListNames extends ValueSubcommand {
        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "PREFIX",
                description = "The beginning of the names. Default: all names.")
        private String prefix = "";

        @Override
        protected void run(Identity identity, ControlPlaneClient client) {
            withValues(identity, values -> print(values.list(prefix)));
        }

        private void print(List<RoomValues.ValueInfo> values) {
            if (json.isSet()) {
                printJson(JsonViews.list(values, ValueSubcommand::view));
                return;
            }
            TextTable table = new TextTable("NAME", "VERSION", "BY");
            values.forEach(value -> table.row(
                    value.name(),
                    value.version(),
                    value.writerName()
                            .map(MemberName::value)
                            .orElse(value.writer().nkey())));
            table.print(out());
        }
    }
}
