package io.unibus.bootstrap.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.ReplicaReport;
import io.unibus.bootstrap.StreamReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LeadershipsTest {
    @ParameterizedTest
    @CsvSource({"a, 50, b, c", "a, 50, c, b", "a, 7, nobody, c", "a, 7, c,", "c, 50, nobody,"})
    void successorKeepsUpAndIsWhole(String own, long sequenceOfB, String damaged, @Nullable String expected) {
        Map<String, StreamReport> reports = Map.of("a", at(50), "b", at(sequenceOfB), "c", at(50));

        assertThat(knowing(damaged).successor(own, "stream", ReplicaGroup.of(reports, reports), any -> true))
                .isEqualTo(Optional.ofNullable(expected));
    }

    @Test
    void successorIsOneThatMayLead() {
        Map<String, StreamReport> reports = Map.of("a", at(50), "b", at(50), "c", at(50));

        for (String server : List.of("b", "c")) {
            assertThat(knowing("nobody").successor("a", "stream", ReplicaGroup.of(reports, reports), server::equals))
                    .contains(server);
        }
    }

    @Test
    void jammedLeaderChoosesByAcknowledgements() {
        Map<String, StreamReport> own = Map.of("a", at(50));

        assertThat(knowing("b").successor("a", "stream", ReplicaGroup.of(own, own), any -> true))
                .contains("c");
    }

    private static Leaderships knowing(String damaged) {
        return new Leaderships(
                () -> {
                    throw new AssertionError("no server is asked");
                },
                List.of(),
                stream -> Set.of(damaged));
    }

    /** Returns a report of a group whose leader calls both followers current. */
    private static StreamReport at(long sequence) {
        List<ReplicaReport> followers = List.of(
                new ReplicaReport("b", true, false, Duration.ZERO, 0),
                new ReplicaReport("c", true, false, Duration.ZERO, 0));
        return new StreamReport("a", 3, followers, new StreamReport.Digest(sequence, 1, 1, sequence, 1, 0));
    }
}
