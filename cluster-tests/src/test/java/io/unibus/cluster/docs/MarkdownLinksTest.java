package io.unibus.cluster.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.MarkdownPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the relative links of all Markdown files in the source tree lead to a file and a heading. */
final class MarkdownLinksTest {
    private static final Path ROOT = Path.of("..");

    @Test
    void allLinksResolve() throws IOException {
        assertThat(MarkdownPage.pagesIn(ROOT))
                .contains(ROOT.resolve("README.md"), ROOT.resolve("docs/internals/adr/README.md"));
        assertThat(MarkdownPage.deadLinksBelow(ROOT)).isEmpty();
    }

    /** Tests the page that pip and npm show apart from the manual. It names other files by their paths. */
    @ParameterizedTest
    @ValueSource(strings = {"python", "typescript"})
    void readmeOfAPackageStandsAlone(String language, @TempDir Path directory) throws IOException {
        Path alone = Files.copy(ROOT.resolve("sdk/" + language + "/README.md"), directory.resolve("README.md"));

        assertThat(MarkdownPage.read(alone).deadLinks()).isEmpty();
        assertThat(Pattern.compile("`((?:docs|sdk)/[^`]+)`")
                        .matcher(Files.readString(alone))
                        .results())
                .isNotEmpty()
                .allSatisfy(path -> assertThat(ROOT.resolve(path.group(1))).exists());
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
