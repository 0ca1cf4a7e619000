package io.unibus.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Collects the differences between {@code api/gateway.txt} and something that follows it. */
final class GatewayGaps {
    private final String follower;
    private final Set<String> found = new TreeSet<>();

    GatewayGaps(String follower) {
        this.follower = follower;
    }

    /** Notes each of the names that is not among the others, after the words that say what this means. */
    void note(String meaning, Collection<String> names, Collection<String> others) {
        names.stream()
                .filter(name -> !others.contains(name))
                .forEach(name -> found.add(follower + " " + meaning + " " + name));
    }

    void assertIntended() throws IOException {
        List<String> intended = Files.readAllLines(Path.of("../api/gateway-gaps.txt")).stream()
                .filter(line -> line.startsWith(follower + " "))
                .toList();
        assertThat(found)
                .as("Differences from api/gateway.txt. Remove them, or list them in api/gateway-gaps.txt")
                .containsExactlyInAnyOrderElementsOf(intended);
    }
}
