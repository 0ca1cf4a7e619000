package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the relative links of all Markdown files in the source tree lead to a file and a heading. */
final class MarkdownLinksTest {
    private static final Path ROOT = Path.of("..");

    @Test
    void allLinksResolve() throws IOException {
        assertThat(MarkdownPage.pagesIn(ROOT)).contains(ROOT.resolve("README.md"), ROOT.resolve("docs/adr/README.md"));
        assertThat(MarkdownPage.deadLinksBelow(ROOT)).isEmpty();
    }

    @Test
    void missingFilesAndHeadingsAreFound(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("other.md"), "## The bus with `enforce`\n```sh\n# comment\n```\n");
        Path page = Files.writeString(directory.resolve("page.md"), """
                # Top
                [a](#top) [b](other.md) [c](other.md#the-bus-with-enforce) [d](https://example.org/x.md)
                [e](#bottom) [f](gone.md) [g](other.md#comment)
                """);

        assertThat(MarkdownPage.read(page).deadLinks()).containsExactly("#bottom", "gone.md", "other.md#comment");
    }
}
