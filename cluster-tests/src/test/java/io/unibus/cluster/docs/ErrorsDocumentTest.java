package io.unibus.cluster.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Compares the first column of the tables in {@code docs/reference/errors.md} with the codes in the source. */
final class ErrorsDocumentTest {
    private static final Path ROOT = Path.of("..");
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");

    /** The codes that are put together from an HTTP status or the name of a field. The page gives examples of them. */
    private static final Pattern COMPOSED = Pattern.compile("http-\\d+|malformed-.+");

    /** The client catches the first itself, and the second is only the label of a metric. */
    private static final Set<String> INTERNAL = Set.of("invitation-ended", "subscription-not-allowed");

    @Test
    void thePageHasExactlyTheCodesOfTheSource() throws IOException {
        Set<String> created = SourceErrorCodes.below(ROOT);
        List<String> listed = Files.readAllLines(ROOT.resolve("docs/reference/errors.md")).stream()
                .filter(line -> line.startsWith("| `"))
                .flatMap(row ->
                        CODE.matcher(row.substring(0, row.indexOf('|', 1))).results())
                .map(code -> code.group(1))
                .toList();

        assertThat(created).containsAll(INTERNAL);
        assertAll(
                () -> assertThat(missing(created, listed))
                        .as("codes that errors.md lacks")
                        .isEmpty(),
                () -> assertThat(missing(listed, created))
                        .as("codes that are gone, or whose form SourceErrorCodes does not know")
                        .isEmpty());
    }

    @Test
    void creatingAnErrorCountsAndComparingItsCodeDoesNot() {
        String source = """
                String FULL = "box-full";
                String THREAD = "box-reader";
                if (e.hasCode("box-gone")) throw new ProblemException(
                        409, FULL, "text");
                raise UnibusError("box-locked", "text")
                throw new CallError('box-empty', 'text');
                """;

        assertThat(SourceErrorCodes.in(Map.of("Box.java", source)))
                .containsExactly("box-empty", "box-full", "box-locked");
    }

    private static List<String> missing(Collection<String> wanted, Collection<String> present) {
        return wanted.stream()
                .filter(code -> !present.contains(code)
                        && !INTERNAL.contains(code)
                        && !COMPOSED.matcher(code).matches())
                .toList();
    }
}
