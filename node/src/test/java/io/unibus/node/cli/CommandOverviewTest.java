package io.unibus.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class CommandOverviewTest {
    private static final Pattern ENTRY = Pattern.compile("^  ([a-z][a-z-]*) +[A-Z].*\\.$", Pattern.MULTILINE);

    private final CommandLine unibus = RootCommand.commandLineFor("--help");

    @Test
    void everyCommandIsInOneGroupAndNodeComesFirst() {
        List<String> listed = ENTRY.matcher(unibus.getUsageMessage())
                .results()
                .map(entry -> entry.group(1))
                .toList();

        assertThat(listed)
                .as("the commands of CommandOverview")
                .containsExactlyInAnyOrderElementsOf(unibus.getSubcommands().keySet())
                .startsWith("node");
    }

    @Test
    void theHelpBeginsWithTheUsageAndDescribesTheProduct() {
        assertThat(unibus.getUsageMessage())
                .startsWith("Usage: unibus")
                .containsOnlyOnce("A message bus and job queue in one jar, with end-to-end encrypted rooms.");
    }

    @Test
    void theOverviewFitsANarrowTerminal() {
        assertThat(unibus.getUsageMessage().lines())
                .allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(80));
    }

    @Test
    void theHelpCommandPrintsTheSameOverview() {
        assertThat(RootCommand.commandLineFor("help").getUsageMessage()).isEqualTo(unibus.getUsageMessage());
    }
}
