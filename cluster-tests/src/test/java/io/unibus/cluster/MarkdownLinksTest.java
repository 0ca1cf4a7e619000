package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the relative links of all Markdown files in the source tree lead to a file and a heading. */
final class MarkdownLinksTest {
    private static final Path ROOT = Path.of("..");
    private static final Pattern NOT_SOURCE = Pattern.compile("\\..*|target|dist|node_modules|unibus-data");

    @Test
    void allLinksResolve() throws IOException {
        List<Path> pages = pagesIn(ROOT);
        List<String> dead = new ArrayList<>();
        for (Path page : pages) {
            MarkdownPage.read(page).deadLinks().forEach(link -> dead.add(ROOT.relativize(page) + ": " + link));
        }

        assertThat(pages).contains(ROOT.resolve("README.md"), ROOT.resolve("docs/adr/README.md"));
        assertThat(dead).isEmpty();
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

    private static List<Path> pagesIn(Path directory) throws IOException {
        List<Path> pages = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                String name = entry.getFileName().toString();
                if (name.endsWith(".md")) {
                    pages.add(entry);
                } else if (Files.isDirectory(entry) && !NOT_SOURCE.matcher(name).matches()) {
                    pages.addAll(pagesIn(entry));
                }
            }
        }
        return pages;
    }
}
