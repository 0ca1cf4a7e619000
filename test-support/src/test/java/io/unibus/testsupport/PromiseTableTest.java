package io.unibus.testsupport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Compares {@code dev/promises.txt} with the pages that it quotes and the tests that it names. */
final class PromiseTableTest {
    private static final String FILE = "dev/promises.txt";
    private static final String FEATURES = "[README.md: What else it does]";
    private static final Pattern LINK_TEXT = Pattern.compile("\\[[^\\]]+](?=\\()");
    private static final List<String> PAGES = List.of(
            "README.md",
            "docs/internals/formats.md",
            "docs/reference/guarantees.md",
            "docs/reference/compatibility.md");

    /** These sections only say what their pages are about. */
    private static final List<String> INTRODUCTIONS = List.of(
            "[docs/internals/formats.md: Format versions]",
            "[docs/reference/guarantees.md: Guarantees of calls]",
            "[docs/reference/guarantees.md: Guarantees and threads of the client library]");

    private record Promise(String section, String test, String quotation) {}

    private final List<Promise> promises = new ArrayList<>();
    private final Map<String, String> textBySection = new TreeMap<>();

    @BeforeEach
    void readPromises() throws IOException {
        String section = "";
        for (String line : Files.readAllLines(Path.of("..", FILE))) {
            if (line.startsWith("[")) {
                section = line;
            } else if (!line.isBlank() && !line.startsWith("#")) {
                assertThat(line).as("a line of %s", FILE).matches("\\w+#\\w+ \\| \\S.*");
                String[] fields = line.split(" \\| ", 2);
                promises.add(new Promise(section, fields[0], fields[1]));
            }
        }
    }

    @BeforeEach
    void readPages() throws IOException {
        for (String page : PAGES) {
            String section = page;
            boolean isCode = false;
            for (String line : Files.readAllLines(Path.of("..", page))) {
                if (line.startsWith("```")) {
                    isCode = !isCode;
                } else if (!isCode && line.matches("#+ .+")) {
                    section = "[" + page + ": " + line.replaceFirst("#+ ", "") + "]";
                } else if (!line.isBlank()) {
                    textBySection.merge(section, line + " ", String::concat);
                }
            }
        }
    }

    @Test
    void everyNamedTestRunsInCi() {
        PartTable parts = PartTable.load();
        List<String> tests = promises.stream().map(Promise::test).toList();

        assertThat(tests.stream().filter(test -> !runsInCi(parts, test)))
                .as("tests of %s that do not exist, or that %s keeps out of CI", FILE, PartTable.FILE)
                .isEmpty();
    }

    @Test
    void everyQuotationStandsInItsSection() {
        assertThat(promises)
                .filteredOn(promise -> !textOf(promise.section()).contains(promise.quotation()))
                .as("lines of %s whose section lacks the quotation", FILE)
                .isEmpty();
    }

    @Test
    void everySectionOfTheReferencePagesHasAPromise() {
        assertThat(textBySection.keySet())
                .filteredOn(section -> !section.startsWith("[README.md") && !INTRODUCTIONS.contains(section))
                .filteredOn(section -> quotationsOf(section).isEmpty())
                .as("sections without a line in %s", FILE)
                .isEmpty();
    }

    @Test
    void everyLinkInTheTableOfFeaturesIsQuoted() {
        String table = textOf(FEATURES);
        String quoted = String.join("\n", quotationsOf(FEATURES));

        assertThat(LINK_TEXT.matcher(table).results().map(MatchResult::group))
                .isNotEmpty()
                .filteredOn(link -> !quoted.contains(link))
                .as("links that no line of %s quotes with their brackets", FILE)
                .isEmpty();
    }

    private static boolean runsInCi(PartTable parts, String test) {
        String[] names = test.split("#", 2);
        return TestSources.ALL.has(test) && parts.runsInCi(names[0], names[1]);
    }

    private String textOf(String section) {
        return textBySection.getOrDefault(section, "").replaceAll("\\s+", " ");
    }

    private List<String> quotationsOf(String section) {
        return promises.stream()
                .filter(promise -> promise.section().equals(section))
                .map(Promise::quotation)
                .toList();
    }
}
