package io.unibus.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

class ManPageWriterTest {
    private final Map<String, String> pages = ManPageWriter.pages();

    @Test
    void everyCommandHasAPage() {
        CommandLine unibus = RootCommand.commandLine();
        assertThat(pages)
                .containsKey("unibus.1")
                .hasSize(1 + unibus.getSubcommands().size());
        assertThat(pages.get("unibus-room.1")).doesNotContain("\\-\\-flows");
        unibus.getSubcommands()
                .forEach((word, command) -> assertPageHolds(pages.getOrDefault("unibus-" + word + ".1", ""), command));
    }

    @Test
    void textIsNeitherRequestNorEscape() {
        for (String page : pages.values()) {
            assertThat(page.lines().filter(line -> line.startsWith(".")))
                    .allMatch(line -> line.matches("\\.(TH|SH|SS|TP|PP|EX|EE|nr|ad)( .*)?"));
            assertThat(page).doesNotContain("${").doesNotContain("%n").matches("\\p{ASCII}+");
        }
    }

    private static void assertPageHolds(String page, CommandLine command) {
        for (OptionSpec option : command.getCommandSpec().options()) {
            if (!option.hidden()) {
                assertThat(page).contains(option.longestName().replace("-", "\\-"));
            }
        }
        command.getSubcommands().values().forEach(subcommand -> {
            assertThat(page)
                    .contains(".SS \""
                            + subcommand.getCommandSpec().qualifiedName().replace("-", "\\-") + "\"");
            assertPageHolds(page, subcommand);
        });
    }
}
