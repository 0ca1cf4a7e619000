package io.unibus.testsupport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Compares {@code dev/test-parts.txt} with the tests of all modules. */
final class PartTableTest {
    private static final Pattern DOES_MORE_IN_FULL_TIER = Pattern.compile("\\b(FullTier|SimulationSeeds)[.][a-z]");

    private final PartTable table = PartTable.load();
    private final Map<String, String> sources = TestSources.ALL.byName();

    @Test
    void everyTestBelongsToAPart() {
        assertThat(sources.keySet().stream().filter(name -> table.partsOf(name).isEmpty()))
                .as("classes that run nowhere: name them *Test or *IT, and add each *IT to %s", PartTable.FILE)
                .isEmpty();
    }

    @Test
    void everyLineNamesATest() {
        assertThat(table.partsByEntry().keySet().stream().filter(entry -> !TestSources.ALL.has(entry)))
                .as("lines of %s without a test", PartTable.FILE)
                .isEmpty();
    }

    @Test
    void testThatDoesMoreInTheFullTierRunsThere() {
        List<String> inFullTier = table.partsByEntry().entrySet().stream()
                .filter(entry -> !PartTable.PARTS_OF_CI.containsAll(entry.getValue()))
                .map(entry -> entry.getKey().replaceFirst("#.*", ""))
                .toList();

        assertThat(sources.entrySet().stream()
                        .filter(source -> DOES_MORE_IN_FULL_TIER
                                .matcher(source.getValue())
                                .find())
                        .map(Map.Entry::getKey)
                        .filter(name -> !inFullTier.contains(name)))
                .as("classes that also need a part of dev/full in %s", PartTable.FILE)
                .isEmpty();
    }

    @Test
    void mistypedLineIsRefused() {
        assertThatThrownBy(() -> PartTable.parse(List.of("[ci]", "NodeIT.starts")))
                .hasMessageContaining("NodeIT.starts");
    }
}
