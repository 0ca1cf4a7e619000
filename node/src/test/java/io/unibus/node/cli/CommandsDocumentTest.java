package io.unibus.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class CommandsDocumentTest {
    private static final Path DOCUMENT = Path.of("..", "docs", "reference", "commands.md");

    @Test
    void referenceIsTheHelpOfTheCommands() throws IOException {
        String page = CommandsDocument.of(RootCommand.commandLine());
        if (Boolean.getBoolean("unibus.golden.write")) {
            Files.writeString(DOCUMENT, page);
        }
        assertThat(DOCUMENT)
                .as("run this test with -Dunibus.golden.write=true to write the page anew")
                .usingCharset(StandardCharsets.UTF_8)
                .hasContent(page);
    }
}
