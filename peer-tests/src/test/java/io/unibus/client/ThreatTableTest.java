package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.queue.EvilQueueTest;
import io.unibus.client.run.QuestionPromisesTest;
import io.unibus.testsupport.PartTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests that the tables of attacks in {@code docs/internals/crypto.md} say only what a test has shown, and leave out none of
 * these attacks.
 */
final class ThreatTableTest {
    private static final Path DOCUMENT = Path.of("..", "docs", "internals", "crypto.md");

    @Test
    void eachRowHasATest() throws IOException {
        String document = Files.readString(DOCUMENT);
        Set<String> rows = new TreeSet<>(rows(document, "| the node … |"));
        rows.addAll(rows(document, "| attack |"));
        rows.addAll(rows(document, "| attack on calls |"));
        rows.addAll(rows(document, "| attack on invitations |"));
        rows.addAll(rows(document, "| attack on queues |"));
        rows.addAll(rows(document, "| attack on files |"));
        rows.addAll(rows(document, "| attack on rights |"));

        PartTable parts = PartTable.load();
        Set<String> tested = Stream.of(
                        EvilNodeIT.class,
                        EvilBusIT.class,
                        EvilHistoryIT.class,
                        EvilPeerIT.class,
                        EvilCallsIT.class,
                        EvilInvitationsIT.class,
                        EvilFilesIT.class,
                        EvilRightsIT.class,
                        EvilQueueTest.class,
                        QuestionPromisesTest.class)
                .flatMap(tests -> Arrays.stream(tests.getDeclaredMethods()))
                .filter(test -> parts.runsInCi(test.getDeclaringClass().getSimpleName(), test.getName()))
                .map(test -> test.getAnnotation(Threat.class))
                .filter(Objects::nonNull)
                .flatMap(threat -> Arrays.stream(threat.value()))
                .collect(Collectors.toCollection(TreeSet::new));

        assertThat(tested).isEqualTo(rows);
    }

    /** Returns the first column of the table that begins with {@code head}. */
    private static Set<String> rows(String document, String head) {
        return document.substring(document.indexOf("\n" + head) + 1)
                .lines()
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> line.split(" \\| ", 2)[0].substring(2))
                .collect(Collectors.toSet());
    }
}
